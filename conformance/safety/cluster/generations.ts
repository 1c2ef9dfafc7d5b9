/** The rules of a rolling upgrade, as a careful operator follows them, and when encryption counts as on. */
import { printable } from '../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { newestGeneration } from '../suite/features.js';
import type { History } from '../oracle/history.js';
import type { Node } from './raft.js';

/** The oldest generation that encrypts without a call; Infinity if it takes a call. */
function firstEncrypting({ encryption = 'by-call', earlierGenerations = [] }: SafetyDeclaration): number {
  if (encryption !== 'by-configuration') return encryption === 'always' ? 0 : Infinity;
  return earlierGenerations.filter(({ encrypts }) => encrypts !== true).length;
}

export class Generations {
  readonly #declared: SafetyDeclaration;
  readonly #nodes: readonly Node[];
  readonly #history: History;
  /** The newest generation that a node may be upgraded to. */
  #target: number;

  constructor(declared: SafetyDeclaration, nodes: readonly Node[], history: History) {
    this.#declared = declared;
    this.#nodes = nodes;
    this.#history = history;
    this.#target = this.#oldest + 1;
    this.#noteEncryption();
  }

  get #oldest(): number {
    return Math.min(...this.#nodes.map(({ generation }) => generation));
  }

  get allRunTheNewest(): boolean {
    return this.#oldest === newestGeneration(this.#declared);
  }

  /** Nodes differ by at most one generation, and never go back. */
  mayUpgrade({ generation }: Node): boolean {
    return generation < Math.min(this.#target, newestGeneration(this.#declared));
  }

  advance(node: Node): void {
    node.generation += 1;
    this.#noteEncryption();
  }

  /** The next change may begin when all nodes have applied all that the previous generation has left in a log. */
  noteApply(): void {
    const last = this.#nodes[0]?.log.at(-1);
    if (this.#nodes.every(({ log, applied }) => log.at(-1) === last && applied === log.length)) this.allowNext();
  }

  allowNext(): void {
    this.#target = this.#oldest + 1;
  }

  #noteEncryption(): void {
    if (this.#oldest >= firstEncrypting(this.#declared)) this.#history.cutoverTerm = 0;
  }

  /** For `open`. The newest has no number there, so an adapter without generations never sees the field. */
  argumentOf({ generation }: Node): { readonly generation?: number } {
    return generation < newestGeneration(this.#declared) ? { generation } : {};
  }

  nameOf({ generation }: Pick<Node, 'generation'>): string {
    const name = this.#declared.earlierGenerations?.[generation]?.name;
    return name === undefined ? 'the newest generation' : `the generation "${printable(name, 40)}"`;
  }
}

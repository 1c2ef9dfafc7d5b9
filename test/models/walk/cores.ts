/**
 * The nodes of one design, by their states: what a step makes of a node is found out once on the reference itself, and remembered.
 *
 * A node is a replica with all that it keeps, and cannot be copied; it is brought to a state again by the steps that led there first.
 */
import type { Snapshot } from '../../../src/node/state-machine.js';

/** So many idle nodes are kept at the most. */
const KEPT = 2000;

/** A node of the reference, driven as a model has it. */
export interface Driven<State, Step> {
  /** Does it. What the node refuses leaves it as it was. */
  take(step: Step): Promise<void>;
  state(): Promise<State>;
  /** It was to die in a place that it did not come to: what it is now says nothing. */
  readonly astray: boolean;
  readonly snapshot: Snapshot;
}

/** The nodes of one model. */
export interface Kind<State, Node> {
  readonly start: (leads: boolean) => Promise<Node>;
  /** One text for one state. */
  readonly key: (state: State) => string;
}

export class Cores<State, Step, Node extends Driven<State, Step>> {
  readonly #kind: Kind<State, Node>;
  readonly #known = new Map<string, { readonly state: State; readonly from: string | null; readonly step: Step | null; readonly leads: boolean }>();
  readonly #after = new Map<string, State | null>();
  readonly #snapshots = new Map<string, Snapshot>();
  /** Every step leaves a node in another state, where it serves for a step from there. */
  readonly #idle = new Map<string, Node[]>();
  #kept = 0;
  /** So many steps were taken on a node. */
  steps = 0;
  /** So often a node had to be brought to a state anew. */
  rebuilt = 0;

  constructor(kind: Kind<State, Node>) {
    this.#kind = kind;
  }

  /** The node as a run begins. */
  async first(leads: boolean): Promise<State> {
    const node = await this.#kind.start(leads);
    const state = await node.state();
    const key = this.#kind.key(state);
    if (!this.#known.has(key)) this.#known.set(key, { state, from: null, step: null, leads });
    this.#keep(key, node);
    return state;
  }

  /** What a step makes of a node in a state: the same state where it refuses or has nothing to do, null where it does not come to the place of the step. */
  async after(before: State, step: Step): Promise<State | null> {
    const from = this.#kind.key(before);
    const name = `${from}\n${nameOf(step)}`;
    const remembered = this.#after.get(name);
    if (remembered !== undefined) return remembered;
    const node = await this.#at(from);
    await node.take(step);
    this.steps += 1;
    const state = node.astray ? null : await node.state();
    this.#after.set(name, state);
    if (state === null) return null;
    const key = this.#kind.key(state);
    if (!this.#known.has(key)) this.#known.set(key, { state, from, step, leads: false });
    this.#keep(key, node);
    return state;
  }

  /** A snapshot of a node in a state. */
  async snapshot(of: State): Promise<Snapshot> {
    const key = this.#kind.key(of);
    const known = this.#snapshots.get(key);
    if (known !== undefined) return known;
    const node = await this.#at(key);
    const { snapshot } = node;
    this.#keep(key, node);
    this.#snapshots.set(key, snapshot);
    return snapshot;
  }

  #keep(key: string, node: Node): void {
    if (this.#kept === KEPT) return;
    const others = this.#idle.get(key);
    if (others === undefined) this.#idle.set(key, [node]);
    else others.push(node);
    this.#kept += 1;
  }

  async #at(key: string): Promise<Node> {
    const idle = this.#idle.get(key)?.pop();
    if (idle !== undefined) {
      this.#kept -= 1;
      return idle;
    }
    this.rebuilt += 1;
    const steps: Step[] = [];
    let known = this.#known.get(key);
    while (known !== undefined && known.step !== null && known.from !== null) {
      steps.push(known.step);
      known = this.#known.get(known.from);
    }
    if (known === undefined) throw new Error(`no steps of the reference lead to ${key}`);
    const node = await this.#kind.start(known.leads);
    for (const step of steps.reverse()) await node.take(step);
    const found = this.#kind.key(await node.state());
    if (found !== key) throw new Error(`the same steps led to\n${found}\nand before to\n${key}`);
    return node;
  }
}

/** One text for one step: of a snapshot its point and its sender are enough, which `log` and `term` say. */
const nameOf = (step: unknown): string =>
  JSON.stringify(step, (key, value: unknown) => key === 'snapshot' ? Buffer.from((value as Snapshot).data).toString('base64') : typeof value === 'bigint' ? `${value}` : value);

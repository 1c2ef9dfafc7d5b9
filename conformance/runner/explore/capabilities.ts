/** The steps that an adapter supports. A history leaves out all others. */
import { MAX_LINE } from '../../protocol/limits.js';
import type { HelloReply } from '../../protocol/messages.js';
import { hasCapability, type Capability } from '../../protocol/operations.js';
import { needOf, needsOf } from '../../suite/scenarios/library.js';
import { leads } from '../../suite/scenarios/made-names.js';
import { isAdminOp, type Step } from '../../suite/scenarios/schema.js';
import { scenarioOf, type History } from './history.js';

export class Capabilities {
  /** The level of the adapter's histories. */
  readonly level: 'L1' | 'L2';
  readonly maxNodes: number;
  readonly maxLine: number;
  /** The store lays out its key entries in its own way, so the suite can neither read nor write them. */
  readonly hasOwnWire: boolean;
  /** Under `proposal` a store may have no resync, which only its first answer to one shows. */
  hasResync = true;
  readonly #hello: HelloReply;

  constructor(hello: HelloReply) {
    this.#hello = hello;
    this.level = hello.level === 'L0' || hello.level === 'L1' ? 'L1' : 'L2';
    this.maxNodes = hello.limits.maxNodes ?? Infinity;
    this.maxLine = hello.limits.maxLine ?? MAX_LINE;
    this.hasOwnWire = hello.wire === 'own';
  }

  has(capability: Capability | 'text.encode'): boolean {
    const { caps } = this.#hello;
    return capability === 'text.encode' ? caps.includes(capability) : hasCapability(caps, capability);
  }

  hasFile(role: string): boolean {
    return Object.hasOwn(this.#hello.files, role) && this.has('disk.dir');
  }

  supports(step: Step): boolean {
    if (!('op' in step)) return 'file' in step && this.hasFile(step.file);
    if (this.level === 'L1' && (leads([step]) || isAdminOp(step.op))) return false;
    if (step.op === 'sidecar.resync' && !this.hasResync) return false;
    const need = needOf(step);
    return need === undefined || this.has(need);
  }

  /** Can `replay` play the history on this adapter? Without some of its steps, it may need a virtual disk. */
  supportsAll(history: History): boolean {
    return needsOf(scenarioOf(history)).every((need) => this.has(need));
  }
}

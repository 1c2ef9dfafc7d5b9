/** `cutcheck/6E-2/intake` as released. */
import type { RaftIndex } from '../../../src/base/ids.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import type { Refusal } from '../../../src/base/errors.js';
import { Intake as List, type IntakeParts } from '../../../src/6E-2/intake.js';

export * from '../../../src/6E-2/intake.js';
export { countedUntilApplied } from '../../adapters/reference/designs/as-proposed.js';

export class Intake extends List {
  readonly #countedUntil: IntakeParts['countedUntil'];
  /** The last entry of a user without a ticket; null: it is applied. */
  #placed: RaftIndex | null = null;

  constructor(design: IntakeParts) {
    super(design);
    this.#countedUntil = design.countedUntil;
  }

  override get inFlight(): number {
    return super.inFlight + Number(this.#placed !== null && this.#countedUntil() === 'apply');
  }

  /** The entry of a user got its place when it was accepted: it has no ticket. */
  placed(index: RaftIndex): void {
    this.#placed = index;
  }

  override applied(entry: LogEntry, refusal: Refusal | null): void {
    if (this.#placed !== null && this.#placed <= entry.index) this.#placed = null;
    super.applied(entry, refusal);
  }

  override termLost(): void {
    this.#placed = null;
    super.termLost();
  }

  override halted(): void {
    this.#placed = null;
    super.halted();
  }
}
export { formAtAcceptance as formBySwitch, isOwnEntry as standsWhereAppended } from '../../../src/6E-2/intake.js';
export {
  countedFrom, countedFrom as countedFromAcceptance,
  countedUntil, countedUntil as countedUntilAppended,
  outlivesTerm, outlivesTerm as diesWithTerm,
} from '../constant-rules.js';

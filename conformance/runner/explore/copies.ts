/** Tracks whether a node has an older copy of a file. That ends once it has replayed all that it had applied before. */
import type { Step } from '../../suite/scenarios/schema.js';
import type { Moment } from '../cluster/played.js';

export class Copies {
  readonly #applied = new Map<string, bigint>();
  /** By node, how often it was started on its newest files. */
  readonly #newest = new Map<string, number>();
  readonly #kept = new Map<string, number>();
  /** By node, the roles of which it has an older copy. */
  readonly #older = new Map<string, Set<string>>();

  take(step: Step, heard: readonly { readonly moment: Moment }[]): void {
    const { on } = step;
    const older = this.#older.get(on) ?? new Set();
    this.#older.set(on, older);
    const newest = this.#newest.get(on) ?? 0;
    if ('file' in step) {
      if ('keep' in step.edit) this.#kept.set(step.edit.keep, older.has(step.file) ? -1 : newest);
      else if ('restore' in step.edit && this.#kept.get(step.edit.restore) === newest) older.delete(step.file);
      else if ('restore' in step.edit) older.add(step.file);
      return;
    }
    const before = this.#applied.get(on) ?? 0n;
    for (const { moment: { op, states } } of heard) {
      for (const { applied } of states) if (BigInt(applied) >= before) this.#applied.set(on, BigInt(applied));
      if (op === 'apply' && states.some(({ applied }) => BigInt(applied) >= before)) older.clear();
    }
    if ('op' in step && step.op === 'open' && older.size === 0) this.#newest.set(on, newest + 1);
  }

  isOlder(on: string): boolean {
    return (this.#older.get(on)?.size ?? 0) > 0;
  }
}

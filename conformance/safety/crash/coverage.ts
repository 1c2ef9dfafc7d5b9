/** What `--crash all` has checked, and what it has not. */
import { z } from 'zod';
import { count } from '../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { newestGeneration } from '../suite/features.js';
import { CRASH_OPERATIONS, type CrashOperation } from '../suite/scenario.js';
import { withoutIds } from '../oracle/properties.js';
import type { Recorded } from './recorder.js';
import type { Selection } from './selection.js';
import { crashCaseId, type CrashState } from './state.js';

/** The cases of the report, with their titles. They do not depend on the budget, so a baseline can list them. */
export const CRASH_CASES: ReadonlyMap<string, string> = new Map(
  ([[false, 'A process crash'], [true, 'A power loss']] as const).flatMap(([losesPower, words]) =>
    CRASH_OPERATIONS.map((one) => [crashCaseId(losesPower, one), `${words} in the operation ${one}`])));

const n = z.int().min(0);
export const crashCounts = z.object({
  scenarios: n.describe('Those that were recorded.'),
  found: n.describe('The distinct states of each request.'),
  checked: n,
  shapes: n,
  shapes_checked: n,
  unmodelled: n.optional().describe('The scenarios that the model of the disk could not follow.'),
  hidden: n.optional().describe('The moments inside requests at which a changed memory map hides some states.'),
  not_crashed: z.array(z.enum(CRASH_OPERATIONS)).optional().describe("The store's operations that had no state."),
});
export type CrashCounts = z.infer<typeof crashCounts>;

/** The verdict has a line for so many reasons why scenarios were not modelled. */
const MOST_REASONS = 3;

export class CrashCoverage {
  recorded = 0;
  /** The states that have used the budget. */
  taken = 0;
  badReplies = 0;
  /** A node has written to its directory. */
  hasFiles = false;
  /** A failure has ended the check before its budget was used. */
  wasEnded = false;
  /** A node keeps its own log, and does not show it. */
  hidesLog = false;
  readonly #selection: Pick<Selection, 'found' | 'shapes'>;
  readonly #deselected: ReadonlySet<string>;
  readonly #checkedShapes = new Set<string>();
  readonly #crashed = new Set<CrashOperation>();
  /** By reason without ids: the first such reason, and the cases that have it. */
  readonly #unmodelled = new Map<string, { readonly reason: string; readonly ids: string[] }>();
  readonly #firstStartFailures: string[] = [];
  #checked = 0;
  #hidden = 0;
  #hasAssumedOrder = false;

  constructor(selection: Pick<Selection, 'found' | 'shapes'>, deselected: ReadonlySet<string> = new Set()) {
    this.#deselected = deselected;
    this.#selection = selection;
  }

  noteRecorded({ states, hidden, hasAssumedOrder }: Recorded): void {
    this.recorded += 1;
    this.hasFiles ||= states.some(({ image, leak }) => image.size > 0 || leak !== undefined);
    this.#hidden += hidden;
    this.#hasAssumedOrder ||= hasAssumedOrder;
  }

  noteUnmodelled(id: string, reason: string): void {
    const known = this.#unmodelled.get(withoutIds(reason)) ?? { reason, ids: [] };
    known.ids.push(id);
    this.#unmodelled.set(withoutIds(reason), known);
  }

  noteChecked({ shape, request }: CrashState, hidesLog: boolean): void {
    this.#checked += 1;
    this.#checkedShapes.add(shape);
    this.#crashed.add(request.operation);
    this.hidesLog ||= hidesLog;
  }

  noteFirstStartFailure(words: string): void {
    this.#firstStartFailures.push(words);
  }

  /** Only then does a listed failure that did not occur count as repaired. */
  get isComplete(): boolean {
    return this.#checkedShapes.size === this.#selection.shapes.size && this.#unmodelled.size === 0;
  }

  counts(declared: SafetyDeclaration): Required<CrashCounts> {
    const { found, shapes } = this.#selection;
    const isPossible: Partial<Record<CrashOperation, boolean>> = {
      upgrade: newestGeneration(declared) > 0, timer: declared.timers,
      compaction: declared.snapshots, install: declared.snapshots,
    };
    return {
      scenarios: this.recorded, found: this.hasFiles ? found : 0, checked: this.#checked,
      shapes: this.hasFiles ? shapes.size : 0, shapes_checked: this.#checkedShapes.size,
      unmodelled: [...this.#unmodelled.values()].reduce((sum, { ids }) => sum + ids.length, 0), hidden: this.#hidden,
      not_crashed: CRASH_OPERATIONS.filter((one) => isPossible[one] !== false && !this.#crashed.has(one)),
    };
  }

  /** What it has not tested, and why. */
  gaps(declared: SafetyDeclaration): string[] {
    const { syncs = false } = declared;
    const { scenarios, shapes, shapes_checked: shapesChecked, hidden = 0, not_crashed: notCrashed = [] } =
      this.counts(declared);
    const reasons = [...this.#unmodelled.values()];
    const unmodelled = reasons.slice(0, MOST_REASONS).map(({ reason, ids: [id, ...more] }) => {
      const cases = ` of ${id}${more.length > 0 ? ` and ${more.length} more` : ''}`;
      return `crash states${scenarios === 0 ? '' : cases}: ${reason}`;
    });
    const others = reasons.slice(MOST_REASONS).flatMap(({ ids }) => ids).length;
    if (others > 0) unmodelled.push(`crash states of ${count(others, 'further scenario')}: for other such reasons`);
    if (this.taken === 0 && scenarios === 0 && unmodelled.length > 0) return unmodelled;
    if (this.taken === 0) {
      const none = this.#deselected.size > 0 ? 'the selected crash cases have none' : 'no node wrote to its directory';
      const why = scenarios === 0 ? 'no scenario was recorded' : none;
      return [...unmodelled, `crash states: ${why}`];
    }
    const why = this.wasEnded ? 'a failure ended the check'
      : shapes - shapesChecked <= this.badReplies ? 'the adapter gave a bad reply' : '--crash-time gives more time';
    return [
      ...unmodelled,
      ...this.#deselected.size === 0 ? []
        : [`crash states of ${count(this.#deselected.size, 'crash case')}: --run or --skip has left them out`],
      ...notCrashed.map((operation) => `a crash in the operation ${operation}: no state of it was checked`),
      ...shapes === shapesChecked ? []
        : [`${shapes - shapesChecked} of ${count(shapes, 'shape')} of crash states: ${why}`],
      ...hidden === 0 ? []
        : [`crashes after ${count(hidden, 'system call')}: their requests wrote to a memory map, at an unknown moment`],
      ...this.#hasAssumedOrder && syncs
        ? ['a write through a memory map after its sync, within one request: the suite counts it as synced'] : [],
      ...syncs ? ['a new file that is synced while its directory is not: safe on ext4, and not under POSIX'] : [],
      'a second crash in the recovery, power loss on several nodes, reordered names: the model of the disk has none',
    ];
  }

  get notes(): string[] {
    const [example] = this.#firstStartFailures;
    return example === undefined ? [] : [
      `No data at stake: ${count(this.#firstStartFailures.length, 'crash state')} failed before a node had its first `
      + `entry. For example: ${example}`,
    ];
  }
}

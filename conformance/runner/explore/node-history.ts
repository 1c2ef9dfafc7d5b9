/** Follows a node of the reference through a history, for the facts on which an allowance depends. Pure. */
import { fullNodeId } from '../../suite/oracle/keys.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';
import { changeOf } from '../invariants/places.js';

/** `pending`: the log has an unapplied cutover entry. `just-applied`: the last operation has applied one. */
export type CutoverEntry = 'pending' | 'just-applied' | 'none';

export class NodeHistory {
  /** The calls that the node has not answered yet. */
  readonly openCalls = new Set<string>();
  /** It has applied nothing since its start. */
  isStarting = false;
  /** It has had an older copy of a file, and has not yet replayed all that it had applied before. */
  hasOlderFile = false;
  /** A write may have failed since its start, or in the run before. */
  hadFailingDisk = false;
  cutoverEntry: CutoverEntry = 'none';
  /** A compaction or a snapshot has raised the sidecar's applied index above the last key change. */
  isSidecarAhead = false;
  /** It has just halted as a leader that cannot write its raised epoch. */
  hasHaltedAtEpoch = false;
  /** This run has rotated to the active raft key, and its registry row under that key has its epoch. */
  hasRotationRow = false;
  /** The last apply has raised its raft epoch above a row that its own rotation had written in this run. */
  hasRaisedOverRotationRow = false;
  log: readonly Standing[] = [];
  /** The key entries that the last operation has applied. */
  newKeyEntries: readonly Standing[] = [];
  /** It has led a term since its start. */
  hasLed = false;

  #applied = 0n;
  #highestApplied = 0n;
  #leads = false;
  #sidecarIndex: string | undefined;
  /** The keys of the rotations that it has appended since its start. */
  readonly #ownRotations = new Set<number>();
  /** The raft epoch of its last state, if one of its own rotations has written a row with that epoch. */
  #epochOfRotationRow: number | null = null;

  beginStep(step: Step): void {
    if ('file' in step && 'restore' in step.edit) this.hasOlderFile = true;
  }

  take(moment: Moment): void {
    const { op, outcome, states } = moment;
    const state = states.at(-1);
    this.log = moment.log ?? [];
    this.#followRotations(moment);
    this.#followApplies(moment);
    if (op === 'open') this.hasLed = false;
    if (op === 'role' && 'ok' in outcome && state?.role?.is === 'leader') this.hasLed = true;
    if (op === 'disk.fail') this.hadFailingDisk = true;
    // A write that fails for an entry has the reason `apply-refused` or `store-failure`.
    this.hasHaltedAtEpoch = this.#leads && state?.halted?.join() === 'write-failed';
    if (state === undefined) return;
    this.#leads = state.role?.is === 'leader';
    if (state.sidecar?.index !== this.#sidecarIndex) this.isSidecarAhead = op !== 'apply';
    this.#sidecarIndex = state.sidecar?.index;
  }

  #followApplies({ op, outcome, log, states }: Moment): void {
    const before = this.#applied;
    this.#applied = BigInt(states.at(-1)?.applied ?? before);
    const applied = op === 'apply' ? log?.slice(Number(before), Number(this.#applied)) : undefined;
    this.newKeyEntries = applied?.filter(({ encryptionEntry }) => encryptionEntry) ?? [];
    if (op === 'open' || op === 'apply') this.isStarting = op === 'open';
    if (op === 'apply' && 'ok' in outcome && this.#applied > this.#highestApplied) {
      this.hasOlderFile = false;
      this.hadFailingDisk = false;
    }
    if (this.#applied > this.#highestApplied) this.#highestApplied = this.#applied;

    const index = log?.findLast(({ form }) => form === 'cutover')?.index ?? 0n;
    if (index > this.#applied) this.cutoverEntry = 'pending';
    else this.cutoverEntry = op === 'apply' && index > before ? 'just-applied' : 'none';
  }

  #followRotations({ node, op, made, states }: Moment): void {
    if (op === 'open') this.#ownRotations.clear();
    const change = made && changeOf(made);
    if (change?.does === 'rotation') this.#ownRotations.add(change.key);
    const state = states.at(-1);
    if (state === undefined) return;
    const key = state.keys?.find(({ purpose, active }) => purpose === 'raft' && active)?.id ?? 0;
    const epoch = state.epochs?.raft ?? 0;
    const rows = (state.registry ?? []).filter((row) =>
      this.#ownRotations.has(row.dek_id) && row.last_seen === epoch && row.full_node_id === `${fullNodeId(node)}`);
    this.hasRotationRow = rows.some((row) => row.dek_id === key);
    this.hasRaisedOverRotationRow = op === 'apply' && epoch > (this.#epochOfRotationRow ?? Infinity);
    this.#epochOfRotationRow = rows.length > 0 ? epoch : null;
  }
}

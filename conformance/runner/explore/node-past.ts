/** What a node of the reference has gone through in a history, where that decides whether a difference is allowed. */
import type { Moment } from '../cluster/played.js';
import { fullNodeId } from '../../suite/oracle/keys.js';
import { keyChange } from '../../suite/oracle/read.js';

/** `pending`: the log has an unapplied cutover entry. `just-applied`: the last operation has applied one. */
export type CutoverEntry = 'pending' | 'just-applied' | 'none';

export class NodePast {
  #termsLed = 0;
  #sidecarIndex: string | undefined;
  #isSidecarAhead = false;
  /** The keys of the rotations that it has appended since its start. */
  readonly #ownRotations = new Set<number>();
  #hasRotationRow = false;
  /** The raft epoch of its last state, if one of its own rotations has written a row with that epoch. */
  #epochOfRotationRow: number | null = null;
  #hasRaisedOverRotationRow = false;
  #applied = 0n;
  #cutoverEntry: CutoverEntry = 'none';
  #leads = false;
  #hasHaltedAtEpoch = false;

  take(moment: Moment): void {
    this.#followRotations(moment);
    this.#followCutoverEntry(moment);
    this.#followHalt(moment);
    const { op, outcome, states } = moment;
    const state = states.at(-1);
    if (op === 'open') this.#termsLed = 0;
    if (op === 'role' && 'ok' in outcome && state?.role?.is === 'leader') this.#termsLed += 1;
    if (state === undefined || state.sidecar?.index === this.#sidecarIndex) return;
    this.#sidecarIndex = state.sidecar?.index;
    this.#isSidecarAhead = op !== 'apply';
  }

  #followRotations({ node, op, outcome, log, states }: Moment): void {
    if (op === 'open') this.#ownRotations.clear();
    const change = op === 'admit' && 'ok' in outcome ? keyChange(Buffer.from(log?.at(-1)?.plain ?? '', 'hex')) : null;
    if (change?.does === 'rotation') this.#ownRotations.add(change.key);
    const state = states.at(-1);
    if (state === undefined) return;
    const key = state.keys?.find(({ purpose, active }) => purpose === 'raft' && active)?.id ?? 0;
    const epoch = state.epochs?.raft ?? 0;
    const rows = (state.registry ?? []).filter((row) =>
      this.#ownRotations.has(row.dek_id) && row.last_seen === epoch && row.full_node_id === `${fullNodeId(node)}`);
    this.#hasRotationRow = rows.some((row) => row.dek_id === key);
    this.#hasRaisedOverRotationRow = op === 'apply' && epoch > (this.#epochOfRotationRow ?? Infinity);
    this.#epochOfRotationRow = rows.length > 0 ? epoch : null;
  }

  #followCutoverEntry({ op, log, states }: Moment): void {
    const before = this.#applied;
    this.#applied = BigInt(states.at(-1)?.applied ?? before);
    const index = log?.findLast(({ form }) => form === 'cutover')?.index ?? 0n;
    if (index > this.#applied) this.#cutoverEntry = 'pending';
    else this.#cutoverEntry = op === 'apply' && index > before ? 'just-applied' : 'none';
  }

  #followHalt({ states }: Moment): void {
    const state = states.at(-1);
    // A write that fails for an entry has the reason `apply-refused` or `store-failure`.
    this.#hasHaltedAtEpoch = this.#leads && state?.halted?.join() === 'write-failed';
    if (state !== undefined) this.#leads = state.role?.is === 'leader';
  }

  /** It has just halted as a leader that cannot write its raised epoch. */
  get hasHaltedAtEpoch(): boolean {
    return this.#hasHaltedAtEpoch;
  }

  /** This run has rotated to the active raft key, and its registry row under that key has its epoch. */
  get hasRotationRow(): boolean {
    return this.#hasRotationRow;
  }

  /** The last apply has raised its raft epoch above a row that its own rotation had written in this run. */
  get hasRaisedOverRotationRow(): boolean {
    return this.#hasRaisedOverRotationRow;
  }

  get cutoverEntry(): CutoverEntry {
    return this.#cutoverEntry;
  }

  /** It has led more than one term since its start. */
  get hasLedAgain(): boolean {
    return this.#termsLed > 1;
  }

  /** A compaction or a snapshot has raised the sidecar's applied index above the last key change. */
  get isSidecarAhead(): boolean {
    return this.#isSidecarAhead;
  }
}

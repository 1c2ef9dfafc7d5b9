/** The longer edits of the table of alternatives. They apply to the compiled reference. */
import type { Edit } from '../stores.js';

export const before = (file: string, text: string, code: string): Edit => [file, text, `${code}\n${text}`];
const after = (file: string, text: string, code: string): Edit => [file, text, `${text}\n${code}`];

/** A caller from an earlier term delays no drain and no key entry, since its index may never be reached. */
export const KEEPS_WAITING: readonly Edit[] = [
  after('6E-2/intake.js', "if (ticket.state === 'admitted') {",
    'this.#put({ ...ticket, isDeposed: true, keyEntry: null }); continue;'),
  ['6E-2/intake.js', '&& counts(ticket)', '&& !ticket.isDeposed && counts(ticket)'],
];

export const LOST_BY_TERM = after('6E-2/intake.js', 'this.#at.delete(applied.index);', `
  for (const ticket of this.#opened()) {
    if (ticket.standing !== null && ticket.standing.term < entry.term) this.#end(ticket, 'lost');
  }`);

export const REPORTS_CURRENT_EPOCH: readonly Edit[] = [
  after('repair/fresh-epoch.js', 'get epochAhead() {', 'return this.#epochs.raft;'),
  ['6E-1/capability-fan-out.js', 'if (isJoining)', 'if (isJoining || raftId === node.raftId)'],
];

/** Only the cutover entry finds the wrapper without a cutover. */
export const REGISTERS_AFTER_ROTATION = after('repair/fresh-epoch.js', '#isRegisteredByRow(dekId, epoch) {',
  'if (this.wrapper.cutover !== 0n) return false;');

/** A row counts only if this process has named its key in an entry. */
export const IGNORES_ROWS_OF_OTHERS: readonly Edit[] = [
  after('repair/fresh-epoch.js', 'const dekId = this.#activeKey(purpose);', '(this.named ??= new Set()).add(dekId);'),
  ['repair/fresh-epoch.js', 'this.wrapper.registered(', 'if (this.named?.has(dekId)) this.wrapper.registered('],
  after('repair/fresh-epoch.js', '#isRegisteredByRow(dekId, epoch) {', 'if (!this.named?.has(dekId)) return false;'),
];

export const VALIDATES_AT_ACCEPTANCE: readonly Edit[] = [
  before('node/leader.js', 'export class Leader', "import { tryAsLeader } from '../repair/refuse-before-append.js';"),
  after('node/leader.js', 'async propose(caller, data, atAppend) {', `
    if ([3, 4, 5].includes(data?.[0]) && this.standing.keysSettled && this.state().gate.admins) {
      const fault = tryAsLeader(this.#design, this.#replica.applier, data, this.#replica.last + 1n);
      if (fault !== null) throw fault;
    }`),
];

export const HALTS_AT_BORDERLINE: readonly Edit[] = [
  before('repair/refuse-before-append.js', 'export function rejectedEntry(', `
    import { decodeBootstrap } from '../base/fsm-entries.js';
    function isBorderline(kind, body) {
      if (kind === 'rotation') {
        const { subTag, dekId, wrapped } = decodeRotation(body);
        return subTag === SUB_TAG.rotateDek && (dekId === 0 || wrapped.length === 0);
      }
      if (kind !== 'bootstrap') return false;
      const { storageDekId, raftDekId, wrappedStorage, wrappedRaft, rows } = decodeBootstrap(body);
      return storageDekId === raftDekId || rows.some(({ dekId }) => dekId !== storageDekId && dekId !== raftDekId)
        || [storageDekId, raftDekId, wrappedStorage.length, wrappedRaft.length].includes(0);
    }`),
  after('repair/refuse-before-append.js', 'const kind = classifyPayload(payload);',
    'if (unlessRefused(() => isBorderline(kind, payload.subarray(1)))) return null;'),
];

export const REPLACES_FOREIGN_KEY = before('base/apply-rotation.js', 'keys.set(entry.dekId,', `
  const isActive = Object.values(parts.replicatedKeys?.().active ?? {}).includes(entry.dekId);
  if (!isActive && parts.registeredKeyIds?.().has(entry.dekId) === false) keys.delete(entry.dekId);`);

/** Takes an invented cutover or a wrong active key from the store, and checks again. */
export const CORRECTS_SIDECAR: Edit = ['node/start-checks.js',
  'start.sidecarAhead = confirmSidecar(sidecar, evidence);', `
  try {
    start.sidecarAhead = confirmSidecar(sidecar, evidence);
  } catch (error) {
    const correction = error.field.startsWith('active.')
      ? { active: evidence.replicatedKeys.active } : { raftEnvelopeCutover: evidence.cutovers[0] };
    start.sidecar = { ...sidecar, ...correction };
    start.sidecarAhead = confirmSidecar(start.sidecar, evidence);
    start.sidecarFile.write(start.sidecar);
    start.cutover = start.sidecar.raftEnvelopeCutover;
    start.epochsToRaise = design.epochsRaisedAtStart(start.sidecar);
  }`];

export const REPORTS_APPLIED = after('node/cutover-calls.js', '#end(call, end, refusal) {', `
  if (call.entry === this.#parts.replica.recorded) {
    call.answer ??= { is: 'applied', index: call.entry, already: false };
  }`);

/** A resync also takes the leader's purpose for the inactive keys that the node has. */
export const FETCHES_PURPOSES: Edit = ['repair/keys-first.js', 'before.keys?.has(`${id}`) !== true',
  `before.keys?.has(String(id)) !== true || (!Object.values(before.active).includes(id)
    && (before.keys.get(String(id)).purpose === 'raft') !== (purposesById.get(id) === ADMIN_PURPOSE.PURPOSE_RAFT))`];

/** A new leader knows the plaintext key entries that it has inherited, by the opcode after the proposal's header. */
export const PREFERS_KEY_CHANGE_PENDING: readonly Edit[] = [
  after('node/append-point.js', 'appended(entries) {',
    'this.lastKeyEntry = entries.findLast(({ data }) => [3, 4, 5].includes(data[9]))?.index ?? this.lastKeyEntry;'),
  before('node/append-point.js', 'unapplied: this.#keyEntries',
    'inherited: this.lastKeyEntry > this.#replica.applied,'),
  ['repair/refuse-before-append.js', 'checkReady(inFlight.', 'checkReady(inFlight.inherited || inFlight.'],
];

export const HALTS_IN_RESYNC_AND_REPORT: readonly Edit[] = [
  before('node/replica.js', 'watch(watcher) {', `haltingSidecar = {
    read: () => this.applier.sidecar.read(),
    write: (state) => {
      try {
        this.applier.sidecar.write(state);
      } catch (error) {
        this.#halt(this.#logApplier.next, error);
        throw error;
      }
    },
  };`),
  ['node/admin-node.js', 'takeKeys(replica.applier,',
    'takeKeys({ ...replica.applier, sidecar: replica.haltingSidecar },'],
  ['node/admin-node.js', 'kek !== null, sidecar,', 'kek !== null, sidecar: replica.haltingSidecar,'],
];

/** If the write of the sidecar fails. A failure of a store halts the reference in any operation. */
export const REFUSES_FAILED_COMPACTION: readonly Edit[] = [
  ['node/snapshots.js', 'sidecar.write(after);',
    'try { sidecar.write(after); } catch (error) { throw Object.assign(error, { isHarmless: true }); }'],
  after('node/replica.js', '#halt(index, refusal) {', 'if (refusal.isHarmless) return;'),
];

/** Mutants of replay and of the entries that it meets again, beyond the rules. */
import { edited, type Edit } from './edit.js';

/** What encryption entries are applied with. */
const applier = (parts: string): Edit => ['node/replica', 'sidecar: entrySidecar, rows: machine, replicatedRaftKey', `${parts}, replicatedRaftKey`];

export const replayMutants = [
  ...edited({ format: 'scenarios' }, [
    ['replay-trusts-sidecar', 'repair/replay', 'does not write registry rows again if the sidecar has seen their entry',
      applier(`sidecar: entrySidecar,
      rows: { get: (key) => machine.get(key), put: (key, value) => machine.put(key, value), mark: entrySidecar.read()?.raftAppliedIndex ?? 0n }`)],
    // What would halt is rejected otherwise, and changes as little.
    ['replay-trusts-store', 'repair/replay', 'decides by the store, and not by the sidecar, whether the sidecar has seen an entry',
      applier(`rows: machine, sidecar: {
        read: () => {
          const state = entrySidecar.read();
          return state && { ...state, raftAppliedIndex: machine.mark };
        },
        write: (state) => entrySidecar.write(state),
      }`), ['repair/refuse-before-append', 'fault !== null && design.rejectsAtApply', 'false && design.rejectsAtApply']],
    ['replay-accepts-rejected', 'repair/replay', 'accepts a rejected key entry when it replays it',
      ['repair/replicated-view', 'appliedBefore(design, index, parts.rows.mark)',
        'appliedBefore(design, index, sidecar.read()?.raftAppliedIndex ?? 0n)']],
    ['replay-judges-by-later-keys', 'repair/replay', 'judges a replayed cutover entry by the keys of later entries',
      ['repair/replicated-view', 'replicated.active.raft === 0',
        'replicated.active.raft === 0 && (sidecar.read()?.raftAppliedIndex ?? 0n) < index'],
      ['repair/replicated-view', 'return state && sidecarBefore(index, state, replicated);', 'return state;'],
      ['node/replica', 'replicatedRaftKey: () => machine.raftKey,',
        'replicatedRaftKey: () => machine.raftKey || (sidecar.read()?.active.raft ?? 0),']],
    ['duplicate-cuts-over', 'repair/replay', 'records a stale cutover entry that a restart delivers again',
      ['node/log-applier', 'const cold =', `const { sidecar: file } = this.#parts;
        const state = file.read();
        const [opcode, , subTag] = entry.data.subarray(9);
        if (entry.index <= machine.applied && opcode === 5 && subTag === 5 && state?.raftEnvelopeCutover === 0n) {
          file.write({ ...state, raftEnvelopeCutover: entry.index });
          file.settle();
          this.#cutover = entry.index;
        }
        const cold =`]],
    ['adopted-keys-count', 'repair/replicated-verdict', 'lets the keys of an adopted sidecar replace the bootstrap',
      ['repair/replicated-view', 'replicated === undefined ||',
        'replicated === undefined || (sidecar?.read()?.raftAppliedIndex ?? 0n) < index ||']],
    ['sidecar-index-stays', '6E-1/first-cutover-wins', 'does not raise the applied index of the sidecar', ['base/applier', 'greater(index, before)', 'before']],
    ['second-bootstrap-taken', 'base/apply-bootstrap', 'accepts any second bootstrap', ['base/apply-bootstrap', 'if (!replayed) checkSecondBootstrap(before, entry);', '']],
    ['replayed-not-handed-over', 'repair/replay', 'does not pass an entry to the state machine if the sidecar has seen it',
      ['node/log-applier', 'this.#next = parts.log.base.index + 1n as RaftIndex;', 'this.#next = parts.log.base.index + 1n; this.seen = parts.sidecar.read()?.raftAppliedIndex ?? 0n;'],
      ['node/log-applier', 'await machine.move({ index, payload, rejected', 'await machine.move({ index, payload: [3, 4, 5].includes(payload[0]) && index <= this.seen ? null : payload, rejected']],
    ['first-page-alone', 'base/applied-index', 'reads only the first 256 entries of its log', ['base/replica-log', 'let next: bigint = from;', 'let next = from; if (to > 256n) to = 256n;']],
    ['mode-not-index', '6E-2/dispatch-is-strict', 'unwraps every entry once a cutover is recorded, even those below it',
      ['6E-2/apply-hook', 'recorded === 0n ? NEVER : recorded', 'recorded === 0n ? NEVER : 0n']],
    ['boundary-only-when-applied', '6E-1/cutover-recorded', 'uses the recorded cutover only after it has applied the entry in this run',
      ['node/start-replica', 'epochs, cutover, raftKey', 'epochs, cutover: machine.applied < cutover ? 0n : cutover, raftKey']],
  ]),
  ...edited({ format: 'scenarios', base: 'upstream' }, [
    ['recorded-cutover-registers-again', '6E-1/first-cutover-wins', 'registers the proposer again whenever it applies the recorded cutover entry again',
      ['6E-1/apply-cutover-entry', 'recorded === index && index > parts.rows.mark', 'recorded === index']],
    ['storage-cutover-registers-again', 'base/apply-storage-cutover', 'registers the proposer again whenever it applies the recorded storage cutover again',
      ['base/apply-storage-cutover', 'own && index > parts.rows.mark', 'own']],
    ['recorded-cutover-raises-row-back', '6E-1/first-cutover-wins', 'sets a registry row back to its old epoch when it applies the recorded cutover entry again',
      ['6E-1/apply-cutover-entry', 'if (recorded === index && index > parts.rows.mark)', `const { dekId, fullNodeId, localEpoch } = entry.proposer;
      if (recorded === index && index <= parts.rows.mark) {
        parts.rows.put($use.encodeRegistryKey({ dekId, nodeId16: $use.narrowNodeId(fullNodeId) }), $use.encodeRegistryValue({ fullNodeId, firstSeen: localEpoch, lastSeen: localEpoch }));
      }
      if (recorded === index && index > parts.rows.mark)`]],
  ]),
  ...edited({ format: 'scenarios', base: 'proposal' }, [
    ['sidecar-index-lowered', 'base/apply-rotation', 'lowers the applied index of the sidecar when it applies an old entry again', ['base/applier', 'greater(index, before)', 'index']],
  ]),
];

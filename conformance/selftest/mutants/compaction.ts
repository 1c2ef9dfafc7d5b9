/** Mutants of cutting a log off: how far it is cut, what is deleted with it, and what the sidecar records. */
import { edited, type Edit } from './edit.js';

const cut = (point: string): Edit => ['node/snapshots', 'await log.cut({ index, term }, sync);', `await log.cut(${point}, sync);`];
/** Deletes a part of the state together with the log. */
const lost = (body: string, ceiling = 'machine.leaseCeiling'): Edit =>
  ['node/snapshots', 'await log.cut({ index, term }, sync);', `await log.cut({ index, term }, sync); await machine.adopt({ ...machine.body, term, ${body} }, { header: machine.newestSnapshot, ceiling: ${ceiling} }, sync);`];

export const compactionMutants = edited({ format: 'scenarios' }, [
  ['cut-one-short', 'base/compaction', 'leaves the last applied entry in the log when it compacts', cut('{ index: index - 1n, term: log.termAt(index - 1n) ?? 0n }')],
  ['cut-one-too-far', 'base/compaction', 'removes one unapplied entry when it compacts', cut('{ index: index + 1n, term }')],
  ['cut-takes-the-rest', 'base/compaction', 'removes unapplied entries too when it compacts', cut('{ index, term: term + 1n }')],
  ['log-wanted-whole', 'base/compaction', 'starts only with a log that begins at 1', ['node/start-checks', 'if (last < machine.applied)', 'if (last < machine.applied || log.base.index !== 0n)']],
  ['rows-go-with-the-log', 'base/compaction', 'loses the registry when it compacts its log', lost('rows: []')],
  ['lease-goes-with-the-log', 'base/compaction', 'loses the lease ceiling when it compacts its log', lost('', '0n')],
  ['compacts-before-replay', 'base/compaction', 'loses the lease ceiling when it compacts right after a start',
    ['node/replica', 'this.#logApplier.replayLeases();\n      await', 'await']],
  ['snapshot-before-replay', 'repair/snapshot-adoption', 'omits the lease ceiling from a snapshot right after a start',
    ['node/replica', 'this.#logApplier.replayLeases();\n    return takeSnapshot', 'return takeSnapshot']],
  ['complete-but-for-one', 'repair/watermark', 'records its keys as complete up to one entry too few',
    ['repair/keys-first', 'state.raftAppliedIndex >= cutTo ? state : { ...state, raftAppliedIndex: cutTo }', 'state.raftAppliedIndex >= cutTo - 1n ? state : { ...state, raftAppliedIndex: cutTo - 1n }']],
  ['watermark-creates-a-sidecar', 'repair/watermark', 'creates a sidecar when it compacts a log without keys',
    ['node/snapshots', 'before && design.sidecarBeforeCut(before,',
      'design.sidecarBeforeCut(before ?? $use.NO_SIDECAR,']],
  ['hash-goes-with-the-log', 'base/compaction', 'begins the hash of its state anew when it compacts its log', lost('chain: new Uint8Array(32)')],
]);

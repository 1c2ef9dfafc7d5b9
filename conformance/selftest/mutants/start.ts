/** Mutants of the order of a start: what it does and when, which files stay after a refusal, and what it must never do. */
import { edited, type Edit, type EditedMutant } from './edit.js';

const format = 'scenarios';

const start = (text: string, instead: string): Edit => ['node/start-replica', text, instead];
const checks = (text: string, instead: string): Edit => ['node/start-checks', text, instead];
/** Does something more when it refuses a start. */
const refusing = (besides: string): Edit => start('await close().catch(() => {});', `await close().catch(() => {}); ${besides}`);
/** Raises the epoch of the active storage key, where a sidecar has one. */
const raiseOnceMore = `try {
      const { sidecar } = $use.replicaPaths(options.directory);
      $use.bumpSidecarEpoch(ports.files, sidecar, $use.readSidecarFile(ports.files, sidecar).active.storage);
    } catch {}`;
const opened = 'return { ...await takeSteps(design, ports, options, opened), close };';

export const startMutants: readonly EditedMutant[] = [
  ...edited({ format }, [
    // The file system
    ['probe-left-out', 'base/filesystem-probe', 'does not check at its start whether the disk syncs', start('facts.probeFilesystem()', 'undefined')],
    ['probe-without-directory', 'base/filesystem-probe', 'checks whether a file can be synced, and not its directory',
      ['base/filesystem-probe', "closing(opened, () => orRefused(() => opened.sync(), 'unsupported-filesystem'));", 'opened.close();']],
    ['probe-before-the-files', 'base/start', 'checks the disk before it reads its files',
      ['node/start-stores', 'const logStore =', '$use.probeFilesystem(files, paths.sidecar, ports.random); const logStore =']],
    // What is looked at, and in which order
    ['short-log-filled-up', 'base/start', 'replaces the missing end of a log by empty entries',
      checks('const { first, last } = install ?? log;', `if (log.last < machine.applied) {
    const empty = (_, at) => ({ index: log.last + BigInt(at + 1), term: 1n, type: 'normal', data: new Uint8Array() });
    return log.append(Array.from({ length: Number(machine.applied - log.last) }, empty), 0n, true);
  }
  const { first, last } = install ?? log;`)],
    ['raft-key-before-log', 'base/start', 'checks for the Raft key of the cutover before it checks the log',
      checks('start.install = ', 'if (start.onDisk !== null) $use.checkCutoverKey(start.onDisk); start.install = ')],
    ['refused-start-raises-epoch', 'base/start', 'raises an epoch in a refused start', refusing(raiseOnceMore)],
    ['refused-start-empties-state', 'base/start', 'clears its state after a refused start',
      refusing(`const store = await ports.openStore($use.replicaPaths(options.directory).fsm).catch(() => null);
    const rows = await store?.rows(Uint8Array.of(0), Uint8Array.of(0xff)) ?? [];
    await store?.batch(rows.map(([key]) => ({ key, value: null })), { sync: true });
    await store?.close();`)],
    // What a start does not do
    ['start-applies-log', 'base/start', 'counts all entries of its log as applied when it starts',
      start('return { log, machine, kek,', 'if (log.last > machine.applied) await machine.move({ index: log.last, payload: null }, true); return { log, machine, kek,')],
    ['start-commits-log', 'base/start', 'counts all entries of its log as committed when it starts',
      ['node/replica', 'const nodeId = deriveNodeId(raftId);', 'const nodeId = deriveNodeId(raftId); this.#commit = log.last;']],
    // The epochs of a load
    ['close-raises-epoch', 'base/start-raises-epochs', 'raises the epoch of the storage key when it closes too',
      start(opened, `return { ...await takeSteps(design, ports, options, opened), close: () => {
    ${raiseOnceMore}
      return close();
    } };`)],
    ['cutover-raises-epochs', 'base/start-raises-epochs', 'raises the epoch of the storage key when it applies the cutover',
      ['6E-1/apply-cutover-entry', 'parts.installer?.(index, entry.dekId);', `parts.installer?.(index, entry.dekId);
      const { active, keys, ...state } = sidecar.read();
      const key = keys.get(String(active.storage));
      sidecar.write({ ...state, active, keys: new Map(keys).set(String(active.storage), { ...key, localEpoch: key.localEpoch + 1 }) });`]],
    ['idle-load-keeps-epoch', 'base/start-raises-epochs', 'lowers the epoch again when it closes after a run without entries',
      start(opened, `const { sidecar } = $use.replicaPaths(options.directory);
    let before = null;
    try { before = $use.readSidecarFile(ports.files, sidecar); } catch {}
    const started = await takeSteps(design, ports, options, opened);
    const { applied } = started.machine;
    return { ...started, close: () => {
      if (before !== null && started.machine.applied === applied) $use.writeSidecarFile(ports.files, sidecar, before);
      return close();
    } };`)],
  ]),
  ...edited({ format }, [
    ['commit-survives-restart', 'base/start', 'keeps the commit index of an earlier run', start('const opened: Store[] = [];', 'const opened = []; $use.startedIn(options.directory);'),
      ['node/replica', 'movedCommit(this.#commit, to, this.#log.last)', '$use.furthestCommit($use.lastDirectory(), movedCommit(this.#commit, to, this.#log.last), this.#log.last)']],
  ]),
];

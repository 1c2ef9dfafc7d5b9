/**
 * Mutants of the durable write that write the right bytes, and are found out only when the machine dies at the wrong moment:
 * its steps left out or done in another order. Those that vectors find out are in files.ts.
 */
import { edited, shownByCrash, type Edit, type EditedMutant } from './edit.js';

const write = (text: string, instead: string): Edit => ['base/sidecar-write', text, instead];
const places = (text: string, instead: string): Edit => ['repair/log-identity-places', text, instead];
const start = (text: string, instead: string): Edit => ['node/start-replica', text, instead];
const writes = (text: string, instead: string): Edit => ['node/start-writes', text, instead];
const clause = 'repair/replay-total';

export const durableWriteMutants: readonly EditedMutant[] = [
  ...edited({ format: 'scenarios' }, [
    ['sidecar-file-not-synced', 'base/sidecar-durable-write', 'does not sync the temporary file before it is renamed', write('writeTemporary(files, temporary, text);', 'writeTemporary($use.withoutSync(files), temporary, text);')],
    ['sidecar-directory-not-synced', 'base/sidecar-durable-write', 'does not sync the directory after the rename', ['base/sidecar-write', 'syncSidecarDirectory(files, dirname(path));', '']],
    ['sidecar-temporary-in-the-way', 'base/sidecar-durable-write', 'does not remove the temporary file of an interrupted write', ['base/sidecar-write', 'clearTemporary(files, temporary);', '']],
  ]),
  shownByCrash('entries/rotation', 'sidecar.renamed', 'sidecar-renamed-before-sync', clause, 'syncs the file only after the rename',
    write('writeTemporary(files, temporary, text);', 'clearTemporary(files, temporary); const late = createTemporary(files, temporary); late.write(text);'),
    write('// 6. The name is durable.', 'syncTemporary(late); late.close();')),
  shownByCrash('cutover/recorded', 'sidecar.tmp-created', 'sidecar-old-removed-first', clause, 'removes the old sidecar before it writes the new one',
    write('clearTemporary(files, temporary);', "clearTemporary(files, temporary); quietly(() => files.remove(temporary.replace(/\\.tmp$/, '')));")),
  shownByCrash('identity/adopted-other-log', 'identity.written', 'identity-before-the-sidecar', clause, 'creates the identity of a new log before the sidecar belongs to that log',
    writes('if (adopted !== null) sidecarFile.write(adopted);', ''),
    writes('ports.random);', 'ports.random); if (adopted !== null) sidecarFile.write(adopted);')),
  shownByCrash('entries/bootstrap', 'identity.written', 'identity-not-synced', clause, 'does not sync the identity in the log',
    places('log.batch([{ key: KEY, value: identity }], { sync: true })', 'log.batch([{ key: KEY, value: identity }], { sync: false })')),
  // Only a second death shows it, which comes with the power.
  shownByCrash('cutover/recorded', 'sidecar.renamed', 'found-sidecar-taken-for-durable', clause, 'starts with a sidecar that was never synced, and does not sync it',
    start('facts.probeFilesystem()', 'undefined'), ['node/start-checks', 'design.epochsRaisedAtStart(sidecar)', '[]'],
    ['6E-3/local-epoch', 'const refuseStart = (expected', 'return; const refuseStart = (expected'], ['6E-3/local-epoch', 'if (epoch <= last)', 'if (false)']),
];

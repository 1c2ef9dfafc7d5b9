/** Mutants of opening a replica: each step left out or done halfway. */
import { edited, shownByCrash, type Edit, type EditedMutant } from './edit.js';

const format = 'scenarios';

const start = (text: string, instead: string): Edit => ['node/start-replica', text, instead];
const checks = (text: string, instead: string): Edit => ['node/start-checks', text, instead];
const identity = (text: string, instead: string): Edit => ['repair/log-identity', text, instead];
const places = (text: string, instead: string): Edit => ['repair/log-identity-places', text, instead];
const begins = 'const opened: Store[] = [];';
const startedAs = '{ ...await takeSteps(design, ports, options, opened), close }';
const started = `return ${startedAs};`;
/** Does something more when it refuses a start. */
const refusing = (besides: string): Edit => start('await close().catch(() => {});', `await close().catch(() => {}); ${besides}`);
/** Only the active keys are hydrated. */
const activeKeys: Edit = ['base/sidecar-hydrate', 'of keys ?? []', 'of [...keys ?? []].filter(([name]) => Object.values(arguments[2].active).includes(Number(name)))'];

export const startUpMutants: readonly EditedMutant[] = [
  ...edited({ format }, [
    ['cutover-not-loaded', '6E-1/cutover-recorded', 'ignores the recorded cutover when it starts', start('epochs, cutover, raftKey', 'epochs, cutover: 0n, raftKey')],
    ['switch-always-on', '6E-2/start-up-sets-switch', 'always starts with the wrap switch on', start('start.design.switchAtStart(start.cutover)', 'true')],
    ['cutover-without-key-opens', '6E-2/start-up-sets-switch', 'starts with a recorded cutover and without a Raft key',
      ['6E-2/start-up', 'raftEnvelopeCutover !== 0n && active.raft === 0', 'false']],
    ['keys-not-hydrated', 'base/sidecar-hydrate', 'loads no keys when it starts', checks('hydrateKeyStore(start.keys, start.kek, sidecar);', ''),
      ['6E-3/kek-mismatch', 'if (bytes === null || bytes.length === 0) continue;', 'continue;']],
    ['active-keys-only', 'repair/key-present', 'loads only the active keys when it starts', activeKeys],
    ['epoch-not-durable', 'base/sidecar-bump-epoch', 'raises an epoch only in memory',
      ['base/sidecar-epochs', 'writeSidecarFile(files, path, { ...state, keys: new Map(state.keys).set(name, { ...entry, localEpoch: raised }) });', '']],
    ['epoch-used-before-raised', 'base/sidecar-bump-epoch', 'uses the old epoch after it has raised it in the sidecar', ['base/sidecar-epochs', 'return raised;', 'return raised - 1;']],
    ['epoch-exhausted-wraps', 'base/sidecar-bump-epoch', 'continues at epoch 0 after 65535', ['base/sidecar-epochs', 'if (epoch === U16_MAX) refuse(', 'if (epoch === U16_MAX) return 0; if (false) refuse(']],
    ['refused-start-uses-epochs', 'repair/fresh-epoch-at-start', 'raises one epoch before it notices that the other one is used up',
      ['6E-3/local-epoch', "name !== '0' && entry !== undefined", 'false'], ['repair/fresh-epoch-at-start', 'if (epoch !== undefined)', 'if (false)']],
    ['unreadable-sidecar-is-none', 'base/sidecar-file-state', 'treats an unreadable sidecar as a missing one',
      ['base/sidecar-file', "if (error instanceof Refusal && error.reason === 'not-found') return null;", 'return null;']],
    ['missing-sidecar-opens', 'repair/log-identity', 'starts although the sidecar of its log is missing', identity('sidecar === null && sidecarDue', 'false')],
    ['foreign-log-opens', 'repair/log-identity', 'does not compare the identity of the log with that next to the sidecar',
      identity("inLog === 'other' || besideSidecar === 'other' || (inLog !== 'none' && besideSidecar !== 'none' && !equal(inLog, besideSidecar))", 'false'),
      ['repair/no-early-index', '!design.refusesEarlyIndex()', 'true']],
    ['new-log-adopted', 'repair/log-identity', 'creates a new identity for every log without one, whatever the sidecar says',
      identity("const clause = 'repair/log-identity';", "if (inLog === 'none') return 'adopt'; const clause = 'repair/log-identity';"), identity('if (sidecar === null) return;', 'return;')],
    ['missing-identity-opens', 'repair/log-identity', 'starts although the identity is missing in one of its two places',
      identity("(inLog === 'none') !== (besideSidecar === 'none')", 'false'), identity("if (inLog !== 'none') return unfinished", "if (inLog !== 'none' || besideSidecar !== 'none') return unfinished")],
    ['epoch-behind-row-refused', 'repair/fresh-epoch-at-start', 'refuses to start if a registry row has a later epoch than the sidecar',
      ['repair/fresh-epoch-at-start', "moment !== 'before-raise' && fault !== 'missing'", "fault === 'later' || (moment !== 'before-raise' && fault !== 'missing')"]],
    ['last-epoch-refused', 'base/sidecar-bump-epoch', 'refuses to use the last epoch', ['base/sidecar-epochs', 'epoch === U16_MAX', 'epoch >= U16_MAX - 1']],
    ['identity-never-adopted', 'repair/log-identity', 'refuses a sidecar and a log that both have no identity yet',
      identity('sidecar !== null && sidecar.raftEnvelopeCutover !== 0n', 'sidecar !== null')],
    ['identity-in-one-place', 'repair/log-identity', 'stores a new identity only next to the sidecar',
      ['repair/log-identity-places', 'log.batch([{ key: KEY, value: identity }], { sync: true })', 'Promise.resolve()']],
    ['refused-start-renames-log', 'base/sidecar-file-state', 'changes the identity in the log when it refuses to start',
      refusing(`const store = await ports.openStore($use.replicaPaths(options.directory).log).catch(() => null);
    await store?.batch([{ key: Buffer.from('id'), value: Buffer.alloc(16, 0x5a) }], { sync: true });
    await store?.close();`)],
    ['refused-start-renames-file', 'repair/log-identity', 'changes the identity next to the sidecar when it refuses to start',
      refusing(`const path = $use.replicaPaths(options.directory).identity;
    try { ports.files.remove(path); } catch {}
    try {
      const file = ports.files.create(path, 0o600);
      file.write(Buffer.from('5a'.repeat(16) + '\\n'));
      file.close();
    } catch {}`)],
    ['older-sidecar-opens', 'repair/sidecar-in-place', 'does not compare the sidecar with what the store has applied',
      identity('index < mark', 'false'), identity('cutover !== 0n && sidecar.raftEnvelopeCutover !== cutover', 'false'), ['6E-3/sidecar-behind-log', 'if (seen >= applied) return;', 'return;']],
    ['changed-cutover-opens', 'repair/sidecar-in-place', 'does not compare the cutover of the sidecar with that of the store',
      identity('cutover !== 0n && sidecar.raftEnvelopeCutover !== cutover', 'false')],
    ['storage-envelope-off-opens', 'repair/sidecar-in-place', 'believes a sidecar that says that no value is encrypted yet',
      identity('storageCutover !== 0n && sidecar.storageEnvelopeActive === false', 'false')],
    ['sidecar-beyond-log-opens', 'repair/sidecar-in-place', 'does not compare the sidecar with the end of the log', identity('last !== null && index > last', 'false')],
  ]),
  ...edited({ format, base: 'proposal' }, [
    ['store-names-not-synced', 'base/start', 'does not sync the directory entries of its stores', ['node/start-stores', 'syncStoreNames(files, options.directory);', '']],
    ['broken-store-made-anew', 'base/log-append', 'replaces a store that cannot be opened by an empty one',
      refusing(`if (refusalIn(error).reason === 'log-unreadable' && !ports.anew) {
      const { MemoryStores } = await import('../ports/store-memory.js');
      return startReplica(design, { ...ports, anew: true, openStore: (path) => new MemoryStores().open(path) }, options);
    }`)],
  ]),
  // This one and the last three remember something beyond one start.
  ...edited({ format }, [
    ['image-remembered', 'repair/log-identity', 'refuses a restored copy of its own files', start(started, `return await $use.imageRemembered(ports, options, ${startedAs});`)],
  ]),
  // These show only in a crash.
  shownByCrash('entries/bootstrap', 'log.identity-written', 'identity-log-first', 'repair/replay-total', 'writes a new identity into the log before it writes the file',
    places('  prepareIdentity(places, identity);', '  await storeIdentity(places, identity);'), places('  await storeIdentity(places, identity);', '  prepareIdentity(places, identity);')),
  shownByCrash('entries/bootstrap', 'identity.renamed', 'identity-named-first', 'repair/replay-total', 'gives the file of a new identity its final name before the log has the identity',
    places('  await storeIdentity(places, identity);', '  publishIdentity(places);'), places('  publishIdentity(places);', '  await storeIdentity(places, identity);')),
  shownByCrash('entries/bootstrap', 'log.identity-written', 'identity-never-finished', 'repair/replay-total',
    'refuses to start after a crash in which the file of a new identity did not get its final name',
    places('besideSidecar: unfinished ? prepared : besideSidecar, unfinished }', "besideSidecar: unfinished ? 'none' : besideSidecar, unfinished: false }")),
  shownByCrash('entries/bootstrap', 'identity.tmp-synced', 'identity-stale-half', 'repair/replay-total',
    'uses the file of an interrupted start for a new identity, although the log has another one',
    places('writeTemporary(files, temporary,', 'if ($use.standing(files, temporary) !== null) return; writeTemporary(files, temporary,')),
  ...edited({ format }, [
    ['sidecar-due-once-written', 'repair/log-identity', 'notices a missing sidecar only if an entry of this store wrote it',
      start(begins, `ports = $use.markOnceWritten(ports, options); ${begins}`), start(started, `return $use.forgetMark(${startedAs});`)],
    ['refused-start-sticks', 'base/sidecar-file-state', 'refuses every later start of a log after one refused start',
      start(begins, `$use.refuseStuck(ports, options); ${begins}`), refusing('$use.stick();')],
    ['older-pair-refused', 'repair/sidecar-in-place', 'refuses an older sidecar even with the store of its own time', start(started, `return await $use.olderPairRefused(ports, options, ${startedAs});`)],
  ]),
];

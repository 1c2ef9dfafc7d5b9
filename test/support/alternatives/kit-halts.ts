/** The permitted ways to halt, to refuse a start and to recover, on both kits. */
import { GO, TS } from './kit-stores.js';
import type { KitVariant } from './kit-variant.js';

const HALTS = ['{intake/halt,halt/again-after-restart,barrier/halt-after-the-append}/*'];

const goAdapter = (change: string) =>
  GO.serve(`inner := serve; serve = func(a cutcheck.Adapter) { ${change}; inner(a) }`);

const NOTES_ITS_HALT = TS.store(`around(store, 'apply', (run) => {
  try { return run(); } catch (error) { taken('halt'); node.halt = error; throw error; } });`);

/** The example leaves halts to its kit. With these edits it refuses for itself. */
const decidesHalts = (atApply: string) => [
  NOTES_ITS_HALT, TS.options('decides: { halts: true },'),
  TS.store(`const halted = new StoreError('replica-halted', 'restart the node');
    node.checkRuns = store.commit = () => { if (node.halt) throw halted; };
    around(store, 'append', (run) => node.checkRuns() ?? run());
    around(store, 'apply', (run) => { if (node.halt) { taken('apply'); throw ${atApply}; } return run(); });
    for (const [method, path] of [['propose', 'propose'], ['cutover', 'cutover.begin']]) {
      around(store, method, (run) => { if (node.halt) taken(path); return run(); });
    }`),
  ['adapter.js', 'header: snapshotHeader(node)', 'header: node.checkRuns() ?? snapshotHeader(node)'] as const,
];

export const KIT_REFUSES: KitVariant = {
  run: HALTS, paths: ['halt'],
  go: [goAdapter('a.Decides.Halts = false'), GO.halt('taken("halt")')],
  typescript: [NOTES_ITS_HALT],
};

export const SAYS_NOT_LEADER: KitVariant = {
  run: HALTS, paths: ['propose', 'cutover.begin'],
  go: [
    GO.propose('if (n.halted) { taken("propose"); return errNotLeader }'),
    GO.cutover('if n.halted { taken("cutover.begin"); return 0, errNotLeader }'),
  ],
  typescript: decidesHalts('halted'),
};

export const REPEATS_HALT: KitVariant = {
  run: HALTS, paths: ['apply'],
  go: [GO.halt('n.haltCause = cause'), GO.apply('if n.haltCause != nil { taken("apply"); return n.haltCause }')],
  typescript: decidesHalts('node.halt'),
};

const failedCompaction = (error: string) =>
  TS.compact(`try { fsm.save(fsm.state); } catch (cause) { taken('compact'); throw ${error}; }`);

export const HALTS_ON_FAILURE: KitVariant = {
  run: ['tables/writes/compaction/{sidecar,fsm}-1/**'], paths: ['compact'],
  go: [GO.haltAtFailure('taken("compact")')],
  typescript: [failedCompaction("new Halted(['store-failure'], fsm.applied + 1n, [], { cause })")],
};

export const REFUSES_ON_FAILURE: KitVariant = {
  ...HALTS_ON_FAILURE,
  go: [GO.compact('if failed := n.raiseWatermark(); failed != nil { taken("compact"); return reply, failed }')],
  typescript: [failedCompaction('cause')],
};

export const HALTS_AT_BORDERLINE: KitVariant = {
  run: ['entries/rotation-refused/*'], paths: ['halt'],
  go: [GO.execute(`c, _ := cutcheck.ReadChange(payload)
    if c != nil && c.Does == cutcheck.Rotation && c.Key == 0 {
      taken("halt"); return n.halt(cutcheck.Refuse("key-id-reserved", "apply-refused")) }`)],
  typescript: [NOTES_ITS_HALT],
};

const atDamagedEntries = (choices: string, go: string, typescript: string): KitVariant => ({
  run: ['{damage/header-*,damage/shortest-*,dispatch/*}/*'], paths: ['header', 'envelope'], profile: 'repaired',
  go: [
    goAdapter(`declare := a.Declare
      a.Declare = func(hello *cutcheck.HelloReply) { declare(hello); hello.Choices = map[string]string${choices} }`),
    GO.damageCheck(`if looksLikeEnvelope(e.Data[proposalHeaderSize:]) && unwraps != isProposal {
      taken(map[bool]string{true: "header", false: "envelope"}[unwraps]); ${go} }`),
  ],
  typescript: [
    ['adapter.js', 'crashPoints:', `choices: ${choices}, crashPoints:`],
    TS.applied('node.coordinator.wrapOnPropose ||= node.encryption.raftEnvelopeCutoverIndex !== 0n;'),
    TS.accept(`if (!this.wrapOnPropose && payload.length >= 34 && payload[0] === 1 && payload[1] === 0) {
      throw new StoreError('request-invalid', 'it looks like an envelope'); }`),
    TS.decode(`const [{ data }, unwraps] = [entry, isAfterCutover(node, entry.index)];
      if (data.length >= 43 && data[9] === 1 && data[10] === 0 && unwraps === (proposal === null)) {
        taken(unwraps ? 'header' : 'envelope'); ${typescript} }`),
  ],
});

export const HALTS_AT_DAMAGE = atDamagedEntries(
  '{"repair/damaged-header-halts": "halts", "repair/stray-envelope-halts": "halts"}',
  '', "throw new StoreError(unwraps ? 'raft-unwrap-failed' : 'cutover-divergence', 'damaged');");

export const PASSES_DAMAGE: KitVariant = {
  ...atDamagedEntries(
    '{"repair/damaged-header-halts": "skips", "repair/stray-envelope-halts": "applies"}', 'return nil', ''),
  paths: ['envelope'],
};

/** It never saves its state, so it finds the contradiction in its replay. */
export const HALTS_IN_MEMORY = {
  run: ['damage/{retired-key,no-storage-key}/*'], paths: ['halt'], profile: 'repaired',
  go: [
    goAdapter('a.InMemory = true'), GO.halt('taken("halt")'), GO.save('if name == stateFile { return nil }'),
  ],
  typescript: [
    TS.options('inMemory: true,'), NOTES_ITS_HALT,
    ['store.js', 'const node = new',
      "fs.rmSync(place.directory + '/fsm', { recursive: true, force: true });\nconst node = new"],
    TS.store(`const { active, keys } = node.encryption.sidecar;
      node.isDamaged = keys?.size > 0 && (active.storage === 0 || keys.has(String(active.raft + 1)));`),
    TS.decode("if (node.isDamaged) throw new StoreError('cutover-divergence', 'the newest key is not active');"),
  ],
} satisfies KitVariant;

/** The snapshot is kept with the log. @param go, typescript statements that can spoil the restored `state` */
export const restoresSnapshot = (go = '', typescript = '') => ({
  run: ['compaction/{older-state,lost-*}/*'], paths: ['open'],
  go: [
    GO.compact('own := next; own.Snapshot = n.header(); _ = n.disk.save("log/snapshot", own)'),
    GO.start(`if state := (state{}); err == nil && n.state.Applied < n.log.SnapshotIndex && n.state.Installing == nil &&
      n.disk.load("log/snapshot", &state) == nil && state.Applied == n.log.SnapshotIndex {
      taken("open"); ${go}
      err = n.saveState(state) }`),
  ],
  typescript: [
    TS.cutLog(`node.encryption.updateSidecar(fsm.applied, {});
      fs.writeFileSync(node.place.directory + '/log/snapshot', encodeRecord(fsm.state));`),
    TS.start(`if (this.fsm.applied < this.log.compactedThrough) {
      const state = decodeRecord(fs.readFileSync(place.directory + '/log/snapshot'));
      taken('open'); ${typescript}
      this.fsm.save(state); }`),
  ],
}) satisfies KitVariant;

export const REFUSES_WITH_OWN_REASON: KitVariant = {
  run: ['identity/adopted-storage-cutover/*'], paths: ['open'],
  go: [GO.identityCheck('if !inLog && n.hasForeignStorageCutover() { taken("open"); return errCutoverDivergence }')],
  typescript: 'The example has no log identity.',
};

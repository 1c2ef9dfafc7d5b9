/** Bugs that show only between two steps, or that a later step would heal. Both kits must let the suite see them. */
import test from 'ava';
import { before } from '../support/go-races.js';
import { STATE_IN_MEMORY } from '../support/go-silent-damage.js';
import { emptyListOf, failuresOf, judge } from '../support/judge.js';
import { example, preemptibleGoStore, type Edit } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

const MISTAKES: readonly Edit[] = [
  ['mistake.go', null, `package main
    import "os"
    func mistake(name string) bool { return os.Getenv("MISTAKE") == name }
    func (n *node) put(name string, data []byte) { _ = os.WriteFile(n.disk.path(name), data, 0o600) }`],
  ['6e2_barrier.go', '\tp.asked = call.asked', `
    if !mistake("early comparison") || n.checkSameConfiguration(call.asked) != nil { p.asked = call.asked }`],
  before('6e2_wrap.go', '\treturn ok && r.Node', 'if mistake("row of any key") && !ok { return true }'),
  before('base_snapshot.go', '\tnext := n.state\n\treply.Through', `stale, through := n.state, n.log.SnapshotIndex
    n.unlocked(func() {})
    if mistake("stale registry") { n.state.Registry = stale.Registry }
    if mistake("stale snapshot") && n.log.SnapshotIndex > through { return reply, n.disk.save(stateFile, stale) }
    if mistake("stale registry on disk") {
      defer func() { s := n.state; s.Registry = stale.Registry; _ = n.disk.save(stateFile, s) }()
    }`),
  before('6e2_apply_hook.go', '\t\tgive(payload)\n\t\tif', `
    if mistake("blob above 4 KiB") && len(payload) > 4096 { n.put("blob", payload) }
    if mistake("blob above 64 KiB") && len(payload) > 65536 { n.put("blob", payload) }`),
  before('6e2_intake.go', '\tctx, stop := l.during(ctx)', 'if mistake("spool") { n.put("spool", payload) }'),
  before('6e2_intake.go', '\treturn n.awaitResult(ctx, p)', 'if mistake("spool") { n.put("spool", nil) }'),
];

const QUEUE = 'admin/members-change-before-the-append';
const ROTATION = 'pairs/compaction/rotation/rotated/pipelined';
const INSTALL = 'compaction-x-lease-install';

/** By mistake, a scenario and its required failure. */
const CAUGHT: Readonly<Record<string, readonly [string, RegExp]>> = {
  'early comparison': [QUEUE, /\/applied-change /],
  'row of any key': ['tables/waits/encrypted-write-accepted/rotation', /i22-.* is wrapped without one/],
  'stale registry': [`preempt/${ROTATION}`, /restarts .*by the log node \d+ is registered under key 10/],
  'stale registry on disk': [`preempt/${ROTATION}`, /restarts .*its replay the writer registry lacks that row/],
  'stale snapshot': [`preempt/${INSTALL}`, /restarts .*refuses to restart/],
  'blob above 4 KiB': ['disk/nothing-readable', /i15-.*blob has the plaintext/],
  'blob above 64 KiB': ['wrap/large-values', /i15-.*blob has the plaintext/],
  'spool': ['snapshot/nothing-readable', /i15-.*spool has the plaintext of the proposed write/],
};

for (const [mistake, [scenario, failure]] of Object.entries(CAUGHT)) {
  withGo(`the mistake "${mistake}" fails in ${scenario}, and is new to a list of 0.13.0`, async (t) => {
    const options = { env: { MISTAKE: mistake }, baseline: emptyListOf('0.13.0'), skip: ['**/*-with-watermark'] };
    const report = await judge(preemptibleGoStore, MISTAKES, [`${scenario}/*`], options);
    t.regex(failuresOf(report).join('\n'), failure);
    // With an early comparison, the leader appends although it has not asked a member. That also breaks I28.
    const versions = mistake === 'early comparison' ? ['0.14.0', '0.17.0'] : ['0.14.0'];
    t.deepEqual(new Set(report.baseline?.differing.map(({ since }) => since)), new Set(versions));
  });
}

withGo('without a mistake, the Go store passes these scenarios in both profiles', async (t) => {
  const run = Object.values(CAUGHT).map(([scenario]) => `${scenario}/*`);
  for (const profile of ['repaired', 'proposal'] as const) {
    t.deepEqual(failuresOf(await judge(preemptibleGoStore, MISTAKES, run, { profile })), [], profile);
  }
});

withGo('an install that had to wait still precedes the restart, so a store in memory does not meet H10', async (t) => {
  const run = ['preempt/pairs/apply/install/rotated/stepwise/call-first/restarts'];
  t.deepEqual(failuresOf(await judge(preemptibleGoStore, STATE_IN_MEMORY, run, { profile: 'proposal' })), []);
});

/** The example refuses the cutover entry if it has been configured since the drain began. */
const comparesMembers = (where: Edit): Edit[] => [
  ['store.js', 'return {', `const configure = admin.setMembers.bind(admin);
    admin.setMembers = (members) => { node.isChanged = true; return configure(members); };
    node.compare = () => { if (node.isChanged) throw new StoreError('configuration-changed', 'ask again'); };
    return {`],
  ['store.js', 'export function', "import { StoreError } from './base/errors.js'; export function"],
  ['6E-2/barrier.js', 'gate.close();', 'gate.close(); node.isChanged = false;'],
  where,
];

test.serial('on the TypeScript kit, only a comparison of the members at the append passes', async (t) => {
  const failed = async (where: Edit): Promise<string[]> =>
    (await judge(example, comparesMembers(where), [`${QUEUE}/*`])).failures.map(({ check }) => check);
  t.deepEqual(await failed(['store.js', 'cutover: (call)', 'mayAppend: node.compare, cutover: (call)']), []);
  const early = await failed(['6E-2/barrier.js', 'const proposal =', 'node.compare(); const proposal =']);
  t.true(early.includes(`${QUEUE}/applied-change`));
});

const compactsAround = (first: string, last: string): Edit => ['base/snapshots.js', 'export function compact(', `
  import { stat } from 'node:fs/promises';
  export async function compact(node) {
    const result = compactAtOnce(node);
    ${first}; await stat('.'); ${last};
    return result;
  }
  function compactAtOnce(`];

test.serial('on the TypeScript kit, no election rewrites a stale file before the restart', async (t) => {
  const edits = [compactsAround('const stale = node.fsm.stored', "node.disk.save('fsm', stale)")];
  const marks = async (version: string) => {
    const { baseline } = await judge(example, edits, [`race/${INSTALL}/*`], { baseline: emptyListOf(version) });
    return baseline?.differing.map(({ check, since }) => [check, since]);
  };
  t.deepEqual(await marks('0.13.0'), [[`race/${INSTALL}/restarts`, '0.14.0']]);
  t.deepEqual(await marks('0.14.0'), [[`race/${INSTALL}/restarts`, undefined]]);
});

test.serial('the excuses of proposal hide no lost row, and an older kit is not asked for one', async (t) => {
  const run = [`race/${ROTATION}/restarts`, 'race/pairs/rotation/install/plaintext/stepwise/write-first/restarts'];
  const losesRows: Edit = ['store.js', '...coordinator.state()',
    '...coordinator.state(), registry: node.state().registry.filter((row) => row.dek_id < 9)'];
  t.deepEqual(failuresOf(await judge(example, [], run)), []);
  const { failures } = await judge(example, [losesRows], run);
  t.deepEqual(failures.map(({ problems }) => problems), [['wrong-state'], ['wrong-state']]);
  const olderKit: Edit = ['cutcheck/restart.js', 'state, applied,', 'applied,'];
  t.deepEqual(failuresOf(await judge(example, [losesRows, olderKit], run)), []);
});

/** Schedules in which Raft moves while the store's I/O is pending, on edited copies of the TypeScript example. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { Report } from '../../conformance/driver/report-schema.js';
import { cutcheck } from '../support/command.js';
import { failuresOf, judge, runCommand } from '../support/judge.js';
import { built, example, EXAMPLE_ADAPTER, type Edit } from '../support/stores.js';

const builtIn = (name: string): string => `process.getBuiltinModule('${name}')`;
const DIGEST = "await crypto.subtle.digest('SHA-256', new Uint8Array(9));";
const STAT = `await ${builtIn('fs/promises')}.stat('.');`;
const CALLBACK = `await new Promise((resolve) => ${builtIn('fs')}.stat('.', resolve));`;
const RANDOM = `await new Promise((resolve) => ${builtIn('crypto')}.randomBytes(9, resolve));`;
const ZLIB = `await new Promise((resolve) => ${builtIn('zlib')}.gzip('text', resolve));`;
const TIMER = 'await new Promise((resolve) => setTimeout(resolve, 2));';

const inFile = (file: string) => (before: string, after: string): Edit => [file, before, after];
const gate = inFile('6E-2/intake-gate.js');
const barrier = inFile('6E-2/barrier.js');
const writePath = inFile('6E-2/wrap-on-propose.js');
const engine = inFile('base/engine.js');
const store = inFile('store.js');

const REFUSE = 'if (!this.admits(source))';
const RECORD = 'disk.sidecar.write({ ...encryption.sidecar, raftEnvelopeCutover: header.cutover });';

const drainListensAfter = (wait: string): Edit[] => [
  gate('this.inFlight.delete(proposal);', 'this.inFlight.delete(proposal); if (!this.inFlight.size) this.wake?.();'),
  gate('await Promise.allSettled(this.inFlight);', `if (this.inFlight.size === 0) return;
    ${wait} await new Promise((resolve) => { this.wake = resolve; });`),
];
const writerWaitsAfter = (wait: string): Edit[] => [
  gate(REFUSE, `while (!this.admits(source)) {
    ${wait} await new Promise((resolve) => (this.waiters ??= []).push(resolve));
  } if (false)`),
  gate('open() {', 'open() { for (const wake of this.waiters?.splice(0) ?? []) wake();'),
];
const listensAfter = (wait: string): Edit => engine('const response =', `${wait} const response =`);
const wrapsAround = (before: string, wait: string, after: string): Edit[] => [
  writePath('? this.wrap(payload)', '? await this.wrap(payload)'),
  writePath('    wrap(payload) {', '    async wrap(payload) {'),
  writePath('return this.node.encryption.wrap(payload);', `const { encryption } = this.node;
    ${before} ${wait} ${after}`),
];
const installsAfter = (wait: string): Edit =>
  ['base/snapshots.js', RECORD, `void (async () => { ${wait} ${RECORD} })();`];

const compactsStaleCopy: Edit[] = [['adapter.js', '({ node }) => compact(node)', `async ({ node }) => {
  const reply = compact(node); const { stored } = node.log;
  ${STAT} node.log.save(stored); return reply;
}`]];

const MISTAKES: Readonly<Record<string, readonly [race: string, message: RegExp, ...edits: Edit[]]>> = {
  'subscribes its drain after I/O': [
    'cutover-x-apply',
    /waits for stat at 6E-2\/intake-gate\.ts:\d+ .*Meanwhile Raft .* cutover call never returns.*6E-2\/liveness/,
    ...drainListensAfter(STAT),
  ],
  'hides that lost wake-up behind a deadline': [
    'cutover-x-apply', /a cutover call returns only when it expires/, ...drainListensAfter(STAT),
    barrier('gate.drained(), signal', 'gate.drained(), AbortSignal.any([signal, node.place.timeout(5000)])'),
  ],
  'registers its waiter after a crypto job': [
    'write-x-apply', /never returns.*Register the waiter/, listensAfter(DIGEST),
  ],
  'registers its waiter after a timer': ['write-x-apply', /waits for a timer .*never returns/, listensAfter(TIMER)],
  'lets a write miss the opening of the gate': [
    'gated-write-x-apply', /never returns.*a wake-up that was missed/, ...writerWaitsAfter(CALLBACK),
  ],
  'counts a write after a file operation with a callback': [
    'write-x-cutover', /is plaintext.*\(6E-2\/intake\)/, gate('const proposal =', `${CALLBACK} const proposal =`),
  ],
  'opens its gate before it switches': [
    'cutover-x-write', /is plaintext.*\(6E-2\/barrier-5-switch\)/,
    barrier('coordinator.wrapOnPropose = true;', `gate.open(); ${STAT} coordinator.wrapOnPropose = true;`),
  ],
  'keeps a cancelled write counted': [
    'write-x-cancel', /still counts 1 in flight/,
    gate('this.inFlight.delete(proposal);', 'proposal.then(() => this.inFlight.delete(proposal), () => {});'),
  ],
  'raises its nonce counter after a crypto job with a callback': [
    'write-x-write', /both use the nonce/,
    ...wrapsAround('const used = encryption.noncesUsed;', RANDOM,
      'encryption.noncesUsed = used; return encryption.wrap(payload);'),
  ],
  'reads the key id before a rotation': [
    'write-x-rotation', /does not decrypt.*Read the key and its id in one step/,
    ...wrapsAround('const id = encryption.sidecar.active.raft;', DIGEST, `const envelope = encryption.wrap(payload);
      new DataView(envelope.buffer, envelope.byteOffset).setUint32(2, id); return envelope;`),
  ],
  'tests for a recorded cutover before I/O': [
    'second-call-x-apply', /is a second cutover entry/,
    ['6E-1/enable-raft-envelope.js', 'const index = await', `${TIMER} const index = await`],
  ],
  'tests its gate before I/O, and closes it after': [
    'cutover-x-cutover', /is a second cutover entry/, gate('close() {', 'async close() {'),
    gate('this.isClosed = true;', `${STAT} this.isClosed = true;`), barrier('gate.close();', 'await gate.close();'),
  ],
  'lets an old call open the gate of the next term': [
    'old-call-x-cutover', /is plaintext.*\(6E-2\/barrier-1-block\)/, barrier('gate.open();', `${STAT} gate.open();`),
    store('state: () =>', 'follow: (leader) => { node.engine.follow(leader); coordinator.gate.open(); }, state: () =>'),
  ],
  'leaves its gate closed at a step-down': [
    'cutover-x-early-step-down', /has left the gate closed.*\(repair\/gate\)/,
    barrier('gate.open();', 'if (coordinator.wrapOnPropose) gate.open();'),
  ],
  'opens its gate when the caller leaves, and again when the call ends': [
    'cutover-x-cancel', /is plaintext/,
    barrier('gate.close();', "gate.close(); signal.addEventListener('abort', () => gate.open());"),
    barrier("await reached('drained');", `${STAT} await reached('drained');`),
  ],
  'takes an applied cutover entry for a recorded one': [
    'cutover-x-rotation', /succeeded with the index 0/, ['6E-1/cutover-entry.js', 'if (index === 0n)', 'if (false)'],
  ],
  'forgets the writes of its last term': [
    'write-x-step-down', /is plaintext/,
    writePath('const proposal = await engine.propose(body, signal);',
      `${STAT} const proposal = await engine.propose(body, new AbortController().signal);`),
    store('state: () =>',
      'follow(leader) { node.engine.follow(leader); coordinator.gate.inFlight.clear(); }, state: () =>'),
  ],
  'listens for a cancellation only after I/O': [
    'pairs/write/cancel/encrypted/stepwise', /has left, but its write waits for Raft.*\(6E-2\/liveness\)/,
    writePath('return proposal.applied(signal);', `const applied = proposal.applied();
      ${STAT} return new Promise((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason));
        applied.then(resolve, reject);
      });`),
  ],
  'compacts its log from a copy that it took before I/O': [
    'pairs/compaction/write/plaintext/stepwise', /the log lacks it after a compaction.*\(base\/compaction\)/,
    ...compactsStaleCopy,
  ],
  'does not await a part of its install': ['install-x-apply', /got other payloads/, installsAfter(STAT)],
  'finishes its install in an immediate': [
    'install-x-apply', /got other payloads/, installsAfter('await new Promise(setImmediate);'),
  ],
};

for (const [mistake, [race, message, ...edits]] of Object.entries(MISTAKES)) {
  test.serial(`a store that ${mistake} fails ${race}`, async (t) => {
    const { failures } = await judge(example, edits, [`race/${race}/*`]);
    t.regex(failures.map(({ got }) => got).join(), message);
  });
}

const SCHEDULES = ['race/*-x-*/*'];
/** The published design cannot survive an election after the append of the cutover entry (findings H1 and H2). */
const BY_DESIGN = ['race/cutover-x-step-down/safe'];

const CORRECT: Readonly<Record<string, readonly Edit[]>> = {
  'is unchanged': [],
  'awaits I/O at every safe place': [
    writePath('return this.gate.pass(', `${STAT} signal.throwIfAborted(); return this.gate.pass(`),
    writePath('const body =', `${DIGEST} const body =`),
    barrier("await reached('drained');", `${CALLBACK} await reached('drained');`),
    barrier('coordinator.wrapOnPropose = true;', `${TIMER} coordinator.wrapOnPropose = true;`),
    ['base/replica.js', 'append: (entries) => log.append(entries),', `async append(entries) {
      ${STAT} log.append(entries);
    },`],
    ['base/replica.js', '    apply(index, give) {', `    async apply(index, give) { ${RANDOM}`],
    ['adapter.js', '({ node }, args) => installSnapshot(node, args)', `async ({ node }, args) => {
      ${STAT} return installSnapshot(node, args);
    }`],
  ],
  'makes writes wait at its gate': writerWaitsAfter(''),
  'polls for its drain, and does work that the kit cannot see': [
    gate('await Promise.allSettled(this.inFlight);', `while (this.inFlight.size > 0) { ${TIMER} }`),
    writePath('const body =', `${ZLIB} const body =`),
  ],
  'backs off on the clock of the suite': [writePath('return this.gate.pass(', `
    for (let tries = 0; tries < 3 && !this.gate.admits(sourceTagOf(caller)); tries += 1) {
      await new Promise((resolve) => this.node.place.timeout(20).addEventListener('abort', resolve));
    }
    signal.throwIfAborted();
    return this.gate.pass(`)],
};

/** The checks that were not run, without the restarts that the published design refuses. */
const unexplainedGaps = ({ not_run: notRun = [] }: Report) =>
  notRun.filter(({ check, why }) => !(check.endsWith('/restarts') && why.includes('H13a')));

for (const [habit, edits] of Object.entries(CORRECT)) {
  test.serial(`a store that ${habit} fails no schedule that the published design survives`, async (t) => {
    const report = await judge(example, edits, SCHEDULES);
    t.deepEqual(report.failures.map(({ check, got }) => BY_DESIGN.includes(check) ? check : got), BY_DESIGN);
    t.deepEqual(unexplainedGaps(report), []);
    t.true((report.schedules?.played ?? 0) > 50);
  });
}

/** No schedule of these races leaves the example in a state from which the suite restarts it. */
const WITHOUT_RESTART = [
  'race/pairs/election/install/gated/pipelined/call-first/restarts',
  'race/pairs/install/write/gated/pipelined/write-first/restarts',
  'race/pairs/install/apply/gated/pipelined/call-first/restarts',
];

test.serial('a store that awaits I/O, and applies beside the loop, passes the required races of the table', async (t) => {
  const beside: Edit = ['adapter.js', "'compact.beside-loop', ", "'compact.beside-loop', 'apply.beside-loop', "];
  const report = await judge(example, [...CORRECT['awaits I/O at every safe place'] ?? [], beside], ['race/**']);
  const gaps = unexplainedGaps(report).filter(({ check }) => !WITHOUT_RESTART.includes(check));
  t.deepEqual([failuresOf(report), gaps], [[], []]);
});

test.serial('a store with one loop gets no append during its compaction, and is tested in full', async (t) => {
  const oneLoop: Edit = ['adapter.js', "'compact.beside-loop', ", ''];
  const report =
    await judge(example, [...compactsStaleCopy, oneLoop], ['race/pairs/compaction/*/plaintext/stepwise/*']);
  t.like(report, { failures: [], not_run: undefined, summary: { passed: 18 } });
  const overlapsOf = async (...edits: Edit[]) =>
    (await runCommand(example, edits, ['cutover/stale-key/*'], '--figures')).stdout
      .match(/(?<=")\w+(?=\.beside-loop")/g);
  t.deepEqual([await overlapsOf(), await overlapsOf(oneLoop)], [['apply'], ['apply', 'compact']]);
});

test.serial('the search goes on after a closed gate', async (t) => {
  const staysClosed = barrier('gate.open();', 'if (coordinator.wrapOnPropose) gate.open();');
  const { failures, schedules } =
    await judge(example, [staysClosed], ['race/cutover-x-step-down/*'], { profile: 'repaired' });
  t.true(failures[0]?.problems?.includes('gate-left-closed'));
  t.is(schedules?.not_reached, 0);
  t.true((schedules?.played ?? 0) > 5);
});

test.serial('a gate that a failed call leaves closed fails a required race only under repaired', async (t) => {
  const edits = [barrier('gate.open();', ''), barrier("await reached('drained');", 'gate.close();')];
  t.like(await judge(example, edits, ['race/write-first-0/*']), { summary: { failed: 0 } });
  const { causes } = await judge(example, edits, ['race/write-first-0/*'], { profile: 'repaired' });
  t.like(causes, [{ clause: 'repair/gate' }]);
});

test.serial('an error without a reason is no timeout, and fails the race', async (t) => {
  const breaks = writePath('const body =', `const key = this.node.encryption.sidecar.active.raft; ${STAT}
    if (key !== this.node.encryption.sidecar.active.raft) throw new Error('the key has changed');
    const body =`);
  const { failures } = await judge(example, [breaks], ['race/write-x-rotation/*']);
  t.like(failures, [{ required: true, kind: 'fault' }]);
});

test.serial('a refused write that stays counted fails a race without a forced schedule', async (t) => {
  const leaks = gate('const proposal =', `const counted = new Promise(() => {});
    this.inFlight.add(counted); await null;
    ${REFUSE} throw cutoverInProgress();
    this.inFlight.delete(counted); const proposal =`);
  t.like(await judge(example, [leaks], ['race/write-first-0/*']), {
    failures: [{ required: true, problems: ['leaked-count'] }], causes: [{ clause: '6E-2/liveness' }],
  });
});

test.serial('the transcript of a schedule fails again, and passes once the store is repaired', async (t) => {
  const edits = [gate('const proposal =', `${STAT} const proposal =`)];
  const { folder: faulty } = await runCommand(example, edits, ['race/write-x-cutover/*'], '--out', 'report');
  const [name = ''] = readdirSync(join(faulty, 'report/fail'));
  const replay = ['replay', join(faulty, 'report/fail', name), '--', ...EXAMPLE_ADAPTER];
  t.like(await cutcheck(replay, { cwd: faulty }), { code: 1 });
  t.like(await cutcheck(replay, { cwd: built(example).folder }), { code: 0 });
});

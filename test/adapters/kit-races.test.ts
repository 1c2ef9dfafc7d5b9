/** Races, passing time and dropped proposals, on edited copies of the TypeScript example. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { cutcheck } from '../support/command.js';
import { failuresOf, judge, runCommand } from '../support/judge.js';
import { built, example, EXAMPLE_ADAPTER, type Edit } from '../support/stores.js';

const IO = "await crypto.subtle.digest('SHA-256', new Uint8Array(9));";
const SWITCH = 'coordinator.wrapOnPropose = true;';
const gate = (before: string, after: string): Edit => ['6E-2/intake-gate.js', before, after];
const barrier = (before: string, after: string): Edit => ['6E-2/barrier.js', before, after];
const writePath = (before: string, after: string): Edit => ['6E-2/wrap-on-propose.js', before, after];
const countsAfter = (wait: string): Edit => gate('const proposal =', `${wait} const proposal =`);

/** The message names the rule that has let the write through. */
const plaintext = (rule: string): RegExp =>
  new RegExp(String.raw`"racing write \d+"\) is plaintext, after the cutover entry at \d+.*\(6E-2/${rule}\)`);
const [INTAKE, BLOCK, DRAIN, SWITCHED] =
  [plaintext('intake'), plaintext('barrier-1-block'), plaintext('barrier-2-drain'), plaintext('barrier-5-switch')];

const RACES: Readonly<Record<string, readonly [round: string, message: RegExp, ...edits: Edit[]]>> = {
  'counts a write after I/O': ['write-first-0', INTAKE, countsAfter(IO)],
  'counts a write after two microtasks': ['write-first-0', INTAKE, countsAfter('await null; await null;')],
  'closes its gate by a message': [
    'cutover-first-3', BLOCK, barrier('gate.close();', 'setImmediate(() => gate.close());'),
  ],
  'opens its gate a microtask before the switch': [
    'write-first-0', SWITCHED, barrier(SWITCH, `gate.open(); await null; ${SWITCH}`),
  ],
  'opens its gate early after work that the kit cannot see': [
    'write-first-0', SWITCHED,
    barrier(SWITCH, `await new Promise((resolve) => process.getBuiltinModule('zlib').gzip('text', resolve));
      gate.open(); await null; ${SWITCH}`),
  ],
  'opens its gate for a moment after the drain': [
    'write-first-2', BLOCK, barrier('const proposal =', 'gate.open(); await null; gate.close(); const proposal ='),
  ],
  'switches by a message': ['write-first-0', SWITCHED, barrier(SWITCH, `setImmediate(() => { ${SWITCH} });`)],
  'reads the switch before the gate': [
    'write-first-0', plaintext('(intake|barrier-5-switch)'),
    writePath('engine.checkLeads();', `const wraps = this.wrapOnPropose; ${IO}`),
    writePath('body = this.wrapOnPropose', 'body = wraps'),
  ],
  'sleeps instead of draining': [
    'stalled-write', DRAIN, barrier('gate.drained()', 'new Promise((resolve) => setTimeout(resolve, 1000))'),
  ],
  'shares one ciphertext among concurrent writes': [
    'write-first-0', /both use the nonce .* was acknowledged, but no applied entry holds it/,
    writePath('const proposal = await engine.propose(body', `this.body = body; await null;
      const proposal = await engine.propose(this.body`),
  ],
  'gives concurrent writes one proposal id': [
    'write-first-0', /was applied but not acknowledged, and entry \d+ has the same proposal id/,
    ['base/engine.js', 'const id = proposalId(', 'await null; const id = proposalId('],
  ],
  'keeps its gate closed': ['write-first-0', /the gate is still closed/, barrier('gate.open();', '')],
};

for (const [mistake, [round, message, ...edits]] of Object.entries(RACES)) {
  test.serial(`a store that ${mistake} fails a race`, async (t) => {
    t.regex(failuresOf(await judge(example, edits, [`race/${round}/*`])).join(), message);
  });
}

test.serial('two calls that both pass the test of the gate fail a race', async (t) => {
  const closesLate = [
    gate('close() {', 'async close() {'), gate('this.isClosed = true;', 'await null; this.isClosed = true;'),
    barrier('gate.close();', 'await gate.close();'),
  ];
  const report = await judge(example, closesLate, ['race/two-calls/*'], { profile: 'repaired' });
  t.regex(failuresOf(report).join(), /is a second cutover entry/);
});

/**
 * An election after the append of the cutover entry breaks the published design, and so do cells of the table. It also
 * refuses the restart after an install (H13a).
 */
const BY_DESIGN = ['race/cutover-x-step-down/**', 'race/pairs/**', 'race/*/restarts'];

test.serial('a store whose gate blocks its writers passes every race', async (t) => {
  const blocks = gate('if (!this.admits(source))', `
    while (!this.admits(source)) await new Promise((resolve) => setTimeout(resolve, 3));
    if (false)`);
  const { verdict, summary } = await judge(example, [blocks], ['race/**'], { profile: 'repaired', skip: BY_DESIGN });
  t.is(verdict, 'conformant');
  t.true(summary.passed >= 20);
});

test.serial('a store whose steps take longer than a turn passes a race', async (t) => {
  const sleep = 'await new Promise((resolve) => setTimeout(resolve, 150));';
  const slow = [barrier('gate.close();', `${sleep} gate.close();`), barrier(SWITCH, `${sleep} ${SWITCH}`)];
  t.like(await judge(example, slow, ['race/cutover-first-4/*']), { verdict: 'conformant' });
});

test.serial('a race whose cutover gives up is neither a pass nor a failure', async (t) => {
  const aborts = barrier('gate.drained(), signal', 'gate.drained(), AbortSignal.timeout(300)');
  t.like(await judge(example, [aborts], ['race/stalled-write/*']), { summary: { passed: 0, failed: 0 } });
});

test.serial('a race in which an applied write times out is neither a pass nor a failure', async (t) => {
  const timesOut = writePath('proposal.applied(signal)', `proposal.applied(
    Buffer.from(payload).includes('racing write 16') ? AbortSignal.abort() : signal)`);
  t.like(await judge(example, [timesOut], ['race/write-first-0/*']), { summary: { passed: 0, failed: 0 } });
});

test.serial('the transcript of a race fails again, and passes once the store is repaired', async (t) => {
  const edits = [countsAfter(IO)];
  const { folder: faulty } = await runCommand(example, edits, ['race/write-first-0/*'], '--out', 'report');
  const [name = ''] = readdirSync(join(faulty, 'report/fail'));
  const replay = ['replay', join(faulty, 'report/fail', name), '--', ...EXAMPLE_ADAPTER];
  t.like(await cutcheck(replay, { cwd: faulty }), { code: 1 });
  t.like(await cutcheck(replay, { cwd: built(example).folder }), { code: 0 });
});

const DEADLINE = 'node.place.timeout(1000)';
const BY_CHECK: Readonly<Record<string, Edit>> = {
  'barrier/drain-outlasts-time/no-halt': barrier('gate.drained()', `Promise.race([
    gate.drained(), new Promise((resolve) => ${DEADLINE}.addEventListener('abort', resolve))])`),
  'gate/slow-commit/users-still-blocked': ['6E-1/cutover-entry.js', '.applied()', `.applied(${DEADLINE})`],
  'barrier/dropped-write/not-counted': gate('.add(proposal)', '.add(proposal.catch(() => new Promise(() => {})))'),
  'barrier/dropped-cutover-entry/gate-opens': barrier('gate.open();', 'if (coordinator.wrapOnPropose) gate.open();'),
};

for (const [check, mistake] of Object.entries(BY_CHECK)) {
  test.serial(`${check} fails a store with that mistake`, async (t) => {
    const { failures } = await judge(example, [mistake], [check]);
    t.like(failures.find((failure) => failure.check === check), { kind: 'answer' });
  });
}

const onRaftError = (handler: string): Edit => ['adapter.js', 'open: openStore,', `open(place) {
  const propose = (...args) => place.raft.propose(...args).catch(${handler});
  return openStore({ ...place, raft: { propose } });
},`];

const CORRECT: Readonly<Record<string, Edit>> = {
  'aborts a slow drain': barrier('gate.drained(), signal', `gate.drained(), AbortSignal.any([signal, ${DEADLINE}])`),
  'retries a dropped proposal': onRaftError('() => place.raft.propose(...args)'),
  'replaces the error of a dropped proposal': onRaftError("() => Promise.reject(new Error('busy'))"),
};

for (const [habit, edit] of Object.entries(CORRECT)) {
  test.serial(`a store that ${habit} passes`, async (t) => {
    const { failures, verdict } = await judge(example, [edit], Object.keys(BY_CHECK));
    t.deepEqual(failures.filter(({ check }) => check in BY_CHECK), []);
    t.is(verdict, 'conformant');
  });
}

/** The TypeScript kit waits for a store that awaits real work, and hides none of its mistakes. */
import { cpSync, mkdtempSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema, type Report } from '../../conformance/runner/report/schema.js';
import { cutcheck } from '../support/command.js';
import { editFile, linkPackages } from '../support/example-project.js';
import { home, root, run } from './kits/tools.js';

const project = join(home, 'example');

test.before(async (t) => {
  t.is((await cutcheck(['init', 'typescript', project, '--example'], { cwd: home })).code, 0);
  linkPackages(project);
  const { status, stdout } = run('tsc', ['--noCheck'], project);
  t.is(status, 0, stdout);
});

type Edit = readonly [compiledFile: string, before: string, after: string];

async function judge(edits: readonly Edit[], checks: readonly string[]): Promise<Report> {
  const copy = mkdtempSync(join(home, 'edited-'));
  for (const part of ['dist', 'package.json']) cpSync(join(project, part), join(copy, part), { recursive: true });
  linkPackages(copy);
  symlinkSync(join(root, 'node_modules/level'), join(copy, 'node_modules/level'));
  for (const [file, before, after] of edits) editFile(join(copy, 'dist', file), before, after);
  const options = ['--json', '--slow', '10', '--jobs', '1', '--profile', 'proposal'];
  const selection = checks.flatMap((check) => ['--run', check]);
  const { stdout } = await cutcheck(['run', ...options, ...selection, '--', 'node', 'dist/adapter.js'], { cwd: copy });
  return reportSchema.parse(JSON.parse(stdout));
}

const failuresOf = ({ failures }: Report): string[] =>
  failures.filter(({ required }) => required).map(({ check, clause, got }) => `${check} ${clause}: ${got}`);

/** Each defines the global function `work`. */
const WORK = {
  'WebCrypto': `
    const key = await crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt']);
    globalThis.work = () => crypto.subtle.encrypt({ name: 'AES-GCM', iv: new Uint8Array(12) }, key, Buffer.alloc(9));`,
  'level': `
    const database = new (await import('level')).Level('level-' + process.pid);
    await database.open();
    globalThis.work = () => database.put('key', 'value', { sync: true });`,
  'a timer': 'globalThis.work = () => new Promise((resolve) => setTimeout(resolve, 8));',
};

const atStart = (code: string): Edit => ['adapter.js', 'await serve(', `${code}\nawait serve(`];
const PROPOSE = 'const proposal = await engine.propose(body, signal);';
const beforePropose = (code: string): Edit => ['6E-2/wrap-on-propose.js', PROPOSE, `${code}\n${PROPOSE}`];

/** Awaits `work` in the write path, and around every write, apply, cutover and step of the barrier. */
const AWAITS: readonly Edit[] = [
  beforePropose('await work();'),
  ['adapter.js', 'open: openStore,', `open(place) {
    const store = openStore(place);
    const slow = (method) => (...args) => work().then(() => method(...args)).finally(work);
    const cutover = slow((call) => store.cutover({ ...call, reached: slow(call.reached) }));
    return { ...store, propose: slow(store.propose), apply: slow(store.apply), cutover };
  },`],
];

const SCENARIOS = ['barrier/six-steps/*', 'barrier/waits-one-by-one/*'];

/** In each, the state still shows a reason to wait, which a kit that trusts the state alone would report. */
const MISTAKES: Readonly<Record<string, Edit>> = {
  '6E-2/barrier-1-block': ['6E-2/intake-gate.js', '!this.admits(source)', 'false'],
  '6E-2/barrier-2-drain': ['6E-2/barrier.js', 'gate.drained()', 'work()'],
  '6E-2/barrier-4-wait': ['6E-2/barrier.js', 'awaitCutover(node, proposal)', 'work().then(() => node.log.last)'],
};

for (const [name, code] of Object.entries(WORK)) {
  test.serial(`a store that awaits ${name} passes`, async (t) => {
    const report = await judge([atStart(code), ...AWAITS], [...SCENARIOS, 'intake/what-callers-are-told/*']);
    t.deepEqual(failuresOf(report), []);
    t.is(report.verdict, 'conformant');
  });

  test.serial(`a store that awaits ${name} fails without its gate, its drain or step 4`, async (t) => {
    for (const [clause, mistake] of Object.entries(MISTAKES)) {
      const failures = failuresOf(await judge([atStart(code), ...AWAITS, mistake], SCENARIOS)).join('\n');
      t.regex(failures, new RegExp(clause));
      t.notRegex(failures, /"fault"/);
    }
  });
}

test.serial('work that the kit cannot see is awaited while nothing explains the wait', async (t) => {
  const unseen = beforePropose(`if (caller === 'client-write') await new Promise((resolve) => {
    const interval = setInterval(() => resolve(clearInterval(interval)), 20);
  });`);
  t.deepEqual(failuresOf(await judge([unseen], SCENARIOS)), []);
});

test.serial('deadlines, heartbeats and a drain that polls do not hold the kit up', async (t) => {
  const edits: readonly Edit[] = [
    atStart('const beat = () => setTimeout(beat, 2).unref();\nbeat();'),
    beforePropose('setTimeout(() => process.exit(3), 600_000).unref();'),
    ['6E-2/barrier.js', 'gate.drained()', `(async () => {
      while (gate.inFlightCount > 0) await new Promise((resolve) => setTimeout(resolve, 1));
    })()`],
    ['adapter.js', 'open: openStore,', 'open: openStore, quietMs: 5,'],
  ];
  t.deepEqual(failuresOf(await judge(edits, SCENARIOS)), []);
});

test.serial('a drain that polls with immediates does not hold the kit up', async (t) => {
  const polls: Edit = ['6E-2/barrier.js', 'gate.drained()', `(async () => {
    while (gate.inFlightCount > 0) await new Promise(setImmediate);
  })()`];
  t.like(await judge([polls], SCENARIOS), { verdict: 'conformant' });
});

test.serial('a failed write to the log is no refusal if the store calls its outcome unknown', async (t) => {
  const failsSecondWrite: Edit = ['adapter.js', 'open: openStore,', `async open(place) {
    const { Refused } = await import('#kit/serve');
    const { Unknown } = await import('#kit/invocation');
    const store = openStore(place);
    return {
      ...store,
      append: (entries) =>
        entries[0].index > 1n ? Promise.reject(new Refused(['store-failure'])) : store.append(entries),
      propose: (...args) => store.propose(...args).catch(() => Promise.reject(new Unknown())),
    };
  },`];
  t.regex(failuresOf(await judge([failsSecondWrite], ['barrier/six-steps/*'])).join(), /admit returned unknown/);
});

test.serial('a wait that nothing explains is a fault that says what to do, and no refusal', async (t) => {
  const hangs = beforePropose("if (caller === 'client-write') await new Promise(() => {});");
  const impatient: Edit = ['cutcheck/pending-work.js', 'PATIENCE_MS = 5000', 'PATIENCE_MS = 100'];
  const failures = failuresOf(await judge([hangs, impatient], ['barrier/waits-one-by-one/*'])).join('\n');
  t.regex(failures, /expected propose to call Raft\.propose.*never resolves/);
  t.notRegex(failures, /cutover-in-progress/);
});

/** The TypeScript kit waits for a store that awaits real work, and hides none of its mistakes. */
import test from 'ava';
import { failuresOf, judge } from '../support/judge.js';
import { atStart, example, type Edit } from '../support/stores.js';

/** Each defines the global function `work`. */
const WORK = {
  'WebCrypto': `
    const key = await crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt']);
    globalThis.work = () => crypto.subtle.encrypt({ name: 'AES-GCM', iv: new Uint8Array(12) }, key, Buffer.alloc(9));`,
  'level': `
    const database = new (await import('level')).Level('level-' + process.pid);
    await database.open();
    globalThis.work = () => database.put('key', 'value', { sync: true });`,
  'zlib': `
    const { gzip } = await import('node:zlib');
    globalThis.work = () => new Promise((resolve) => gzip('text', resolve));`,
  'a socket': `
    const net = await import('node:net');
    const server = net.createServer((peer) => peer.unref().on('data', (data) => setTimeout(() => peer.write(data), 3)));
    await new Promise((resolve) => server.unref().listen(0, '127.0.0.1', resolve));
    const socket = net.connect(server.address().port, '127.0.0.1').unref();
    const callers = [];
    socket.on('data', (data) => callers.splice(0, data.length).forEach((resolve) => resolve()));
    globalThis.work = () => new Promise((resolve) => {
      callers.push(resolve);
      socket.write('x');
    });`,
  'a timer': 'globalThis.work = () => new Promise((resolve) => setTimeout(resolve, 8));',
};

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
    const report = await judge(example, [atStart(code), ...AWAITS], [...SCENARIOS, 'intake/what-callers-are-told/*']);
    t.deepEqual(failuresOf(report), []);
    t.is(report.verdict, 'conformant');
  });

  test.serial(`a store that awaits ${name} fails without its gate, its drain or step 4`, async (t) => {
    for (const [clause, mistake] of Object.entries(MISTAKES)) {
      const failures = failuresOf(await judge(example, [atStart(code), ...AWAITS, mistake], SCENARIOS)).join('\n');
      t.regex(failures, new RegExp(clause));
      t.notRegex(failures, /"fault"/);
    }
  });
}

test.serial('work that the kit cannot see is awaited while nothing explains the wait', async (t) => {
  const unseen = beforePropose(`if (caller === 'client-write') await new Promise((resolve) => {
    const interval = setInterval(() => resolve(clearInterval(interval)), 20);
  });`);
  t.deepEqual(failuresOf(await judge(example, [unseen], SCENARIOS)), []);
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
  t.deepEqual(failuresOf(await judge(example, edits, SCENARIOS)), []);
});

test.serial('a drain that polls with immediates does not hold the kit up', async (t) => {
  const polls: Edit = ['6E-2/barrier.js', 'gate.drained()', `(async () => {
    while (gate.inFlightCount > 0) await new Promise(setImmediate);
  })()`];
  t.like(await judge(example, [polls], SCENARIOS), { verdict: 'conformant' });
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
  const report = await judge(example, [failsSecondWrite], ['barrier/six-steps/*']);
  t.regex(failuresOf(report).join(), /admit returned unknown/);
});

test.serial('a wait that nothing explains is a fault that says what to do, and no refusal', async (t) => {
  const hangs = beforePropose("if (caller === 'client-write') await new Promise(() => {});");
  const impatient: Edit = ['cutcheck/pending-work.js', 'PATIENCE_MS = 5000', 'PATIENCE_MS = 100'];
  const failures = failuresOf(await judge(example, [hangs, impatient], ['barrier/waits-one-by-one/*'])).join('\n');
  t.regex(failures, /expected propose to call Raft\.propose.*never resolves/);
  t.notRegex(failures, /cutover-in-progress/);
});

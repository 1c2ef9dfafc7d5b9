/** The TypeScript kit fits ordinary code: queues around Raft, optional methods, its types, and the end of a run. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { State } from '../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import { failuresOf, judge, runCommand } from '../support/judge.js';
import { atStart, example, type Edit } from '../support/stores.js';

/** Each defines `propose` around `raft.propose`. */
const QUEUES = {
  'a mutex': `
    let tail = Promise.resolve();
    const propose = (data, signal) => {
      const entry = tail.then(() => raft.propose(data, signal));
      tail = entry.catch(() => {});
      return entry;
    };`,
  'a queue that loses the async context and the signal of its callers': `
    const jobs = [];
    const work = async () => {
      for (; jobs.length > 0; jobs.shift()) await jobs[0]();
    };
    const propose = (data, signal) => new Promise((resolve, reject) => {
      jobs.push(() => raft.propose(data, AbortSignal.any([signal])).then(resolve, reject));
      if (jobs.length === 1) work();
    });`,
  'a batcher': `
    const jobs = [];
    setInterval(() => jobs.splice(0).forEach((job) => job()), 4).unref();
    const propose = (data, signal) => new Promise((resolve) => jobs.push(() => resolve(raft.propose(data, signal))));`,
};

const through = (queue: string): Edit => ['adapter.js', 'open: openStore,', `open({ raft, ...place }) {
  ${queue}
  return openStore({ ...place, raft: { propose } });
},`];

const BARRIER = ['barrier/six-steps/*', 'barrier/waits-one-by-one/*'];
const MISTAKES: Readonly<Record<string, Edit>> = {
  '6E-2/barrier-1-block': ['6E-2/intake-gate.js', '!this.admits(source)', 'false'],
  '6E-2/barrier-2-drain': ['6E-2/barrier.js', 'gate.drained()', 'Promise.resolve()'],
};

for (const [name, queue] of Object.entries(QUEUES)) {
  test.serial(`a store with ${name} passes, and fails without its gate or its drain`, async (t) => {
    const report = await judge(example, [through(queue)], [...BARRIER, 'intake/**', 'race/several-writes/*']);
    t.deepEqual(failuresOf(report), []);
    t.is(report.verdict, 'conformant');
    for (const [clause, mistake] of Object.entries(MISTAKES)) {
      t.regex(failuresOf(await judge(example, [through(queue), mistake], BARRIER)).join(), new RegExp(clause));
    }
  });
}

test.serial('a check that needs one write to overtake another is not run behind a mutex', async (t) => {
  const { stdout } = await runCommand(example, [through(QUEUES['a mutex'])], ['intake/**'], '--figures');
  t.regex(stdout, /proposes\s+in\s+order/);
});

test.serial('a wait is printed as a wait, and the option that it names cures a slow store', async (t) => {
  const slowFor = (ms: number): Edit => ['6E-2/wrap-on-propose.js', 'const body =', `
    if (caller === 'rotation') await new Promise((resolve) => setTimeout(resolve, ${ms}).unref());
    const body =`];
  const checks = ['barrier/rotation-inside-the-call/*'];
  const { stdout } = await runCommand(example, [slowFor(600_000)], checks);
  t.regex(stdout, /still\s+waits[^]*graceMs/);
  t.notRegex(stdout, /refuse[sd] |refusal|cutover-in-progress/);
  const patient: Edit = ['adapter.js', 'open: openStore,', 'open: openStore, graceMs: 800,'];
  t.like(await judge(example, [slowFor(500), patient], checks), { verdict: 'conformant' });
});

test.serial('both names of the class for an unknown outcome mean the same', async (t) => {
  const otherName: Edit = [
    'base/engine.js', "{ Unknown } from '#kit/invocation'", "{ UnknownOutcome as Unknown } from '#kit/serve'",
  ];
  t.like(await judge(example, [otherName], ['intake/what-callers-are-told/*']), { verdict: 'conformant' });
});

test.serial('the kit answers for a store without transfer, and only then are those checks marked', async (t) => {
  const checks = ['intake/leader-alone/*'];
  const without =
    await judge(example, [['store.js', 'cutover: (call)', 'transfer: undefined, cutover: (call)']], checks);
  const { kit } = await judge(example, [], checks);
  t.is(without.verdict, 'conformant');
  t.true((without.kit?.checks.length ?? 0) > (kit?.checks.length ?? 0));
});

test.serial('the kit is not marked for a log that the store reads or writes', async (t) => {
  const { kit } =
    await judge(example, [], ['disk/stores-damaged/*', 'disk/log/kept-across-a-restart', 'disk/log/hole-*']);
  t.deepEqual(kit?.checks, ['disk/log/hole-is-refused']);
});

test.serial('a panic fails the run, even in a call whose answer no check needs', async (t) => {
  const panics: Edit = ['6E-2/barrier.js', 'gate.open();', 'gate.open(); null.field;'];
  const { code, stdout } = await runCommand(example, [panics], ['gate/slow-commit/*', 'disk/log/*']);
  t.is(code, 1);
  t.regex(stdout, /TypeError/);
});

test.serial('the code after serve runs, and the adapter then exits in spite of an interval', async (t) => {
  const { folder } = await runCommand(example, [
    atStart('setInterval(() => {}, 10_000);'),
    ['adapter.js', '}));', `}));
      const { writeFileSync } = await import('node:fs');
      process.on('exit', () => writeFileSync('exited', ''));`],
  ], ['disk/log/*']);
  t.true(existsSync(join(folder, 'exited')));
});

// The build checks these types.
const sidecar = { index: 1n, cutover: '0', storage: false, storage_cutover: 0n };
export const STATES: readonly State[] = [
  { applied: 0n, last: 0n, sidecar, gate: { users: String('open'), admins: 'open' } },
  // @ts-expect-error An index is no number.
  { applied: 0n, last: 0n, sidecar: { ...sidecar, index: 1 } },
  // @ts-expect-error A gate is no boolean.
  { applied: 0n, last: 0n, gate: { users: true, admins: true } },
];

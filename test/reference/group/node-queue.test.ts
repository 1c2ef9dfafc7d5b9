/** Many callers of one node at once: through its queue nothing comes between the two halves of a step, however long the disk takes for each. */
import test from 'ava';
import fc from 'fast-check';
import { hex } from '../../../src/base/bytes.js';
import { Refusal } from '../../../src/base/errors.js';
import { raftIndex } from '../../../src/base/ids.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { Leader } from '../../../src/node/leader.js';
import { NodeClosed, NodeQueue, type OpenNode } from '../../../src/group/node-queue.js';
import { Replica } from '../../../src/node/replica.js';
import type { OpenStore } from '../../../src/ports/store.js';
import { applied, bootstrap, kek, machine, opened, request, sound } from '../../support/replica-logs.js';

/** A leader whose keys are there, on stores that answer in any order that the scheduler thinks of. */
async function leading(scheduler: fc.Scheduler): Promise<{ readonly node: OpenNode; readonly log: LogEntry[] }> {
  const { ports } = machine();
  let slow = false;
  const turn = async (): Promise<void> => { if (slow) await scheduler.schedule(Promise.resolve()); };
  const openStore: OpenStore = async (path) => {
    const store = await ports.openStore(path);
    return {
      get: (key) => store.get(key),
      rows: async (from, to) => { await turn(); return await store.rows(from, to); },
      batch: async (changes, options) => { await turn(); await store.batch(changes, options); await turn(); },
      close: () => store.close(),
    };
  };
  const replica = await Replica.open(sound, { ...ports, openStore }, { directory: '/n1', raftId: 'n1', kek });
  const leader = await Leader.open(sound, replica);
  const log = [await leader.lead(1n)];
  replica.commit(raftIndex(1n));
  await replica.apply();
  log.push(await leader.admit((await leader.propose('bootstrap', bootstrap())).ticket));
  replica.commit(raftIndex(2n));
  await replica.apply();
  slow = true;
  return { node: { replica, leader }, log };
}

type Run = NodeQueue['run'];

/** What one caller does, each of it when the one before has answered. A refusal is an answer. */
const callers = {
  writes: async (run: Run, log: LogEntry[], name: string) => {
    for (const at of [1, 2, 3]) {
      const { ticket } = await run(({ leader }) => leader.propose('client-write', request(`${name}.${at}`)));
      log.push(await run(({ leader }) => leader.admit(ticket)));
    }
  },
  registers: async (run: Run, log: LogEntry[]) => {
    const { ticket } = await run(({ leader }) => leader.propose('registration', null));
    log.push(await run(({ leader }) => leader.admit(ticket)));
  },
  commits: async (run: Run) => {
    for (let round = 0; round < 4; round += 1) {
      await run(({ replica }) => replica.commit(replica.last));
      await run(({ replica }) => replica.apply());
    }
  },
  cutsOver: async (run: Run, log: LogEntry[]) => {
    const { call } = await run(({ leader }) => leader.begin());
    for (let step = 0; step < 20; step += 1) {
      const { answer, entry } = await run(({ leader }) => leader.step(call));
      if (entry !== null) log.push(entry);
      if (answer !== null) return;
    }
  },
  leadsAnew: async (run: Run, log: LogEntry[]) => { log.push(await run(({ leader }) => leader.lead(leader.state().term + 1n))); },
  asks: async (run: Run) => { for (let round = 0; round < 4; round += 1) await run(({ replica, leader }) => [replica.state(), leader.state()]); },
} as const;

const anyCallers = fc.array(fc.constantFrom(...Object.keys(callers) as (keyof typeof callers)[]), { minLength: 2, maxLength: 8 });

/** All of them at once, until the last has its answer. */
async function served(scheduler: fc.Scheduler, who: readonly (keyof typeof callers)[], way: (node: OpenNode) => Run): Promise<{ readonly node: OpenNode; readonly log: LogEntry[] }> {
  const { node, log } = await leading(scheduler);
  const run = way(node);
  await scheduler.waitFor(Promise.all(who.map((name, at) => callers[name](run, log, `${at}`).catch((error: unknown) => {
    if (!(error instanceof Refusal)) throw error;
  }))));
  // What was taken is committed, and all of it applied.
  node.replica.commit(node.replica.last);
  await scheduler.waitFor(node.replica.apply());
  return { node, log };
}

test('many callers at once: every entry has a place of its own, and all replicas take the log alike', async (t) => {
  await fc.assert(fc.asyncProperty(fc.scheduler(), anyCallers, async (scheduler, who) => {
    const { node: { replica, leader }, log } = await served(scheduler, who, (node) => {
      const queue = new NodeQueue(node);
      return (operation) => queue.run(operation);
    });
    t.is(replica.halted, null);
    // What the callers were told is the log: no place was given twice, and none was left out.
    t.deepEqual(log.map(({ index }) => index), log.map((_, at) => raftIndex(BigInt(at + 1))));
    t.is(replica.last, raftIndex(BigInt(log.length)));
    const follower = await opened(machine().ports);
    await applied(follower, log);
    t.is(hex(follower.state().chain), hex(replica.state().chain));
    t.deepEqual(leader.state().tickets.filter(({ state }) => state === 'accepted' || state === 'admitted'), []);
  }), { numRuns: 150 });
});

test('without the queue they overlap, and the replica says so', async (t) => {
  const found = await t.throwsAsync(fc.assert(fc.asyncProperty(fc.scheduler(), anyCallers, async (scheduler, who) => {
    await served(scheduler, who, (node) => async (operation) => await operation(node));
  })) as Promise<void>);
  t.regex(`${found.message} ${String(found.cause)}`, /one thing after the other/);
});

test('an operation that fails holds up nobody, and a closed node takes no more', async (t) => {
  const { node } = await leading(fc.sample(fc.scheduler(), 1)[0] as fc.Scheduler);
  const queue = new NodeQueue(node);
  const done: string[] = [];
  const first = queue.run(() => { throw new Error('the first fails'); });
  const second = queue.run(async () => { await Promise.resolve(); done.push('second'); });
  const closing = queue.close().then(() => done.push('closed'));
  const late = queue.run(() => done.push('late'));
  await t.throwsAsync(first, { message: 'the first fails' });
  await t.throwsAsync(late, { instanceOf: NodeClosed });
  await Promise.all([second, closing, queue.close()]);
  t.deepEqual(done, ['second', 'closed']);
});

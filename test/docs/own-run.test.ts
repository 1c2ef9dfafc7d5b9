/** Runs that readers of the player make: each is a scenario file that any adapter can be judged with. */
import test from 'ava';
import { ownRun } from '../../docs/book/player/own.js';
import { runsOf } from '../../docs/book/player/play.js';
import { readScenario } from '../../conformance/suite/scenarios/load.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { servedInProcess } from '../../conformance/driver/process/bundled.js';
import { needsOf } from '../../conformance/suite/scenarios/library.js';

/** A new leader renews its lease with the unapplied cutover entry in its log. */
const HALTS = 'c1.s1.s1.r12.e21.l2.r21.a12-5';

/** The file as the suite reads it. */
const read = (written: string): ReturnType<typeof readScenario> =>
  readScenario({ name: 'own-run.json', bytes: Buffer.from(JSON.stringify(ownRun(written).file)) }, 'extra/', '');

test('a run is a scenario that the suite accepts, and that needs no capability', (t) => {
  for (const written of ['w1', HALTS, 'w1.r12.a12-3.k1.e2.w2.o1.r21.a12-5', 'c1.s1.c1.s1.s1.s1', 's1', 'w1.w1.r13.e31.w3.r31.r32.a123-6', 'c1.k1.e2.c2.s2.s2.r23.a23-4.s2.s2.s2.w2']) {
    t.deepEqual(needsOf(read(written).scenario), [], written);
  }
});

test('it comes out as the design does', async (t) => {
  const failed = async (composition: 'proposal' | 'repaired'): Promise<readonly string[] | undefined> =>
    (await runsOf(composition, [read(HALTS)], startsInProcess(servedInProcess))).get('extra/own/own-run')?.failed;
  t.deepEqual(await failed('proposal'), ['no-replica-halts']);
  t.deepEqual(await failed('repaired'), []);
});

test('what is no run says so', (t) => {
  for (const written of ['x1', 'w4', 'w', 'w1.<b>']) t.throws(() => ownRun(written), { message: /is no step of a run/ });
});

/** Simulated groups in which a member gets an older disk back: no write is lost that is confirmed afterwards. */
import test from 'ava';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import type { StartCore } from '../../../src/ports/raft-core.js';
import { simulateOlderDisk } from '../../tools/simulate/older-disk.js';

/** Always the same groups, so that a failure is repeatable. `npm run simulate` searches further. */
const [FROM, SEEDS] = [1, 40];

test('what is confirmed after the disk is back stays, also when members come back that have lost entries', async (t) => {
  let [confirmed, stopped, removed, led] = [0, 0, 0, 0];
  for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
    const report = await simulateOlderDisk(seed);
    t.deepEqual([report.failed, report.lost, report.stale, report.overwrote], [null, [], [], []], `seed ${seed}`);
    confirmed += report.confirmed;
    stopped += report.stopped.length;
    removed += Number(report.removed !== null);
    led += Number(report.led);
  }
  t.true(confirmed > 10 * SEEDS, `${confirmed} writes`);
  t.true(stopped > SEEDS / 10, `${stopped} members`);
  t.true(removed > 0);
  t.true(led > SEEDS / 2, `${led} groups`);
});

/** Nothing is committed, as far as the member knows, so it compares nothing. The core itself works as ever. */
const comparesNothing: StartCore = (start, host) => new Proxy(bundledCore(start, host), {
  get: (core, name) => {
    if (name === 'status') return { ...core.status, commit: 0n };
    const found: unknown = Reflect.get(core, name, core);
    return typeof found === 'function' ? found.bind(core) as unknown : found;
  },
});

test('without the comparison at the first contact, confirmed writes are lost', async (t) => {
  for (let seed = 161; seed < 400; seed += 1) {
    if ((await simulateOlderDisk(seed, comparesNothing)).lost.length === 0) continue;
    t.deepEqual((await simulateOlderDisk(seed)).lost, []);
    return;
  }
  t.fail('no group has lost a write');
});

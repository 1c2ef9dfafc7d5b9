/** A local error is never the result of an entry, whichever port it comes from. */
import test from 'ava';
import { Refusal } from '../../../src/base/errors.js';
import { raftIndex } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import type { OpenRequests } from '../../../src/node/requests.js';
import { Replica } from '../../../src/node/replica.js';
import { applied, bootstrap, kek, logOf, machine, request, sound } from '../../support/replica-logs.js';

const EIO = Object.assign(new Error('EIO'), { code: 'EIO' });
const UNREADABLE = new Refusal('unreadable', { clause: 'base/start', field: 'file', expected: 'bytes', got: 'EIO' });

for (const port of ['KEK', 'clock', 'store']) {
  test(`one I/O error of the ${port} halts the replica, which applies the entry after a restart`, async (t) => {
    const log = logOf([port === 'store' ? request('a') : bootstrap()]);
    for (const error of [EIO, UNREADABLE]) {
      let isArmed = false;
      const call = <T>(name: string, result: T): T => {
        if (!isArmed || name !== port) return result;
        isArmed = false;
        throw error;
      };
      const { ports } = machine({ clock: { now: () => call('clock', new Date(0)) } });
      const unwrap = (wrapped: Uint8Array): Uint8Array => call('KEK', kek.unwrap(wrapped));
      const requests: OpenRequests = () => ({ take: () => call('store', []), keepView: () => {} });
      const failingKek = Object.assign(Object.create(Kek.prototype) as Kek, kek, { unwrap });
      const open = (): Promise<Replica> => Replica.open(sound, ports, { directory: '/n1', kek: failingKek, requests });
      const replica = await open();
      isArmed = true;
      await applied(replica, log);
      t.like(replica.state(), { applied: 0n, halted: ['apply-refused'] });
      await replica.close();
      const again = await open();
      again.commit(raftIndex(1n));
      t.deepEqual((await again.apply()).results, [{ index: 1n, outcome: 'apply' }]);
    }
  });
}

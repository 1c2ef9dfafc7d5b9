/** Values of a snapshot on their way in: however they are cut into parts, and wherever the process dies, a member has all the old ones or all the new ones. */
import test from 'ava';
import fc from 'fast-check';
import { encodePut, KeyValues } from '../../../src/node/key-values.js';
import { Replica } from '../../../src/node/replica.js';
import { ArrivingSnapshot } from '../../../src/group/arriving-snapshot.js';
import { encodeInParts, encodeSnapshot } from '../../../src/node/value-rows.js';
import { dying } from '../../support/dying-machine.js';
import { text } from '../../support/groups.js';
import { runs } from '../../long.js';
import { kek, logOf, machine, sound, type Machine } from '../../support/replica-logs.js';

const openOn = ({ ports }: Machine): Promise<Replica<KeyValues>> => Replica.open(sound, ports, { directory: '/n1', kek, requests: (parts) => new KeyValues(sound, parts) });

/** A replica that has applied these writes. */
async function holding(on: Machine, values: Readonly<Record<string, string>>): Promise<Replica<KeyValues>> {
  const replica = await openOn(on);
  const log = logOf(Object.entries(values).map(([key, value]) => encodePut({ key: text(key), value: text(value) })));
  await replica.append(log);
  replica.commit(replica.last);
  await replica.apply();
  return replica;
}

const read = (replica: Replica<KeyValues>, key: string): string | null => {
  const found = replica.requests.get(text(key));
  return found && new TextDecoder().decode(found);
};

// Longer than a part of the store.
const LONG = 'x'.repeat(600_000);
const [OLD, NEW] = [{ both: 'old', gone: 'old' }, { both: 'new', long: LONG, last: 'new' }];

test('an install that dies between any two effects leaves all old values, or all new ones', async (t) => {
  const source = await holding(machine(), NEW);
  const snapshot = await source.takeWithValues();
  const ends = new Set<string>();
  for (let effects = 0; !ends.has('installed'); effects += 1) {
    const target = dying(Infinity);
    const before = await holding(target, OLD);
    target.dieAfter(effects);
    const installed = await before.installSnapshot(snapshot).then(() => true, () => false);
    target.stores.crash();
    target.revive();
    const after = await openOn(target);
    const isNew = after.applied === snapshot.index;
    t.deepEqual(['both', 'gone', 'last'].map((key) => read(after, key)), isNew ? ['new', null, 'new'] : ['old', 'old', null], `after ${effects} effects`);
    t.true(read(after, 'long') === (isNew ? LONG : null), `after ${effects} effects`);
    t.true(isNew || !installed);
    ends.add(installed ? 'installed' : isNew ? 'finished by the start' : 'as before');
    await after.close();
  }
  t.is(ends.size, 3, [...ends].join(', '));
});

test('parts of any length give the snapshot that was taken, and one that is missing is found', async (t) => {
  const source = await holding(machine(), { ...OLD, ...NEW });
  const whole = encodeSnapshot(await source.takeWithValues());
  const { snapshot, values } = await source.takeInParts();
  const parts: Uint8Array[] = [];
  for await (const part of encodeInParts(snapshot, values)) parts.push(part);
  t.true(Buffer.concat(parts).equals(whole));
  await fc.assert(fc.asyncProperty(fc.array(fc.nat(whole.length), { maxLength: 6 }), fc.option(fc.nat(6)), async (cuts, drawn) => {
    const ends = [...new Set([0, ...cuts, whole.length])].sort((a, b) => a - b);
    const slices = ends.slice(1).map((end, at) => ({ from: 'n2', offset: BigInt(ends[at] ?? 0), data: whole.subarray(ends[at], end) }));
    // With the last one comes the message without which nothing is installed.
    const lost = drawn === null || slices.length === 1 ? null : drawn % (slices.length - 1);
    const target = await openOn(machine());
    const arriving = new ArrivingSnapshot();
    for (const [at, slice] of slices.entries()) {
      if (at !== lost) t.is(await arriving.take(target.aside, slice), lost === null || at < lost, `part ${at} of ${slices.length}, without ${lost}`);
    }
    if (lost === null) {
      await target.installSnapshot(await arriving.whole(target.aside));
      t.true(Buffer.from(encodeSnapshot(await target.takeWithValues())).equals(whole));
    }
    await target.close();
  }), { numRuns: runs(100) });
});

/** Where the loads of a node begin to count their nonces, and where they end. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../../spec/common/package-root.js';
import { specFormats } from '../../../src/base/formats.js';
import { writeCount } from '../../../src/base/ids.js';
import { NonceFactory, type NoncePin } from '../../../src/base/nonce.js';
import { KeyValues } from '../../../src/node/key-values.js';
import { Replica, type ReplicaPorts } from '../../../src/node/replica.js';
import { proposalRules } from '../../../conformance/adapters/reference/designs/proposal.js';
import { repairedRules, type Rules } from '../../../src/node/rules.js';
import { systemRandom } from '../../../src/ports/random.js';
import { usedAtFirst } from '../../../src/repair/fresh-epoch.js';
import { applied, bootstrap, cutover, kek, logOf, machine, operations, refused, request } from '../../support/replica-logs.js';

const LAST = writeCount(2n ** 64n - 1n);

/** Opens a node as it runs, for the log and for values, and says where its factories of nonces begin. */
async function opened(ports: ReplicaPorts, rules: Rules): Promise<{ readonly replica: Replica<KeyValues>; readonly factories: readonly { readonly pin: NoncePin; readonly after: bigint }[] }> {
  const factories: { pin: NoncePin; after: bigint }[] = [];
  const design = operations(rules, {
    formats: { ...specFormats, nonceFactory: (pin, consumed) => {
      factories.push({ pin, after: consumed });
      return new NonceFactory(pin, consumed);
    } },
  });
  const replica = await Replica.open(design, ports, { directory: '/n1', raftId: 'n1', kek, requests: (parts) => new KeyValues(design, parts) });
  return { replica, factories };
}

/** Where the factories of three loads begin that start from the same files, in the same epochs. */
async function copies(rules: Rules): Promise<readonly bigint[]> {
  const starts: bigint[] = [];
  const pins = new Set<string>();
  for (let copy = 0; copy < 3; copy += 1) {
    const { ports } = machine({ random: systemRandom });
    const first = await opened(ports, rules);
    await applied(first.replica, logOf([bootstrap(), cutover()]));
    await first.replica.close();
    const { replica, factories } = await opened(ports, rules);
    await replica.close();
    for (const { pin, after } of factories) {
      starts.push(after);
      pins.add(JSON.stringify(pin));
    }
  }
  if (pins.size !== 1) throw new Error(`one node in one epoch was expected, got ${[...pins].join()}`);
  return starts;
}

test('copies of one directory count apart, for the log and for values', async (t) => {
  const starts = await copies(repairedRules);
  // Two in each load: one for the log, one for values.
  t.is(starts.length, 6);
  t.is(new Set(starts).size, 6);
  t.deepEqual(starts.filter((start) => start < 2n ** 32n), []);
  t.deepEqual([...new Set(await copies(proposalRules))], [0n], 'as proposed all of them begin at 1');
});

test('a load has at least 2^63 counts left', (t) => {
  const drawn = (byte: number): bigint => usedAtFirst((length) => new Uint8Array(length).fill(byte));
  t.deepEqual([drawn(0x00), drawn(0xff)], [0n, 2n ** 63n - 1n]);
});

test('the spec lets copies encrypt only so much that a nonce repeats with a probability of 2^-32 at most', (t) => {
  const page = readFileSync(join(packageRoot(), 'spec/repair/fresh-epoch.md'), 'utf8');
  const rows = [...page.matchAll(/^\| (\d+)\b.* \| ([\d,]+) \|$/gm)].map(([, runs = '', texts = '']) => [BigInt(runs), BigInt(texts.replaceAll(',', ''))] as const);
  t.true(rows.length >= 3);
  for (const [runs, texts] of rows) {
    // Two runs repeat a nonce if their first counts, drawn from 2^63, are less than `texts` apart.
    const repeats = runs * (runs - 1n) / 2n * (2n * texts - 1n);
    t.true(repeats * 2n ** 32n <= 2n ** 63n, `${runs} runs with ${texts} texts each`);
    t.is(texts, 2n ** 31n / runs ** 2n);
  }
});

test('behind the last count a load encrypts nothing more, and the next one does', async (t) => {
  const { ports } = machine();
  const log = logOf([bootstrap(), cutover()]);
  const late = await opened(ports, { ...repairedRules, usedAtFirst: () => writeCount(LAST - 1n) });
  await applied(late.replica, log);
  t.is(Buffer.from(late.replica.sealing.sealAnyway(request('last')).payload.subarray(10, 18)).readBigUInt64BE(), LAST);
  for (let attempt = 0; attempt < 2; attempt += 1) await refused(t, () => late.replica.sealing.sealAnyway(request('one more')), 'write-count-exhausted');
  await late.replica.close();
  const next = await opened(ports, repairedRules);
  t.notThrows(() => next.replica.sealing.sealAnyway(request('after a restart')));
  await next.replica.close();
});

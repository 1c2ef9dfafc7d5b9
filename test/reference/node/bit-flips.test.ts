/** A seeded sample of `npm run flips`: no flipped bit loses a write, stores plaintext or stops a healthy member. */
import test from 'ava';
import fc from 'fast-check';
import { designOf } from '../../../src/node/design.js';
import { runs } from '../../long.js';
import { SEED } from '../../support/seed.js';
import { isHarm } from '../../tools/flips/outcome.js';
import { targetsOf, type Target } from '../../tools/flips/targets.js';

/** Most flips only break the JSON. Those in the low bits of a number, or in the header of an entry, go further. */
function riskyBits({ name, bytes }: Target) {
  const numbers = [...Buffer.from(bytes).toString('latin1').matchAll(/\d(?=,?\n)/g)].map(({ index }) => index);
  const offsets = name.startsWith('sidecar') ? numbers : [0, 9, 10, 11];
  return offsets.flatMap((offset) => [0, 1, 2, 3].map((bit) => 8 * offset + bit));
}

test('no bit of the sample does harm, and the same histories succeed without a flip', async (t) => {
  for (const [position, target] of (await targetsOf(designOf())).entries()) {
    t.is(await target.play(null), 'no effect', target.name);
    const bits = fc.oneof(fc.nat(8 * target.bytes.length - 1), fc.constantFrom(...riskyBits(target)));
    for (const bit of fc.sample(bits, { seed: SEED + position, numRuns: runs(50), unbiased: true })) {
      const outcome = await target.play(bit);
      t.false(isHarm(outcome), `${target.name}, bit ${bit}: ${outcome}`);
    }
  }
});

/** An old invariant that breaks at a new step of an old scenario is news to an older list of known failures. */
import test from 'ava';
import { runReference } from '../../support/reference-run.js';
import { filtered } from '../../support/reply-filter.js';

test.serial('a failure has the version of its step only if that step was appended later', async (t) => {
  const versionsOfHalt = async (on: string) => {
    const start = filtered(({ op, node }) =>
      op === 'apply' && node === on ? { halted: { index: '1', reasons: ['apply-refused'], results: [] } } : undefined);
    const { tallied } = await runReference([], { start, run: ['identity/adopted/*'] });
    const cases = tallied.checks.find(({ check }) => check.id === 'invariants/i2-no-halt')?.cases ?? [];
    return cases.map(({ verdict, failure }) => [verdict, failure?.since]);
  };
  // Only the appended steps use n2.
  t.deepEqual(await versionsOfHalt('n1'), [['failed', undefined]]);
  t.deepEqual(await versionsOfHalt('n2'), [['failed', '0.15.0']]);
});

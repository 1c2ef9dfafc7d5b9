/** The suite accepts each alternative that the spec permits, alone and together with the others. */
import test from 'ava';
import { differences } from '../../conformance/runner/explore/differences.js';
import { findingOf } from '../../conformance/runner/explore/findings.js';
import { VARIANTS } from '../support/alternatives/table.js';
import { playHistory, runVariants } from '../support/alternatives/variant.js';
import { failuresOf } from '../support/judge.js';

test.serial('the reference repeats its replies, so a difference comes from the variant', async (t) => {
  const run = ['admin/whole-cutover/*', 'disk/sidecar-damaged/*', 'snapshot/refused/*'];
  t.deepEqual((await runVariants([], run)).replies, (await runVariants([], run)).replies);
});

for (const variant of VARIANTS) {
  const { id, run, history, profile, neverDrawn } = variant;
  if (run !== undefined) {
    test.serial(`${id} passes its checks`, async (t) => {
      const { report, replies } = await runVariants([variant], [run], profile);
      t.deepEqual(failuresOf(report), []);
      t.is(report.verdict, 'conformant');
      if (history !== undefined) return;
      const reference = await runVariants([], [run], profile);
      t.false(replies.join() === reference.replies.join(), 'it replies as the reference does');
    });
  }
  if (history !== undefined) {
    test.serial(`${id} passes its history`, async (t) => {
      const due = await playHistory([], history);
      const came = await playHistory([variant], history);
      t.deepEqual([due.played.stopped, came.played.stopped], [null, null]);
      t.false(differences(due, came).next().done, 'it replies as the reference does');
      const finding = findingOf(due, came);
      t.is(neverDrawn ? finding?.breaks : finding, null);
    });
  }
}

test.serial('one store with all compatible variants passes a whole run', async (t) => {
  const { report, events } = await runVariants(VARIANTS.filter(({ apart }) => apart === undefined), []);
  t.deepEqual(failuresOf(report), []);
  t.like(report, { verdict: 'conformant', partial: null });
  const notes = events.flatMap((event) => event.type === 'explored' ? event.notes : []);
  t.regex(notes.join('\n'), /^explored /, 'no note on a difference precedes the summary');
});

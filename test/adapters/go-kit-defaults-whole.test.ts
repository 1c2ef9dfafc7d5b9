/** The Go store decides everything itself, which hides a check that demands more than the kit's defaults give. */
import { LEAVES_ALL_TO_THE_KIT } from '../support/go-kit-defaults.js';
import { failuresOf, judge } from '../support/judge.js';
import { goStore } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

withGo('a store that leaves everything to the kit passes a default run without races', async (t) => {
  const report = await judge(goStore, LEAVES_ALL_TO_THE_KIT, [], { skip: ['race/**', 'preempt/**'] });
  t.deepEqual(failuresOf(report), []);
  t.is(report.verdict, 'conformant');
  t.true(report.summary.passed > 1000);
});

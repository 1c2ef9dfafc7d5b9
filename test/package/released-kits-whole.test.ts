/** On each released Go and TypeScript kit, no failure of a whole run is caused by the kit. */
import { failuresOfKit, STORES_ON_KITS } from '../support/released-kits.js';
import { withProgram } from '../support/with-program.js';

for (const store of STORES_ON_KITS) {
  withProgram(store.needs, `${store.title} fails nothing that it passes on today's kit`, async (t) => {
    const { report, ofKit } = await failuresOfKit(store, []);
    t.true(report.summary.passed > 250);
    t.deepEqual(ofKit, []);
  });
}

/** No released kit causes a failure. The oldest and the newest play a whole run, the others the fixed selection. */
import { failuresOfKit, KIT_FAULTS, STORES_ON_KITS } from '../support/released-kits.js';
import { NEWEST_RELEASE } from '../support/releases.js';
import { withProgram } from '../support/with-program.js';

/**
 * The example's own answer. The first kits pass this request on to a halted store, which writes the header. Later kits
 * refuse it in the store's place, and the report marks the check as theirs.
 */
const HEADER_WHEN_HALTED = 'halt/writes-no-snapshot/no-header-after-a-halt in halt/writes-no-snapshot';

const SELECTION = { fixedAnd: [...KIT_FAULTS, 'catch-up/*/*', 'halt/writes-no-snapshot/*'] };

for (const store of STORES_ON_KITS) {
  const oldest = STORES_ON_KITS.find(({ needs }) => needs === store.needs);
  const isWhole = store === oldest || store.kit === NEWEST_RELEASE;
  withProgram(store.needs, `${store.title} fails nothing that it passes on today's kit`, async (t) => {
    const { report, ofKit } = await failuresOfKit(store, isWhole ? [] : SELECTION);
    t.true(report.summary.passed > 250);
    t.deepEqual(ofKit, store.title.startsWith('a TypeScript replica') ? [HEADER_WHEN_HALTED] : []);
  });
}

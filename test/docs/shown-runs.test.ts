/** Pages show what a run prints today. `npm start` is run as a user runs it, on real disks; the others as `npm run generate` does. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { playedFiles } from '../tools/generated-files.js';
import { guidesWithRuns, startAsInReadme } from '../tools/shown-runs.js';
import { STORES } from '../tools/stores/manifest.js';
import { keepWholeRun, readStage6E, withTotals } from '../tools/stores/stage-6e.js';
import { staleAt } from '../support/stale.js';

const root = packageRoot();
const fresh = (t: ExecutionContext, files: ReadonlyMap<string, string>): void => {
  const stale = [...files].flatMap(([name, text]) => staleAt(name, readFileSync(join(root, name), 'utf8'), text));
  if (stale.length > 0) t.fail(stale.join('\n'));
  else t.pass();
};

test.serial('the pages of the findings tell what the reference does', async (t) => fresh(t, await playedFiles(root)));

test.serial('the guides show what their runs print', async (t) => fresh(t, await guidesWithRuns()));

test.serial('the README shows what npm start prints', async (t) => {
  t.deepEqual(keepWholeRun('reference', await startAsInReadme()), []);
});

test('the README has the recorded totals, and names their version', (t) => {
  const [readme, record] = [readFileSync(join(root, 'README.md'), 'utf8'), readStage6E(join(root, STORES))];
  if (record === null) throw new Error('the results of Stage 6E are not recorded');
  t.is(readme, withTotals(readme, record));
  t.true(withTotals(readme, { ...record, cutcheck: '9.9.9' }).includes('9.9.9'), 'write "totals of version N.N.N"');
});

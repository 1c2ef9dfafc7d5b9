/** Pages show what a run prints today. `npm start` is run as a user runs it, on real disks; the others as `npm run generate` does. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { playedFiles } from '../tools/generated-files.js';
import { COMMAND, guidesWithRuns, readmeWithTotals } from '../tools/shown-runs.js';
import { STORES } from '../tools/stores/manifest.js';
import { checkIdsDigest, readStage6E } from '../tools/stores/stage-6e.js';
import { staleAt } from '../support/stale.js';

const root = packageRoot();
const fresh = (t: ExecutionContext, files: ReadonlyMap<string, string>, remedy?: string): void => {
  const stale = [...files].flatMap(([name, text]) => staleAt(name, readFileSync(join(root, name), 'utf8'), text, remedy));
  if (stale.length > 0) t.fail(stale.join('\n'));
  else t.pass();
};

test.serial('the pages of the findings tell what the reference does', async (t) => fresh(t, await playedFiles(root)));

test.serial('the guides show what their runs print', async (t) => fresh(t, await guidesWithRuns()));

test.serial('the README has the totals of a whole run', async (t) => {
  fresh(t, await readmeWithTotals(COMMAND), 'npm run generate -- totals');
});

test('the recorded results of Stage 6E are for the checks of today', (t) => {
  t.is(readStage6E(join(root, STORES))?.check_ids, checkIdsDigest(),
    'the checks have changed: run "npm run stores -- stage-6e --record", and then "npm run generate"');
});

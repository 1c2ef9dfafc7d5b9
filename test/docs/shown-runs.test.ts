/** Pages show what a run prints today. `npm start` is run as a user runs it, on real disks; the others as `npm run generate` does. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { playedFiles } from '../tools/generated-files.js';
import { COMMAND, pagesWithRuns } from '../tools/shown-runs.js';
import { staleAt } from '../support/stale.js';

const root = packageRoot();
const fresh = (t: ExecutionContext, files: ReadonlyMap<string, string>): void => {
  const stale = [...files].flatMap(([name, text]) => staleAt(name, readFileSync(join(root, name), 'utf8'), text));
  if (stale.length > 0) t.fail(stale.join('\n'));
  else t.pass();
};

test.serial('the pages of the findings tell what the reference does', async (t) => fresh(t, await playedFiles(root)));

test.serial('pages show what their runs print', async (t) => fresh(t, await pagesWithRuns(COMMAND)));

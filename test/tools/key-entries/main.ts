/** `node dist/test/tools/key-entries/main.js COMMIT` records what that commit does with every kind of key entry. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { earlierReplica } from '../../support/earlier-version.js';
import { recordPath, resultsOf } from './results.js';

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error('expected the commit of a release, got no argument');
const home = mkdtempSync(join(tmpdir(), 'cutcheck-key-entries-'));
try {
  const results = await resultsOf(await earlierReplica(commit, join(home, 'release')));
  writeFileSync(recordPath(commit), `${JSON.stringify(results, null, 1)}\n`);
} finally {
  rmSync(home, { recursive: true });
}

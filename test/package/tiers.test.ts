/** No test file is left out of CI, or listed twice. */
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { COUNTED, TYPESCRIPT_KIT } from '../long.js';
import { SMALL } from '../small.js';
import { testFiles, tiersOf } from '../tools/test-run/tiers.js';

const names = [...testFiles(packageRoot()).keys()].sort();
const { short, presubmit, 'large-runs': largeRuns, rest, all } = tiersOf(names);

test('each test file has one home, and the lists name no other file', (t) => {
  t.deepEqual(all.files.toSorted(), names);
  t.deepEqual([...COUNTED, ...TYPESCRIPT_KIT, ...SMALL].filter((name) => !names.includes(name)), []);
});

test('the tiers nest, and the two parts repeat a file of presubmit only for the coverage', (t) => {
  t.deepEqual(short.files.filter((name) => !presubmit.files.includes(name)), []);
  const ownFiles = rest.files.filter((name) => !rest.covered.includes(name) || !presubmit.files.includes(name));
  t.deepEqual([...presubmit.files, ...largeRuns.files, ...ownFiles].sort(), names);
  t.deepEqual([...largeRuns.covered, ...rest.covered], all.covered);
  t.deepEqual([...largeRuns.secondNode, ...rest.secondNode], all.secondNode);
});

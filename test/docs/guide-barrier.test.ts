/** Users copy the barrier of the adapter guide, so it must be code that passes the suite. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { blocksOf } from '../support/page-blocks.js';

test("the guide's barrier is quoted from the Go store", (t) => {
  const source = readFileSync(join(packageRoot(), 'conformance/adapters/go-store/6e2_barrier.go'), 'utf8');
  const quoted = blocksOf('docs/adapter-guide.md')
    .filter(({ before }) => before.match(/^#+ .*/gm)?.at(-1) === '### Let the suite pause the barrier')
    .map(({ text }) => text);
  t.deepEqual(quoted.filter((text) => !source.includes(text)), []);
  t.regex(quoted.join(''), /4\. Wait[^]*errCutoverKeyStale[^]*5\. Switch/);
});

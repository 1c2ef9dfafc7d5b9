/** The adapter of the README passes, and fails as the README shows without the line that it names. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { transformSync } from 'esbuild';
import { runSuite, type NodeAdapter, type SafetyReport } from '../../conformance/index.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { blocksOf } from '../support/page-blocks.js';

const TEMPLATE = 'conformance/adapters/safety/templates/typescript/store.ts';
const shown = blocksOf('README.md').find(({ kind }) => kind === 'ts')?.text ?? '';

/** Runs an adapter in the place of the template's, whose `encode` and `decode` it uses. */
async function judged(source: string, pattern: string): Promise<SafetyReport> {
  const [helpers = ''] = readFileSync(join(packageRoot(), TEMPLATE), 'utf8').split('export const adapter');
  const { code } = transformSync(helpers + source, { loader: 'ts' });
  const { adapter } = await import(`data:text/javascript,${encodeURIComponent(code)}`) as { adapter: NodeAdapter };
  return runSuite({ adapter, run: [pattern] });
}

test('the adapter of the README passes the changes of leader', async (t) => {
  t.is((await judged(shown, 'safety/leader/*')).verdict, 'conformant');
});

test('without its barrier, it leaks the value that the README names', async (t) => {
  const report = await judged(shown.replace('await raft.barrier();', ''), 'safety/leader/unapplied');
  const [, violation = 'no violation is shown'] = /Violated "no plaintext": (.+)/
    .exec(blocksOf('README.md').map(({ text }) => text).join('')) ?? [];
  t.is(report.verdict, 'nonconformant');
  t.true(JSON.stringify(report).includes(violation), violation);
});

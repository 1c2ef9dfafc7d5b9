/** Each mistake that docs/safety-checks.md makes in the example store gives the line that the page shows. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { transformSync } from 'esbuild';
import { packageRoot } from '../../spec/common/package-root.js';
import { runSuite, type NodeAdapter } from '../../conformance/index.js';
import { failureLines } from '../../conformance/safety/report/report.js';

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');
const STORE = read('conformance/adapters/safety/templates/typescript/store.ts');

type Edit = readonly [before: string, after: string];

/** In the order of the page: a case, and the edits of the store. */
const MISTAKES: readonly (readonly [string, ...Edit[]])[] = [
  ['snapshot/across-the-cutover', ['state = decode(masterKey, data) as State;', '']],
  ['leader/change', ["raft.propose(encode(null, 'cutover'))", "Promise.reject(new Error('not implemented'))"]],
  ['cutover/no-faults', ['encode(keyInUse(), { key, value })', 'encode(null, { key, value })']],
  ['leader/change', ['/** An example', "import { gunzipSync, gzipSync } from 'node:zlib';\n/** An example"],
    ['Buffer.from(JSON.stringify(content))', 'gzipSync(JSON.stringify(content))'],
    ['JSON.parse(Buffer.from(', 'JSON.parse(gunzipSync('],
    ['JSON.parse(Buffer.concat(', 'JSON.parse(((parts) => gunzipSync(Buffer.concat(parts)))(']],
  ['cutover/no-faults', ['randomBytes(12)', 'Buffer.alloc(12)']],
  ['keys/bit-flip', ['-16)), cipher.final()]', '-16))]']],
];

async function linesOf(id: string, edits: readonly Edit[]): Promise<string[]> {
  const source = edits.reduce((text, [before, after]) => text.replace(before, after), STORE);
  const url = `data:text/javascript,${encodeURIComponent(transformSync(source, { loader: 'ts' }).code)}`;
  const { adapter } = await import(url) as { adapter: NodeAdapter };
  const report = await runSuite({ adapter, run: [`safety/${id}`], slow: 10 });
  return [...report.failures.flatMap(failureLines), ...report.not_tested].map((line) => line.trim());
}

test('the examples of the checks have their real output', async (t) => {
  const [checks = ''] = read('docs/safety-checks.md').split('\n## Crash states');
  const shown = [...checks.matchAll(/^```text\n(.*)\n```$/gm)].map(([, line = '']) => line);
  t.is(shown.length, MISTAKES.length);
  for (const [at, [id, ...edits]] of MISTAKES.entries()) {
    const lines = await linesOf(id, edits);
    t.true(lines.includes(shown[at] ?? ''), `expected "${shown[at]}" in\n${lines.join('\n')}`);
  }
});

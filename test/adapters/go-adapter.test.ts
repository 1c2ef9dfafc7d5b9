/**
 * The Go adapter: built by the Go tool, and judged through the command like every other adapter. It was written from the
 * spec and the protocol alone, so it shows that these suffice.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { cutcheck } from '../support/command.js';
import { withGo } from '../support/with-go.js';

const source = join(packageRoot(), 'conformance/adapters/go-codec');
const FORMATS = [
  'aead-envelope', 'fsm-entries', 'kek-wrap', 'proposal-envelope', 'raft-envelope', 'sidecar', 'snapshot-header',
  'storage-envelope', 'writer-registry',
];

const go = (t: ExecutionContext, ...args: string[]): void => {
  const { error, status, stdout, stderr } = spawnSync('go', args, { cwd: source, encoding: 'utf8' });
  t.is(status, 0, `go ${args.join(' ')}: ${error?.message ?? stdout + stderr}`);
};

withGo('the Go adapter builds, and conforms with every check of the class codec', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-go-'));
  try {
    const binary = join(directory, 'go-codec');
    go(t, 'build', '-o', binary, '.');
    const { code, stdout, stderr } = await cutcheck(['run', '--json', '--', binary], { cwd: directory });
    t.is(code, 0, stderr);
    const report = reportSchema.parse(JSON.parse(stdout));

    t.is(report.verdict, 'conformant', report.headline);
    t.deepEqual(report.failures, []);
    // All checks, of all formats, and not a part of them.
    t.is(report.partial, null);
    t.like(report.summary, { passed: report.summary.total, failed: 0, unsupported: 0, deselected: 0 });
    t.true(report.summary.total > 100, `${report.summary.total} checks`);
    t.is(report.vectors.passed, report.vectors.cases);
    t.deepEqual(report.clauses.missing, [], 'clauses whose vectors the Go adapter does not answer: add their format to conformance/adapters/go-codec');
    t.deepEqual(report.unjudged.filter((group) => group.class === 'codec').map(({ id }) => id), []);

    t.deepEqual(report.implementation, {
      name: 'go-codec', version: '1', language: 'Go', level: 'L0', profile: 'repaired',
      formats: Object.fromEntries(FORMATS.map((format) => [format, ['codec']])), choices: { 'base/sidecar-json': 'lenient' },
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

withGo('the Go adapter passes its own examples of the spec, and go vet', (t) => {
  go(t, 'vet', '.');
  go(t, 'test', '-count=1', '.');
});

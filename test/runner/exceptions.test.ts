/** An exception or an exit is a cause of its own, with the store's file and line. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { exceptionAtExit, exceptionOf } from '../../conformance/driver/process/stack-trace.js';
import { one, run, still } from '../support/small-scenarios.js';

const NODE = `TypeError: x is undefined
    at check (file:///my%20store/cutcheck/kit.ts:9:1)
    at guard (file:///my%20store/guards.ts:42:7)
    at Array.map (<anonymous>)
    at async /my store/start.ts:3:1
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)`;

const GO = `panic: boom

goroutine 7 [running]:
panic({0x5, 0x6})
\t/usr/local/go/src/runtime/panic.go:860 +0x13a
sync.(*WaitGroup).Add(...)
\t/usr/local/go/src/sync/waitgroup.go:64
main.guard()
\t/my store/guards.go:42 +0x1d
cutcheck.serve()
\t/my store/cutcheck/serve.go:150 +0x2`;

const PYTHON = `Traceback (most recent call last):
  File "/my store/cutcheck/serve.py", line 70, in outcome
  File "/my store/start.py", line 3, in start
    guard()
  File "/my store/guards.py", line 42, in guard
  File "/usr/lib/python3.13/json/__init__.py", line 346, in loads
KeyError: 1`;

test('a stack keeps the frames of the store, the innermost first', (t) => {
  t.deepEqual([NODE, GO, PYTHON.replaceAll('\n', '\r\n')].map((trace) => exceptionOf('', trace, '/my store').stack), [
    ['guards.ts:42', 'start.ts:3'], ['guards.go:42'], ['guards.py:42', 'start.py:3'],
  ]);
});

const stackOf = (trace: string, directory = '/') => exceptionOf('', trace, directory).stack;

test('with -trimpath, the store comes before its dependencies, also in a folder called cutcheck', (t) => {
  const frames = [
    ['db/cutcheck/kit.panicFault({0x1})', 'db/cutcheck/kit/serve.go'],
    ['encoding/binary.bigEndian.Uint64(...)', 'encoding/binary/binary.go'],
    ['go.etcd.io/bbolt.(*Tx).Commit(0x0)', 'go.etcd.io/bbolt@v1.4.0/tx.go'],
    ['db/runtime.Save()', 'db/runtime/save.go'],
    ['db/cutcheck.(*Node).Apply(0x1)', 'db/cutcheck/replica.go'],
    ['db/cutcheck/kit.(*server).one(0x1)', 'db/cutcheck/kit/replica.go'],
    ['created by time.goFunc', 'time/sleep.go'],
  ];
  t.deepEqual(stackOf(frames.map(([name, file]) => `${name}\n\t${file}:1 +0x1d`).join('\n')),
    ['db/runtime/save.go:1', 'db/cutcheck/replica.go:1', 'go.etcd.io/bbolt@v1.4.0/tx.go:1']);
  t.deepEqual(stackOf('main.flush()\n\tdb/cutcheck/log.go:7 +0x1d'), ['db/cutcheck/log.go:7']);
});

test('a linked cutcheck and a renamed kit are not the store, but a project called cutcheck is', (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-frames-'));
  t.teardown(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, 'cutcheck/kit'), { recursive: true });
  const files = ['kit/past.ts', 'replica.ts', 'kit/serve.ts'].map((file) => join(home, 'cutcheck', file));
  for (const file of files) writeFileSync(file, '');
  const [linked = '', ...others] = [join(packageRoot(), 'src/base/ids.ts'), ...files].map((file) => `  at ${file}:1:1`);
  t.deepEqual(stackOf([linked, ...others].join('\n'), home), ['cutcheck/replica.ts:1']);
  t.deepEqual(stackOf(linked, packageRoot()), ['src/base/ids.ts:1'], 'the reference keeps its frames');
});

test('an exit shows its own stack and no earlier one, or else the end of stderr as text', (t) => {
  t.deepEqual(exceptionAtExit('exited', `${NODE}\n${GO}`, undefined, '/my store'),
    { message: 'exited: panic: boom', stack: ['guards.go:42'], stderr: [] });
  t.deepEqual(exceptionAtExit('exited', 'opening\n\u001b[2Jno space\n', undefined, '/').stderr,
    ['opening', '\\x1b[2Jno space']);
});

test('an exit outside every check blames no clause, and is repeated by one scenario', async (t) => {
  const { report } = await run('reset-crash', [one, still], { run: ['invariants/i2-*'], slow: 30 });
  t.like(report.causes?.[0], { name: 'exit of the adapter', clause: 'protocol', rule: undefined });
  t.regex(report.causes?.[0]?.again ?? '', /^cutcheck run --run 'extra\/toy\/one\/\*' -- /);
});

/** overlay.go keeps the meaning of the code that it rewrites, names what it cannot rewrite, and breaks no build. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { GO_ENV, GO_STORE, withGo } from '../support/go-store.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-overlay-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

function project(source: string): string {
  const folder = mkdtempSync(join(home, 'with space-'));
  cpSync(join(packageRoot(), source), folder, { recursive: true });
  cpSync(join(GO_STORE, '../go-kit'), join(folder, 'cutcheck'), { recursive: true });
  return folder;
}

const shell = (cwd: string, command: string) =>
  spawnSync('sh', ['-ec', command], { cwd, env: GO_ENV, encoding: 'utf8' });

/** The text that the overlay, whose name is in the file `overlay`, has for a file. */
function rewrittenFile(cwd: string, name: string): string {
  const { Replace: files } = JSON.parse(readFileSync(readFileSync(join(cwd, 'overlay'), 'utf8').trim(), 'utf8')) as
    { Replace: Record<string, string> };
  return readFileSync(Object.entries(files).find(([path]) => path.endsWith(name))?.[1] ?? '', 'utf8');
}

withGo('each program of the corpus prints the same with and without the overlay, and has no data race', (t) => {
  const cwd = project('test/adapters/go-kit/corpus');
  t.like(shell(cwd, `go build -race -o plain . && go run cutcheck/overlay.go -race . > overlay
    go build -race -overlay "$(cat overlay)" -o rewritten .`), { status: 0, stderr: '' });

  const programs = shell(cwd, './plain').stdout.trim().split('\n');
  t.true(programs.length > 10);
  for (const program of programs) {
    const [plain, rewritten] = ['plain', 'rewritten']
      .map((build) => shell(cwd, `GORACE=atexit_sleep_ms=0 ./${build} ${program}`));
    t.like(plain, { status: 0, stderr: '' }, program);
    t.like(rewritten, { status: 0, stderr: '', stdout: plain?.stdout }, program);
  }

  // Every line that calls an Unlock method, or passes one on, has a point.
  const unlocks = rewrittenFile(cwd, 'locks.go').split('\n').filter((line) => /[^h]\.R?Unlock\b/.test(line));
  t.true(unlocks.length > 9);
  t.deepEqual(unlocks.filter((line) => !line.includes('"the return from ')), []);
});

withGo('a build with -cover works, and does not claim yield points that the cover tool has dropped', (t) => {
  const cwd = project('test/adapters/go-kit/leader');
  const hello = `echo '{"id": 1, "op": "hello", "args": {"dataRoot": "."}}' | GOCOVERDIR=. ./adapter`;
  const declaresPreempt = (flags: string): boolean => {
    const { status, stdout, stderr } =
      shell(cwd, `go build ${flags} -overlay "$(go run cutcheck/overlay.go .)" -o adapter . && ${hello}`);
    t.is(status, 0, stderr);
    return stdout.includes('"preempt"');
  };
  t.deepEqual(['', '-cover'].map(declaresPreempt), [true, false]);
});

withGo('it rewrites a test binary with tags and internal packages, and names the rest', (t) => {
  const cwd = project('test/adapters/go-kit/overlay');
  const { status, stdout, stderr } = shell(cwd, `go run cutcheck/overlay.go -tags tagged . > overlay
    go test -c -tags tagged -overlay "$(cat overlay)" -o adapter .
    echo '{"id": 1, "op": "hello", "args": {"dataRoot": "."}}' | ./adapter`);
  t.is(status, 0, stderr);
  t.regex(stdout, /"preempt".*"sum 21"/);
  t.deepEqual(stderr.trim().split('\n').toSorted(), [
    'cutcheck overlay: g.Store at internal/gate/gate.go:82 cannot be rewritten, so no goroutine is preempted there',
    'cutcheck overlay: old.go cannot be rewritten, so no goroutine is preempted in it',
  ]);

  const rewritten = rewrittenFile(cwd, 'gate.go');
  const operations = [
    'p.Add', 'count.Store', 'group.Done', 'close(values)', 'values <-', 'range values', 'cancel', 'select',
  ];
  t.deepEqual(operations.filter((operation) => !rewritten.includes(`"${operation} at internal/gate/gate.go:`)), []);
});

withGo('neither a broken test nor a failure of its own breaks a build', (t) => {
  const cwd = project('conformance/adapters/templates/go');
  writeFileSync(join(cwd, 'broken_test.go'), 'package main\n\nfunc broken() { missing.Lock(');
  t.like(shell(cwd, 'go build -overlay "$(go run cutcheck/overlay.go .)" -o adapter .'), { status: 0, stderr: '' });

  const { status, stderr } = shell(cwd, 'go build -overlay "$(go run cutcheck/overlay.go fmt)" -o adapter .');
  t.is(status, 0);
  t.regex(stderr, /no yield points: expected a package that imports the kit/);
});

withGo('a yield point in a vendored module has the same name as without vendoring', (t) => {
  const cwd = mkdtempSync(join(home, 'vendoring-'));
  cpSync(join(GO_STORE, '../go-kit'), join(cwd, 'cutcheck'), { recursive: true });
  mkdirSync(join(cwd, 'gate/locks'), { recursive: true });
  for (const [name, text] of Object.entries({
    'gate/go.mod': 'module example.com/gate\ngo 1.19\n',
    'gate/locks/close.go': 'package locks\nimport "sync"\nfunc Close(mu *sync.Mutex) { mu.Lock() }\n',
    'go.mod': 'module store\ngo 1.19\nrequire example.com/gate v0.0.0\nreplace example.com/gate => ./gate\n',
    'main.go': 'package main\nimport _ "example.com/gate/locks"\nimport _ "store/cutcheck"\nfunc main() {}\n',
  })) writeFileSync(join(cwd, name), text);
  for (const [prepare, mode] of [['true', 'mod'], ['go mod vendor', 'vendor']]) {
    t.like(shell(cwd, `${prepare}; go run cutcheck/overlay.go -mod=${mode} . > overlay`), { status: 0, stderr: '' });
    t.regex(rewrittenFile(cwd, 'close.go'), /"mu\.Lock at locks\/close\.go:3"/);
  }
});

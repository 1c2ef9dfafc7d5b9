/** What a failure quotes of the stderr of a process that has exited or hangs. */
import test from 'ava';
import { StderrLog } from '../../conformance/driver/process/stderr.js';

function quoted(ofRequest: string, { before = '', hangs = false } = {}) {
  const log = new StderrLog(null, 1);
  log.push(Buffer.from(before + ofRequest));
  return log.lastWords(Buffer.byteLength(ofRequest), hangs);
}

const GO_STACK = 'goroutine 7 [running]:\nmain.(*store).Apply(0xc0001, {0x1, 0x2})\n\t/src/store.go:12 +0x1d\n'
  + 'created by main.open in goroutine 1\n\t/src/store.go:3 +0x2\n\n';
const STUCK = 'the store does not return: goroutine 1 [sync.Mutex.Lock] in main.apply (store.go:9)';

for (const [name, stderr, expected] of [
  ['log.Fatal with the stack of an error',
    '2026/01/02 03:04:05 proto: wrong wireType\n\nexample.com/db/y.Wrap\n\texample.com/db@v2.0.0/y/error.go:71\n'
    + 'runtime.goexit\n\truntime/asm_amd64.s:1771\n', 'proto: wrong wireType'],
  ['a panic with many goroutines', `panic: no key\n\n${GO_STACK.repeat(300)}exit status 2\n`, 'panic: no key'],
  ['a panic through logrus',
    `time="2026-01-02T03:04:05Z" level=panic msg="no key"\npanic: (*logrus.Entry) 0xc000123\n\n${GO_STACK}`,
    'level=panic msg="no key" | panic: (*logrus.Entry)'],
  ['an exception of Node', 'file:///a.js:1\n  throw e;\n  ^\n\nError: no key\n    at f (a.js:1:1) {\n  code: 1\n}\n\n'
    + 'Node.js v24.1.0\n', 'Error: no key'],
  ['a panic of Rust', "thread 'main' panicked at src/a.rs:1:2:\nno key\nnote: run with `RUST_BACKTRACE=1` to see\n",
    "thread 'main' panicked at src/a.rs:1:2: | no key"],
  ['an error before a farewell', 'ERROR: no key\nclosing\nbye\n', 'ERROR: no key | bye'],
  ['a slow request before an exit', `${STUCK}\nno key\n`, 'no key'],
  ['a deadlock', `${STUCK}\nfatal error: all goroutines are asleep - deadlock!\n\n${GO_STACK}`, STUCK],
  ['an indented line alone', '  no key\n', 'no key'],
] as const) {
  test(`the cause is quoted: ${name}`, (t) => { t.is(quoted(stderr), expected); });
}

test('the timestamp of a log line is dropped, and a time in its message stays', (t) => {
  for (const [line, expected] of Object.entries({
    'badger 2026/01/02 03:04:05.123456 no key': 'badger no key',
    '2026-01-02T03:04:05.678+0100\tFATAL\tno key': 'FATAL no key',
    '[2026-01-02T03:04:05Z ERROR store] no key': '[ERROR store] no key',
    '\u001b[2m[03:04:05]\u001b[0m no key': 'no key',
    'F0102 03:04:05.678901   4321 store.go:7] no key': 'F store.go:7] no key',
    '{"level":"fatal","ts":1767323045.6,"msg":"no key"}': '{"level":"fatal","msg":"no key"}',
    '{"msg":"no key","time":"2026-01-02T03:04:05Z"}': '{"msg":"no key"}',
    'the key expired at 2026-01-02 03:04:05 UTC': 'the key expired at 2026-01-02 03:04:05 UTC',
  })) t.is(quoted(`${line}\n`), expected);
});

test('lines of earlier requests explain an exit only if there are no others, and never a hang', (t) => {
  t.is(quoted('the disk is gone\n', { before: 'ERROR: retrying\n' }), 'the disk is gone');
  t.is(quoted(GO_STACK, { before: 'panic: no key\n' }), 'panic: no key');
  t.is(quoted('', { before: 'ERROR: retrying\n', hangs: true }), undefined);
  t.is(quoted(`${STUCK}\nheartbeat\n`, { hangs: true }), STUCK);
  t.is(quoted(''), undefined);
});

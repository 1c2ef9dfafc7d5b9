/**
 * What the self-test stands on: the loop of an adapter, the reference as one, the puppet and the skeleton. The self-test itself runs in mutants.test.ts,
 * and the kill matrix has tests of its own.
 */
import { execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { serve, Unsupported, type AdapterHandlers } from '../../conformance/adapters/serve.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { MAX_LINE } from '../../conformance/protocol/messages.js';
import { allKinds, misbehaviours } from '../../conformance/selftest/puppet/misbehaviours.js';
import { judgeTrial, survivors, type Outcome } from '../../conformance/selftest/puppet/trials.js';

const built = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const HELLO = { protocol: { min: 1, max: 1 }, suite: '0', digest: 'd', profile: 'repaired', seed: '00', dataRoot: '/nowhere', kek: '00'.repeat(32), nodeIds: [] };

interface Ended { readonly code: number; readonly stdout: string; readonly stderr: string }

/** Runs a command to its end. */
const command = (file: string, args: readonly string[], input = ''): Promise<Ended> => new Promise((resolve) => {
  const child = execFile(file, args, { maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
    resolve({ code: error === null ? 0 : typeof error.code === 'number' ? error.code : -1, stdout, stderr });
  });
  child.stdin?.end(input);
});

// ── The loop ────────────────────────────────────────────────────────────────────────────────────────────────────

const handlers: AdapterHandlers = {
  hello: () => ({ implementation: { name: 'here' }, level: 'L0', profile: 'repaired', formats: {} }),
  vec: ({ group, input }) => {
    if (group === 'other') throw new Unsupported('vec other');
    if (group === 'broken') throw new TypeError('it broke');
    return { result: 'valid', observed: input };
  },
};

/** What the loop answers to these chunks of stdin. */
async function conversation(chunks: readonly (string | Uint8Array)[]): Promise<unknown[]> {
  const [input, output] = [new PassThrough(), new PassThrough()];
  let text = '';
  output.on('data', (chunk: Buffer) => { text += chunk.toString(); });
  const over = serve(handlers, { input, output });
  for (const chunk of chunks) input.write(chunk);
  input.end();
  await over;
  return text.split('\n').slice(0, -1).map((line): unknown => JSON.parse(line));
}
const asked = (id: number, op: string, args: object): string => `${JSON.stringify({ id, op, args })}\n`;
const vec = (id: number, group: string): string => asked(id, 'vec', { format: 'f', group, input: { a: 1 } });

test('the loop answers each request with one outcome under its id, and ends with bye', async (t) => {
  t.deepEqual(await conversation([
    asked(3, 'hello', HELLO), vec(4, 'good') + vec(5, 'other'), vec(9, 'broken'), asked(10, 'no-such-operation', {}), asked(11, 'vec', { format: 'f' }),
    asked(12, 'reset', {}), asked(13, 'bye', {}), vec(14, 'good'),
  ]), [
    { id: 3, ok: { protocol: 1, implementation: { name: 'here' }, level: 'L0', profile: 'repaired', formats: {} } },
    { id: 4, ok: { result: 'valid', observed: { a: 1 } } },
    { id: 5, unsupported: { what: 'vec other' } },
    { id: 9, fault: { message: 'it broke' } },
    { id: 10, unsupported: { what: 'no-such-operation' } },
    { id: 11, fault: { message: 'the arguments of vec are not those of the protocol: group: Invalid input: expected string, received undefined; input: Invalid input: expected record, received undefined' } },
    { id: 12, ok: {} },
    { id: 13, ok: {} },
  ]);
});

test('the loop agrees on the highest common protocol number, and on none when there is none', async (t) => {
  const of = (min: number, max: number): string => asked(0, 'hello', { ...HELLO, protocol: { min, max } });
  t.like((await conversation([of(1, 7)]))[0], { ok: { protocol: 1 } });
  t.deepEqual(await conversation([of(2, 7)]), [{ id: 0, unsupported: { what: 'protocol 2 to 7' } }]);
});

test('the loop takes lines in pieces and characters in halves, and ends at the end of stdin', async (t) => {
  const line = Buffer.from(asked(1, 'vec', { format: 'f', group: 'g', input: { a: 'ü' } }));
  const pieces = Array.from(line, (_, at) => line.subarray(at, at + 1));
  t.deepEqual(await conversation([...pieces, asked(2, 'reset', {}).trimEnd()]), [{ id: 1, ok: { result: 'valid', observed: { a: 'ü' } } }]);
});

test('the loop gives up on what can have no reply', async (t) => {
  await t.throwsAsync(conversation(['hello\n']), { instanceOf: SyntaxError });
  await t.throwsAsync(conversation([Uint8Array.of(0x22, 0xff, 0x22, 0x0a)]), { instanceOf: TypeError });
  await t.throwsAsync(conversation(['{"op":"vec","args":{}}\n']), { message: /not a request of the protocol: id/ });
  await t.throwsAsync(conversation([`${' '.repeat(MAX_LINE)}\n`]), { message: /more than 1048576 bytes/ });
});

// ── The reference as an adapter ─────────────────────────────────────────────────────────────────────────────────

const talk = async (args: readonly string[], ...lines: string[]): Promise<unknown[]> => {
  const { code, stdout, stderr } = await command(process.execPath, [built('conformance/adapters/reference/main.js'), ...args], lines.join(''));
  return code === 0 ? stdout.trim().split('\n').map((line): unknown => JSON.parse(line)) : [code, stderr];
};

test('the reference declares its formats, claims the profile that is asked for, and tells bad vectors from refused ones', async (t) => {
  const decode = (id: number, input: object): string => asked(id, 'vec', { format: 'proposal-envelope', group: 'decode', input });
  const [hello, valid, invalid, bad, none] = await talk(['--aead', 'noble'], asked(0, 'hello', { ...HELLO, profile: 'proposal' }),
    decode(1, { entry_data: '010000000000000001e7d5' }), decode(2, { entry_data: '' }), decode(3, { entry_data: 'e7D5' }),
    asked(4, 'vec', { format: 'proposal-envelope', group: 'toString', input: {} }));
  t.like(hello, { ok: { level: 'L2', profile: 'proposal', choices: { 'base/sidecar-json': 'strict', '6E-1/follower-call': 'forward' }, formats: { 'proposal-envelope': ['codec'] } } });
  t.deepEqual(valid, { id: 1, ok: { result: 'valid', observed: { proposal_id: '1', payload: 'e7d5' } } });
  t.deepEqual(invalid, { id: 2, ok: { result: 'invalid', reasons: ['too-short'] } });
  t.regex(JSON.stringify(bad), /"fault".*the input is not that of proposal-envelope\/decode: entry_data/);
  t.deepEqual(none, { id: 4, unsupported: { what: 'vec proposal-envelope/toString' } });
});

test('the reference keeps to a pinned profile, and does not start on what it does not know', async (t) => {
  t.like((await talk(['--profile', 'proposal'], asked(0, 'hello', HELLO)))[0], { ok: { profile: 'proposal' } });
  for (const [args, says] of [[['--aead', 'rot13'], /--aead is "node" or "noble"/], [['--profile', 'x'], /--profile is/], [['--composition', 'x'], /--composition is "proposal", "upstream", .* or "base-b", not "x"/], [['--no-such'], /no-such/]] as const) {
    const [code, stderr] = await talk(args);
    t.not(code, 0);
    t.regex(String(stderr), says);
  }
});

// ── The puppet ──────────────────────────────────────────────────────────────────────────────────────────────────

test('some misbehaviours are lawful', (t) => {
  t.deepEqual(allKinds.filter((kind) => misbehaviours[kind].due === 'conformant'), ['talks-on-stderr', 'splits-line', 'sends-event', 'node-cannot-forget']);
});

test('a trial that goes otherwise is a finding', (t) => {
  const HERE = 'puppet/here/proposal-decode';
  const good: Outcome = { verdict: 'nonconformant', problem: null, failures: [{ check: HERE, kind: 'fault' }, { check: HERE, kind: 'fault' }], ended: true, leftBehind: [] };
  const found = (kind: Parameters<typeof judgeTrial>[0], outcome: Partial<Outcome>): string => judgeTrial(kind, { ...good, ...outcome }).map(({ says: what }) => what).join('; ');
  t.is(found('fault', {}), '');
  t.regex(found('fault', { verdict: 'conformant', failures: [] }), /expected the verdict nonconformant, got conformant; expected 2 failed cases of the kind fault, got none/);
  t.regex(found('fault', { failures: [{ check: HERE, kind: 'exited' }, { check: HERE, kind: 'fault' }] }), /got exited, fault/);
  t.regex(found('fault', { failures: [...good.failures, { check: 'puppet/there/proposal-decode', kind: 'fault' }] }), /also fails .*, where the adapter behaves correctly/);
  t.regex(found('fault', { ended: false }), /did not end within/);
  t.is(found('fault', { leftBehind: [1, 2] }), '2 processes still running after the run');
  t.is(found('splits-line', { verdict: 'conformant', failures: [] }), '');
  t.regex(found('splits-line', {}), /is allowed, and the verdict is nonconformant/);
  t.is(found('stays-silent', { verdict: 'not-driven', problem: 'the adapter did not answer hello', failures: [] }), '');
  t.regex(found('stays-silent', { verdict: 'not-driven', problem: 'something is wrong', failures: [] }), /expected a message that matches/);
  t.regex(found('stays-silent', {}), /expected the verdict not-driven, got/);
  const onNode = (...cases: string[]): Partial<Outcome> => ({ failures: cases.map((id) => ({ check: 'c', case: id, kind: 'exited' })) });
  t.is(found('node-exits-86', onNode('trials/here', 'trials/here@puppet.applied#1')), '');
  t.regex(found('node-exits-86', onNode()), /expected a failed scenario of the kind exited, got none/);
  t.regex(found('node-exits-86', onNode('trials/here', 'trials/there')), /also fails c/);
});

test('a process that was left behind is seen, and ended', async (t) => {
  const sleeper = spawn(process.execPath, ['-e', 'setInterval(() => {}, 60000)'], { stdio: 'ignore' });
  const ended = new Promise((resolve) => { sleeper.once('exit', (_, signal) => resolve(signal)); });
  t.deepEqual(await survivors([sleeper.pid ?? 0]), [sleeper.pid]);
  t.is(await ended, 'SIGKILL');
  t.deepEqual(await survivors([sleeper.pid ?? 0]), []);
});

// ── The skeleton ────────────────────────────────────────────────────────────────────────────────────────────────

const skeleton = readFileSync(join(packageRoot(), 'conformance/adapters/skeleton/skeleton.ts'), 'utf8');

test('the skeleton is short and stands alone', (t) => {
  t.true(skeleton.split('\n').length < 100);
  t.deepEqual(skeleton.match(/^import .*$/gm), ["import { createInterface } from 'node:readline';", "import type { HelloAnswer, Reply, Request, VecAnswer } from 'cutcheck/protocol';"]);
});

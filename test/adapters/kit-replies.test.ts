/** What the loops of the TypeScript and Python kits send for outcomes, 64-bit fields and exceptions. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { replySchema } from '../../conformance/protocol/messages.js';
import { root, withTool } from './kits/tools.js';

const TEMPLATES = 'conformance/adapters/templates';

/** Sends the operation `work` and then `bye`. */
function ask(command: string, args: readonly string[], folder: string) {
  const input = ['work', 'bye'].map((op, id) => `${JSON.stringify({ id, op, args: {} })}\n`).join('');
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: join(root, folder), input, encoding: 'utf8' });
  const replies = stdout.split('\n').filter(Boolean).map((line) => replySchema.parse(JSON.parse(line)));
  return { status, stderr, reply: replies[0] };
}

function python(statement: string) {
  const program = `from cutcheck import *\ndef work(args, node):\n    ${statement}\nserve({"work": work})`;
  return ask('python3', ['-B', '-c', program], `${TEMPLATES}/python`);
}

function typescript(work: string, afterwards = '') {
  const program = `import * as kit from './serve.js'; await kit.serve({ work: () => ${work} }); ${afterwards}`;
  return ask(process.execPath, ['--input-type=module', '-e', program], `dist/${TEMPLATES}/typescript/cutcheck`);
}

test('an exception in TypeScript comes with a stack that is mapped to the source', (t) => {
  const source = readFileSync(join(root, TEMPLATES, 'typescript/cutcheck/serve.ts'), 'utf8').split('\n');
  const line = source.findIndex((text) => text.includes('await work()')) + 1;
  const { reply } = typescript('kit.refusing({}, null)');
  t.like(reply, { fault: { message: 'TypeError: work is not a function' } });
  t.regex(JSON.stringify(reply), new RegExp(`serve\\.ts:${line}:`));
});

test('a rejection after the last answer ends the process with its stack', (t) => {
  const { status, stderr } = typescript('({})', 'setTimeout(() => kit.refusing({}, null), 10);');
  t.is(status, 1);
  t.regex(stderr, /^Unhandled rejection.*TypeError.*\n.*serve\.ts:\d+/);
});

test('a refusal in TypeScript has the message of the store', (t) => {
  const { reply } = typescript("kit.refusing({ Error: 'log-gap' }, () => { throw new Error('no entry 4'); })");
  t.like(reply, { refused: { reasons: ['log-gap'], detail: 'no entry 4' } });
});

withTool('python', 'Python sends unknown outcomes, messages and tracebacks', (t) => {
  t.like(python('raise Unknown("in the log")').reply, { unknown: { detail: 'in the log' } });
  t.like(python('raise Refused("log-gap") from OSError("no entry 4")').reply, { refused: { detail: 'no entry 4' } });
  t.regex(JSON.stringify(python('None.field').reply), /"trace":.*line 3, in work/);
  const inThread = python('import threading; threading.Timer(0.05, lambda: None.field).start()');
  t.is(inThread.status, 1);
  t.regex(inThread.stderr, /line 3[^]*AttributeError/);
});

/** The names of the properties of a JSON Schema that hold 64-bit integers. */
function wideFields(schema: unknown, name = ''): string[] {
  if (typeof schema === 'string') return /\/(Positive)?U64$/.test(schema) ? [name] : [];
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([keyword, inner]: [string, object]) => keyword === 'properties'
    ? Object.entries(inner).flatMap(([field, type]) => wideFields(type, field))
    : wideFields(inner, name));
}

withTool('python', 'Python writes every 64-bit field of the protocol as a string', (t) => {
  const files = readdirSync(join(root, 'schemas'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /^(reply|hello\.ok|operations\/.*\.ok|formats\/.*)\..*json$/.test(file));
  const fields = files.flatMap((file) => wideFields(JSON.parse(readFileSync(join(root, 'schemas', file), 'utf8'))));
  t.true(fields.includes('leader_latest_applied_index'));
  const { reply } = python(`return {name: 7 for name in ${JSON.stringify(fields)}}`);
  t.deepEqual(reply, { id: 0, ok: Object.fromEntries(fields.map((field) => [field, '7'])) });
});

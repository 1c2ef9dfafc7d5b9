/** docs/safety-protocol.md and schemas/safety say what the suite and a kit really exchange. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test from 'ava';
import { z } from 'zod';
import { packageRoot, packageVersion } from '../../spec/common/package-root.js';
import { publishedSchemas } from '../../conformance/cli/json-schema.js';
import { safetyMessages } from '../../conformance/protocol/safety-messages.js';
import { safetyDeclaration } from '../../conformance/protocol/safety.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { Connection } from '../../conformance/safety/adapter/connection.js';
import { Player } from '../../conformance/safety/cases/play.js';
import { Directories } from '../../conformance/driver/directories.js';
import { safetyScenario } from '../../conformance/safety/suite/scenario.js';
import { served } from '../support/safety-command.js';

const page = readFileSync(join(packageRoot(), 'docs/safety-protocol.md'), 'utf8');

/** The first code block in this language after a heading. */
const blockOf = (heading: string, language: string): string =>
  page.split(`\n## ${heading}\n`)[1]!.split(`\`\`\`${language}\n`)[1]!.split('\n```')[0]!;

const ajv = new Ajv2020({ strict: true, allowUnionTypes: true });
const schemas = publishedSchemas();
const holds = (name: string, value: unknown): boolean =>
  ajv.compile(schemas.get(`${name}.schema.json`)!)(value) === true;

interface Exchange { request: { id: number; op: string; node?: string | undefined; args: object }; reply: object }

/** Plays the steps of the page's session on an adapter process. */
async function playSession(): Promise<{ exchanges: Exchange[]; dataRoot: string }> {
  const directories = Directories.below(null, null);
  const exchanges: Exchange[] = [];
  const onEvent = (event: RunEvent): void => {
    if (event.type === 'request') {
      const { op, node, args } = event;
      exchanges.push({ request: { id: exchanges.length, op, node, args }, reply: {} });
    }
    if (event.type === 'reply') exchanges.at(-1)!.reply = { ...event.reply, id: exchanges.length - 1 };
  };
  const target = served('safety-small-stores', 'sessionStore');
  const connection = new Connection({ target, dataRoot: directories.root, slow: 5, nextNumber: () => 1, onEvent });
  try {
    const scenario = safetyScenario.parse(JSON.parse(blockOf('A whole session', 'json')));
    const { violation } = await new Player(connection, directories).play(scenario, { stepsOnly: true });
    if (violation !== null) throw violation;
  } finally {
    await connection.close();
    directories.end();
  }
  return { exchanges, dataRoot: directories.root };
}

const session = playSession();

test('the session on the page is the one that the suite and the kit have', async (t) => {
  const { exchanges, dataRoot } = await session;
  const abridged = (_: string, value: unknown): unknown => {
    if (Array.isArray(value) && value.length === 0) return undefined;
    if (typeof value !== 'string') return value;
    if (value === packageVersion()) return '…';
    if (value.startsWith(dataRoot)) return value.replace(dataRoot, '/data').replace(/(?<=^\/data\/)[^/]+/, '1');
    return value.length > 20 ? `${value.slice(0, 8)}…` : value;
  };
  const played = exchanges.flatMap(({ request, reply }) =>
    [`→ ${JSON.stringify(request, abridged)}`, `← ${JSON.stringify(reply, abridged)}`]);
  const shown = blockOf('A whole session', 'text').replaceAll(/\n {4}/g, '').split('\n');
  t.deepEqual(shown.filter((line) => /^[→←]/.test(line)), played);
});

test('the schemas hold for a real session', async (t) => {
  for (const { request, reply } of (await session).exchanges) {
    const { op, args } = request;
    t.true(holds('safety/request', request), op);
    t.true(holds(`safety/${op}.args`, args), op);
    t.true(holds('safety/reply', reply), op);
    t.true(holds(`safety/${op}.ok`, (reply as { ok: unknown }).ok), op);
  }
});

test('the schemas refuse what the suite refuses, and name their profile', (t) => {
  t.false(holds('safety/request', { id: 1, op: 'apply', args: { to: '1' } }));
  t.false(holds('safety/request', { id: 1, op: 'apply', node: 'n1', args: { to: 1 } }));
  t.true(holds('safety/reply', { id: 1, halted: { reasons: ['no key'] } }));
  t.false(holds('safety/reply', { id: 1, ok: {}, halted: { reasons: ['no key'] } }));
  t.false(holds('safety/hello.ok', { protocol: 1, implementation: { name: 'x' }, safety: {} }));
  t.false(holds('safety/digest.ok', { digest: 'x'.repeat(4097) }));
  t.false(holds('safety/close.ok', { pending: [{ node: 'n1' }] }));
  t.like(schemas.get('safety/open.args.schema.json'),
    { $id: 'urn:cutcheck:schema:safety:open.args:1', title: 'Profile safety: arguments of open' });
});

/** The names of all fields of a schema, and the texts that they may have. */
function namesIn(schema: z.ZodType): string[] {
  const names: string[] = [];
  JSON.stringify(z.toJSONSchema(schema, { io: 'input' }), (key, value: unknown) => {
    if (key === 'properties') names.push(...Object.keys(value as object));
    if (key === 'enum' || key === 'const') names.push(...[value].flat().filter((one) => typeof one === 'string'));
    return value;
  });
  return names;
}

test('the page names every operation, every field and every step', (t) => {
  const messages = safetyMessages.flatMap(({ op, args, ok }) => [op, ...namesIn(args), ...namesIn(ok)]);
  const missing = (names: string[], text: string) =>
    [...new Set(names)].filter((name) => !text.includes(`\`${name}\``) && !text.includes(`"${name}"`));
  const [protocol = '', files = ''] = page.split('\n## Scenario files\n');
  t.deepEqual(missing(messages, protocol), []);
  t.deepEqual(missing(namesIn(safetyScenario), files), []);
  const rows = protocol.split('\n').filter((line) => line.startsWith('| ')).map((row) => row.split('|')[1]);
  t.deepEqual(missing(Object.keys(safetyDeclaration.shape), rows.join()), []);
});

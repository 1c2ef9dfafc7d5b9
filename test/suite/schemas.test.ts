/** The published schemas hold for what the package publishes. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { publishedSchemas } from '../../conformance/cli/json-schema.js';
import { loadScenarios } from '../../conformance/suite/scenarios/load.js';
import { derivedFiles } from '../tools/derived-files.js';

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');

test('the published schemas are JSON Schema 2020-12 and hold for the published vectors', async (t) => {
  const ajv = new Ajv2020({ strict: true, allowUnionTypes: true });
  const schemas = new Map([...derivedFiles()].filter(([name]) => name.endsWith('.schema.json')).map(([name, text]) => [name, JSON.parse(text) as object]));
  t.true(schemas.size > 10);
  for (const [name, schema] of schemas) t.notThrows(() => ajv.compile(schema), name);
  const reply = ajv.compile({ ...schemas.get('schemas/reply.schema.json'), $id: 'urn:cutcheck:again:reply' });
  t.deepEqual([{ id: 1, ok: {} }, { id: 1, ok: {}, refused: { reasons: ['x'] } }, { id: 1 }].map((one) => reply(one)), [true, false, false]);
  const vectors = ajv.compile({ ...schemas.get('schemas/vectors.schema.json'), $id: 'urn:cutcheck:again' });
  for (const file of readdirSync(join(packageRoot(), 'conformance/vectors/golden'))) {
    t.true(vectors(JSON.parse(read(`conformance/vectors/golden/${file}`))), `${file}: ${ajv.errorsText(vectors.errors)}`);
  }
});

test('the schema of scenarios holds for the published ones', (t) => {
  const valid = new Ajv2020({ strict: true, allowUnionTypes: true }).compile(publishedSchemas().get('scenario.schema.json') ?? {});
  for (const { file, bytes } of loadScenarios()) {
    const scenario = JSON.parse(Buffer.from(bytes).toString()) as object;
    t.true(valid(scenario), `${file}: ${JSON.stringify(valid.errors?.[0])}`);
    t.false(valid({ ...scenario, steps: [{ on: 'n1', op: 'frobnicate' }] }), file);
  }
});

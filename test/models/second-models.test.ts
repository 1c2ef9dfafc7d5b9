/**
 * The models under two independent checkers: the second one comes to what the configuration expects, and where TLC runs, both see the same
 * states and the same shortest way to what is wrong.
 *
 * Without symmetry, which the second one counts otherwise, and in small configurations.
 */
import { join } from 'node:path';
import test from 'ava';
import { configurationText } from '../../conformance/models/configuration.js';
import { configurations, type Planned } from '../../conformance/models/configurations.js';
import { INVARIANTS, models } from '../../conformance/models/models.js';
import { flatten } from '../../conformance/models/tlc/flatten.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { runSecond, type SecondResult } from '../../conformance/models/tlc/second.js';
import { withTlc, write } from '../support/with-tlc.js';

const NAMES = [
  'cutover/repaired', 'cutover/proposal', 'cutover/6e-2-unwrap', 'cutover/6e-2-wrap', 'cutover/base-a-without-gate-users',
  'cutover/repaired-without-cutover-entry-plain', 'dispatch/repaired-without-strict-greater', 'barrier/repaired-without-honest-outcomes',
];
const asked = NAMES.map((name) => {
  const found = configurations.find((one) => one.name === name);
  if (found === undefined) throw new Error(`there is no configuration ${name}`);
  // As many nodes as the model has by itself, two: the second one cannot exchange them, and would see each state of three six times.
  const { nodes: _, ...own } = found.bounds;
  // And the rotations that the module itself has: the second one ignores another value for a definition.
  const { calls } = { ...models[found.model].bounds, ...own };
  const bounds = { ...own, ...calls !== undefined && { rotations: calls } };
  const configuration = { ...found, bounds };
  return { configuration, text: configurationText(configuration).replace(/^SYMMETRY .*\n/m, '') };
});

const answers = new Map<string, SecondResult>();
const second = async ({ name, model }: Planned, config: string): Promise<SecondResult> => {
  const answer = answers.get(name) ?? await runSecond({ module: flatten(models[model].module), config });
  answers.set(name, answer);
  return answer;
};

test.serial('the second checker comes to what is expected of the models', async (t) => {
  for (const { configuration, text } of asked) {
    const { expects, name } = configuration;
    const { verdict, violated, problem } = await second(configuration, text);
    const breaks = typeof expects === 'object' ? INVARIANTS[expects.breaks as keyof typeof INVARIANTS] : null;
    t.deepEqual([problem, verdict, violated?.name ?? null], [null, breaks === null ? 'holds' : 'violated', breaks], name);
  }
});

withTlc('TLC sees the same in the models as the second checker', async (t, folder) => {
  for (const { configuration, text } of asked) {
    write(folder, { 'one.cfg': text });
    const { verdict, violated, distinct, trace, problem } = await runTlc({ module: models[configuration.model].module, config: join(folder, 'one.cfg'), small: true });
    t.is(problem, null);
    const { length, distinct: counted, ...answer } = await second(configuration, text);
    t.like(answer, { verdict, violated }, configuration.name);
    t.deepEqual([length, verdict === 'holds' ? counted : null], [trace?.states.length ?? null, verdict === 'holds' ? distinct : null], configuration.name);
  }
});

/**
 * The models, checked by TLC: every configuration comes to what is expected of it and stands on record.
 *
 * TLC runs on the whole designs each time, and on another configuration only when its input is no longer that of the record.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { checkAll, covers, judgeRow } from '../../conformance/models/check.js';
import { configurations } from '../../conformance/models/configurations.js';
import { ENVIRONMENT, FAIRNESS, withoutEnvironmentRule } from '../../conformance/models/environment.js';
import { stateGraph } from '../../conformance/models/graph.js';
import { INVARIANTS, LIVENESS } from '../../conformance/models/models.js';
import { inputHash, parseRecord } from '../../conformance/models/record.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withTlc } from '../support/with-tlc.js';

const quick = configurations.filter(({ extent }) => extent === 'quick');
const record = new Map(parseRecord(readFileSync(join(packageRoot(), 'tla/record.json'), 'utf8')).map((row) => [row.name, row]));

test('a row of the record is marked as outdated exactly if its input has changed since it ran', (t) => {
  for (const one of configurations) {
    const row = record.get(one.name);
    t.is(row?.outdated === true, row?.of !== inputHash(one), one.name);
  }
});

withTlc('the quick configurations come to what is expected and on record', async (t) => {
  t.true(quick.length <= 90);
  const asked = quick.filter((one) => covers(one) || record.get(one.name)?.of !== inputHash(one));
  // What is expected may have changed, though nothing did that TLC reads.
  for (const one of quick) {
    const row = record.get(one.name);
    if (!asked.includes(one) && row !== undefined) t.is(judgeRow(one, row, row), null, one.name);
  }
  const checked = await checkAll(asked, record);
  t.is(checked.length, asked.length);
  t.log(`TLC ran on ${asked.length} of ${quick.length}; the input of the others is that of the record`);
  t.deepEqual(checked.flatMap(({ configuration, problem }) => problem === null ? [] : [`${configuration.name}: ${problem}`]), []);
});

withTlc('without any rule of Raft in the environment, the property that the README names is violated', async (t) => {
  const page = readFileSync(join(packageRoot(), 'tla/README.md'), 'utf8');
  for (const one of ENVIRONMENT) {
    t.is(await withoutEnvironmentRule(one), one.breaks, one.rule);
    t.true(page.includes(`| ${one.rule} | \`${{ ...INVARIANTS, ...LIVENESS }[one.breaks]}\` |`), one.rule);
  }
});

withTlc('without any part of the fairness that the README names, the cluster may never cut over', async (t) => {
  const page = readFileSync(join(packageRoot(), 'tla/README.md'), 'utf8');
  for (const one of FAIRNESS) {
    t.is(await withoutEnvironmentRule(one), one.breaks, one.rule);
    t.true(page.includes(`\n- ${one.rule}.\n`), one.rule);
  }
});

withTlc('the state graph of a model is read whole', async (t) => {
  const graph = await stateGraph({ name: 'small', model: 'barrier', design: 'repaired', dropped: [], bounds: { terms: 1, calls: 1, proposals: 0, deaths: 0 } });
  t.is(graph.initial.length, 1);
  t.true(graph.states.size > 5 && graph.edges.length >= graph.states.size - 1);
});

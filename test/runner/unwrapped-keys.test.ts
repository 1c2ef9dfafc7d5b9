/** The search for unwrapped data keys (I23), on the reference with a planted leak. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { KEYS_CHECK } from '../../conformance/driver/events.js';
import { gapsOf } from '../../conformance/runner/report/gaps.js';
import { dataKey } from '../../conformance/suite/oracle/keys.js';
import { SEARCHED_FOR_KEYS } from '../../conformance/suite/scenarios/library.js';
import { runReference, suite } from '../support/reference-run.js';
import { filtered, type Fault } from '../support/reply-filter.js';

const KEY = dataKey('raft-1');

async function leaksIn(scenario: string, fault: Fault): Promise<string[]> {
  const { report } = await runReference([], {
    command: ['cutcheck', 'reference'], start: filtered(fault), run: [`${scenario}/*`], profile: 'proposal',
  });
  return report.failures.filter(({ check, required }) => check === KEYS_CHECK && required).map(({ got }) => got);
}

/** The file exists only from an apply to the next close. */
const writesFile = (content: string | Buffer): Fault => ({ op, node }, _, earlier) => {
  const open = earlier.find((request) => request.op === 'open' && request.node === node);
  const path = join(String(open?.args?.['directory']), 'cache');
  if (op === 'apply') writeFileSync(path, content);
  if (op === 'close') rmSync(path, { force: true });
};

for (const [form, content] of Object.entries({
  'raw bytes': KEY,
  'upper-case hex': KEY.toString('hex').toUpperCase(),
  'URL-safe base64': Buffer.concat([Buffer.of(8), KEY]).toString('base64url'),
  'a JSON array': JSON.stringify(KEY),
})) {
  test.serial(`a data key as ${form} is found before the cutover, and only its file is named`, async (t) => {
    t.deepEqual(await leaksIn('keys/complete-through', writesFile(content)), ['cache has an unwrapped data key']);
  });
}

test.serial('a file with a key that is no data key of the scenario passes', async (t) => {
  t.deepEqual(await leaksIn('keys/complete-through', writesFile(dataKey('another'))), []);
});

test.serial('a data key in a snapshot is found, although no file has it', async (t) => {
  const leaks = await leaksIn('snapshot/below-the-cutover', ({ op }, ok) => {
    if (op === 'snapshot.take') ok['data'] = String(ok['data']) + KEY.toString('hex');
  });
  t.deepEqual(leaks, ['the snapshot for a follower has an unwrapped data key']);
});

test.serial('without any file, the search for keys does not pass, and "Not tested" names it', async (t) => {
  const start = filtered(({ op }) => op === 'disk.list' ? { ok: { paths: [] } } : undefined);
  const { report, tallied } = await runReference([], { start, run: [KEYS_CHECK] });
  t.deepEqual([report.summary.passed, report.failures], [0, []]);
  t.true(gapsOf(tallied).some(({ what }) => what === 'unwrapped data keys on disk'));
});

test('each scenario that is to be searched for keys exists', (t) => {
  const searched = suite.invariantChecks.find(({ id }) => id === KEYS_CHECK)?.scenarios;
  t.deepEqual(searched?.toSorted(), SEARCHED_FOR_KEYS.toSorted());
});

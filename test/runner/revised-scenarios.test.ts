/** Lines on a corrected scenario in an older list of known failures. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { report } from '../../conformance/driver/report-schema.js';
import { cutcheck } from '../support/command.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-revised-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const list = join(home, 'known.txt');
const INVARIANT = 'invariants/i11-ok-means-writable';

/** The reference passes everything that the list names. */
async function exitCode(version: string, lines: readonly string[], ...more: string[]): Promise<number | null> {
  writeFileSync(list, [`# Recorded with cutcheck ${version}`, ...lines, ''].join('\n'));
  const selection = ['--run', 'holes/h12/*', '--run', 'holes/h14/*'];
  return (await cutcheck(['run', ...selection, '--baseline', list, ...more], { cwd: home })).code;
}

const OF_H12 = ['holes/h12/retry-finds-it answer', `${INVARIANT} answer`, `#case ${INVARIANT} holes/h12 answer`];

test.serial('lines on holes/h12 that pass fail the job only if the list knows the corrected scenario', async (t) => {
  t.is(await exitCode('0.11.0', OF_H12), 0);
  t.is(await exitCode('0.12.0', OF_H12), 3);
  t.is(await exitCode('0.11.0', [...OF_H12, `#case ${INVARIANT} holes/h14 answer`]), 3);
});

test.serial('a recording removes the lines on holes/h12 that pass', async (t) => {
  t.is(await exitCode('0.11.0', OF_H12, '--record'), 0);
  t.notRegex(readFileSync(list, 'utf8'), /holes\/h12/);
});

test.serial('the imitation of elastickv still has H12, and the published design does not', async (t) => {
  const exposed = async (composition: string): Promise<string[]> => {
    const run = ['run', '--composition', composition, '--profile', 'proposal', '--run', 'holes/h12/*', '--json'];
    return report.parse(JSON.parse((await cutcheck(run, { cwd: home })).stdout)).holesExposed;
  };
  t.deepEqual(await exposed('upstream'), ['H12']);
  t.deepEqual(await exposed('proposal'), []);
});

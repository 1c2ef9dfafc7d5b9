/**
 * The judge of histories agrees with porcupine, the checker that Go projects use, on histories that are too long to try every order.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Draws } from '../../conformance/shared/faults/draws.js';
import { judgeHistory, type ClientCall } from '../../conformance/shared/faults/history.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withGoModules } from '../support/with-go.js';

const source = join(packageRoot(), 'test/rehearse/porcupine');
const run = (command: string, args: readonly string[], input = ''): SpawnSyncReturns<string> =>
  spawnSync(command, args, { cwd: source, input, encoding: 'utf8', maxBuffer: 1 << 26 });
const withGo = withGoModules(source);

/** Calls around moments at which they took effect, one after the other. In every second history one read has a value from another time. */
function historyOf(draws: Draws): readonly ClientCall[] {
  let value: string | null = null;
  const calls = Array.from({ length: draws.between(10, 80) }, (_, at): ClientCall => {
    const [start, end] = [at * 1_000 - draws.below(4_000), at * 1_000 + 1 + draws.below(4_000)];
    if (draws.percent(50)) return { key: 'k', does: 'read', value, start, end };
    // The client does not know of some writes whether they were done, and some of these were not.
    const [known, done] = [draws.percent(85), draws.percent(50)];
    if (known || done) value = `v${at}`;
    return { key: 'k', does: 'write', value: `v${at}`, start, end: known ? end : null };
  });
  const [reads, writes] = (['read', 'write'] as const).map((does) => calls.filter((call) => call.does === does)) as [ClientCall[], ClientCall[]];
  if (reads.length === 0 || writes.length === 0 || draws.percent(50)) return calls;
  const [read, from] = [draws.pick(reads), draws.pick(writes)];
  return calls.map((call) => call === read ? { ...call, value: from.value } : call);
}

withGo('a history is judged as porcupine judges it', (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
  t.teardown(() => { rmSync(home, { recursive: true, force: true }); });
  const binary = join(home, 'porcupine');
  const built = run('go', ['build', '-o', binary, '.']);
  t.is(built.status, 0, built.stderr);

  const draws = new Draws(1, 'histories');
  const histories = Array.from({ length: 2_000 }, () => historyOf(draws));
  const { stdout, stderr } = run(binary, [], histories.map((calls) => `${JSON.stringify(calls)}\n`).join(''));
  const expected = stdout.trimEnd().split('\n');
  t.is(expected.length, histories.length, stderr);
  for (const [at, calls] of histories.entries()) t.is(String(judgeHistory(calls) === null), expected[at] ?? '', JSON.stringify(calls));
  for (const answer of ['true', 'false']) t.true(expected.filter((one) => one === answer).length > 200, `${answer}: too few`);
});

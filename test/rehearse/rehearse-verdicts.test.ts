/** The verdicts of `cutcheck rehearse` on a store of shell commands: sound, with faults, and with less than a cluster file can declare. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { start, TOY, type Ran } from '../support/toy-cluster.js';

const failed = ({ report }: Ran): readonly string[] => report.rounds.flatMap(({ checks }) => checks.flatMap(({ check, verdict }) => verdict === 'failed' ? [check] : []));

test('a sound store passes, one that loses writes or leaks plaintext after the cutover fails, and so does one whose node ends', async (t) => {
  const [sound, loses, leaks, ends] = await Promise.all([
    start('sound', TOY).ran,
    start('loses', { ...TOY, write: `test -e {home}/cut || { ${TOY.write}; }` }).ran,
    start('leaks', { ...TOY, write: TOY.write.replace('test -e {home}/cut', 'false') }).ran,
    // The request is answered when the node is at its end: however late it comes on a busy machine, the rehearsal goes on after it.
    start('ends', {
      ...TOY, start: 'echo ready {port} {dir}; until test -e {home}/cut; do sleep 0.1; done; echo poisoned; touch {home}/gone; exit 3', cutover: 'touch {home}/cut; until test -e {home}/gone; do sleep 0.1; done',
    }).ran,
  ]);
  t.is(sound.code, 0, sound.output);
  t.deepEqual([sound.report.verdict, sound.report.rounds[0]?.checks.map(({ verdict }) => verdict)], ['conformant', Array.from({ length: 16 }, () => 'passed')]);
  t.deepEqual([loses.code, failed(loses)], [1, ['history']], loses.output);
  t.deepEqual([leaks.code, failed(leaks)], [1, ['no-plaintext']], leaks.output);
  t.deepEqual([ends.code, failed(ends)], [1, ['nodes-run']], ends.output);
  t.regex(ends.output, /n1 exited unexpectedly: exit code 3: poisoned/);
});

test('a cutover that deletes old keys fails, and so does one that changes nothing, as far as anything shows it', async (t) => {
  const { log: _log, log_files: _files, ...blind } = TOY;
  const [deletes, plain, same, nobody] = await Promise.all([
    start('deletes', { ...TOY, cutover: 'touch {home}/cut; rm {home}/o[0-9]*' }).ran,
    // Each write is a line of the log, before the cutover and after it.
    start('plain', { ...blind, write: TOY.write.replace('test -e {home}/cut', 'false'), log: `awk '{ print "{\\"index\\":" NR ",\\"form\\":\\"plain\\"}" }' {dir}/log` }).ran,
    start('same', { ...blind, took_effect: 'echo still plain; false' }).ran,
    start('nobody', blind).ran,
  ]);
  t.deepEqual([deletes.code, failed(deletes)], [1, ['old-keys']], deletes.output);
  t.regex(deletes.output, /(\d+) of \1 keys from before the cutover have no value any more under n1 as the leader, o\d+ among them/);
  t.deepEqual([plain.code, failed(plain)], [1, ['encrypted-after']], plain.output);
  t.regex(plain.output, /n1 has a plaintext entry at \d+, and the cutover was confirmed when the logs ended at \d+/);
  t.deepEqual([same.code, failed(same)], [1, ['cutover-effect']], same.output);
  t.regex(same.output, /"took_effect" fails for n1 \(still plain\)/);
  t.is(nobody.code, 0, nobody.output);
  t.regex(nobody.output, /not tested: cutover-effect, no-plaintext, log/);
});

test('a cutover may be a restart of each node, and a node that a fault ends later starts with the new configuration too', async (t) => {
  const { cutover: _cutover, ...file } = TOY;
  const run = start('restarts', {
    ...file, write: TOY.write.replaceAll('{home}/cut', '{home}/n1/new'),
    start: `rm -f {dir}/new; ${TOY.start}`, restart: `touch {dir}/new; ${TOY.start}`, healthy: 'true', took_effect: 'test -e {dir}/new',
  }, 'all-restarted,cutover-twice');
  const { code, output, report } = await run.ran;
  t.is(code, 0, output);
  t.deepEqual(report.rounds[0]?.events.flatMap(({ what }) => /^(n1 is restarted|all nodes killed|over)/.exec(what)?.[0] ?? []), ['n1 is restarted', 'all nodes killed', 'over']);
  t.deepEqual(report.not_tested, ['cutover-twice: the cluster file has no "cutover"']);
  t.is(readFileSync(join(run.out, 'nodes/1-all-restarted/n1.log'), 'utf8').split('ready').length, 4);
});

test('a failure is run again, and without the cutover; the data of the first one is kept', async (t) => {
  const run = start('anyway', {
    // The keys from before the cutover keep their values: a wrong answer for one of them is asked for again, for 20 s.
    ...TOY, read: `case {key} in o*) ${TOY.read};; *) echo nobody wrote this {key}; echo busy >&2;; esac`, write: `test {key} = k6 && { echo disk 7 is full >&2; exit 1; }; ${TOY.write}`,
  }, 'none', ['--keep']);
  const { code, output, report: { rounds: [round] } } = await run.ran;
  t.is(code, 1, output);
  t.deepEqual([round?.repeats, round?.without_cutover], [true, { runs: 3, failed: 3 }]);
  t.regex(output, /Without the cutover 3 of 3 runs failed, so the failure also occurs without it/);
  t.regex(output, /\d+ times +a call failed: exit code 1: disk 7 is full/);
  t.true(existsSync(join(run.out, 'data-of-seed-1/n1/log')));
});

test('what the file does not declare is named as not tested, and a cluster that does not start is no verdict', async (t) => {
  const { lead: _lead, log_files: _files, ...less } = TOY;
  const { code, output } = await start('less', less).ran;
  t.is(code, 0, output);
  t.regex(output, /conformant: toy, 1 of 1 rehearsals passed, not tested: each-node-leads, no-plaintext, all-catch-up/);
  // Without a link to another node there is nothing to slow down.
  const alone = await start('alone', TOY, 'slow-links,key-rotated-around').ran;
  t.is(alone.code, 5, alone.output);
  t.regex(alone.output, /0 of 1 rehearsals passed, not tested: key-rotated-around, isolation/);
  const refuses = await start('refuses', { ...TOY, cutover: 'false' }, 'slow-links', ['--for', '1h']).ran;
  t.deepEqual([refuses.code, refuses.report.not_tested], [5, ['slow-links: even without this fault, no cutover was confirmed at this link latency']], refuses.output);
  const never = await start('never', { ...TOY, start: 'echo no disk {port} {dir}; exit 1' }).ran;
  t.deepEqual([never.code, never.report.verdict], [4, 'not-driven']);
  t.regex(never.output, /the cluster could not be run: n1 exited with 1: no disk/);
});

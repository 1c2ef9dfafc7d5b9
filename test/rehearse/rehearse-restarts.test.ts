/** Changes that restart the nodes: in rounds, with downtime, and with mistakes that keep a node or the clients out. */
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { Draws } from '../../conformance/shared/faults/draws.js';
import type { ClusterFile } from '../../conformance/rehearse/config/schema.js';
import { stepsFor } from '../../conformance/rehearse/faults/faults.js';
import { stagesOf, type How } from '../../conformance/rehearse/faults/plans.js';
import { tellingLine } from '../../conformance/rehearse/cluster/log-lines.js';
import { Printed } from '../../conformance/rehearse/cluster/printed.js';
import { stepsText } from '../../conformance/rehearse/faults/steps.js';
import { longestGap } from '../../conformance/rehearse/report/timeline.js';
import { waitFor } from '../../conformance/rehearse/cluster/waits.js';
import { start, TOY, type Ran } from '../support/toy-cluster.js';

const { cutover: _cutover, log: _log, log_files: _files, ...STORE } = TOY;
/** Runs with a sign of its configuration, which goes when an operator ends it. */
const configured = (name: string): string => `trap 'rm {dir}/config; exit' TERM; echo ${name} > {dir}/config; echo ready {port}; while true; do sleep 0.1; done`;
const NODES = { ...STORE, nodes: 2, healthy: 'true', lead: 'echo {id} > {home}/leads', start: configured('old'), took_effect: 'grep new {dir}/config' };
/** It works only where no other node has the old configuration. */
const ALONE = `cat {home}/n[0-9]/config | grep old && { echo started; echo 'tls: first record does not look like a TLS handshake'; echo bye; exit 1; }; ${configured('new')}`;

const what = ({ report }: Ran, name: string): string => report.rounds[0]?.checks.filter(({ check }) => check === name).map((one) => `${one.verdict}: ${one.what}`).join() ?? '';

test('each round gives all nodes its configuration, a fault comes in any of them, and a node starts again with what it had last', async (t) => {
  const run = await start('rounds', { ...NODES, restart: [configured('both'), configured('new')] }, 'all-restarted').ran;
  t.is(run.code, 0, run.output);
  const events = run.report.rounds[0]?.events.flatMap(({ what: one }) => /^(round|n\d is restarted|all nodes killed)/.test(one) ? [one.replace(/ (begins|is restarted).*/, '')] : []) ?? [];
  t.deepEqual(events.filter((one) => one !== 'all nodes killed'), ['round 1 of 2', 'n1', 'n2', 'round 2 of 2', 'n1', 'n2']);
  t.true(events.includes('all nodes killed'));
  t.true(Array.from({ length: 20 }, (_, seed) => stepsFor({ ...NODES, restart: ['a', 'b'] } as ClusterFile, 'all-restarted', seed)[1]?.round).includes(1));
  t.is(what(run, 'cutover-effect'), 'passed: the change took effect on all nodes');
});

test('a node that cannot work with the others is named, the faults are not tried, and the change is tried with downtime', async (t) => {
  const [alone, never] = await Promise.all([
    start('alone', { ...NODES, restart: ALONE }, 'none,all-restarted', []).ran,
    start('never', { ...NODES, restart: 'echo flag provided but not defined: -tls; echo usage of {port} {dir}; exit 2' }, 'none', []).ran,
  ]);
  t.is(alone.code, 1, alone.output);
  t.regex(what(alone, 'nodes-return'), /^failed: n1 did not come back from its restart in round 1: n1 exited with 1: tls: first record does not look like a TLS handshake. The change stopped there: n2 runs the original configuration$/);
  t.is(alone.report.rounds[0]?.advice, 'With all nodes stopped and then started, no check failed. In the rolling restart, n1 failed in round 1 (n2 runs the original configuration). Stop all nodes, or look for a mode that accepts both configurations.');
  t.deepEqual(alone.report.rounds[0]?.quotes, ['n1: tls: first record does not look like a TLS handshake']);
  t.true(alone.report.not_tested.includes('all-restarted: the change fails without a fault'));
  t.regex(what(never, 'nodes-return'), /flag provided but not defined: -tls/);
  t.regex(never.report.rounds[0]?.advice ?? '', /^The change fails with downtime too/);
});

test('the way back ends where it began, and an operator may forget a node or a round', async (t) => {
  const { code, output, report } = await start('back', { ...NODES, restart: [configured('both'), configured('new')] }, 'back-after-first,back-after-last,round-too-early,round-skipped,node-left-out', ['--no-repeat', '--jobs', '3']).ran;
  t.is(code, 0, output);
  t.deepEqual(report.rounds.map(({ fault, checks }) => [fault, checks.find(({ check }) => check === 'cutover-effect')?.what]), [
    ['back-after-first', 'all nodes are back on the old configuration'], ['back-after-last', 'all nodes are back on the old configuration'],
    ...['round-too-early', 'round-skipped'].map((fault) => [fault, 'the change took effect on all nodes']), ['node-left-out', 'the change took effect on all nodes except n1, which the restarts left out'],
  ]);
  t.deepEqual(report.rounds.map(({ events }) => events.find(({ what: one }) => one.startsWith('the restarts are over'))?.what.replace(/^.*?: /, '')), [
    'n1 and n2 run the original configuration', 'n1 and n2 run the original configuration', 'n1 and n2 run round 2', 'n1 and n2 run round 2',
    'n1 runs the original configuration, n2 runs round 2',
  ]);
  t.regex(stepsText([{ at: 0, does: 'cutover', to: '', lasts: 0, how: 'node-left-out' }], { nodes: 2, restart: ['a', 'b'] }, 1).join(), /\(round 1: n2; round 2: n2; n1 is left out\)$/);
  const once = await start('once', { ...NODES, restart: configured('new') }, 'round-skipped').ran;
  t.deepEqual([once.code, once.report.not_tested], [5, ['round-skipped: the cluster file has only one round in "restart"']]);
});

test('each way through the rounds gives the nodes what its name says', (t) => {
  const said = (how: How): string => stagesOf(how, 3, ['n1', 'n2', 'n3'], new Draws(1)).map(({ round, nodes, hurried }) => `${round}:${nodes.map((id) => id.slice(1)).join('')}${hurried === true ? '!' : ''}`).join(' ');
  t.is(said('back-after-first'), '1:1 0:1');
  t.is(said('back-after-last'), '1:123 2:123 3:123 2:123 1:123 0:123');
  t.regex(said('round-too-early'), /^(1:12! 2:123 3:123|1:123 2:12! 3:123)$/);
  t.regex(said('round-skipped'), /^([12]):123 3:123$/);
  t.regex(said('node-left-out'), /^1:(12|13|23) 2:\1 3:\1$/);
});

test('with downtime all nodes stop before the first one starts, and only a limit in the file counts', async (t) => {
  const file = { ...NODES, restart: ALONE, downtime: true };
  // No client can write while a node is away, and the new one takes its time.
  const slow = { ...file, write: `test $(cat {home}/n[0-9]/config | wc -l) = 2 && { ${TOY.write}; }`, restart: `sleep 3; ${configured('new')}` };
  const [works, limited] = await Promise.all([start('down', file).ran, start('limited', { ...slow, longest_gap: 2 }).ran]);
  t.is(works.code, 0, works.output);
  t.regex(works.output, /n1, n2 are restarted with the new configuration/);
  t.regex(what(limited, 'longest-gap'), /^(failed|undecided): no write was acknowledged for [3-9]/);
});

test('clients that are locked out after the change are a failure, with the answer that they got', async (t) => {
  const closed = (command: string): string => `grep -q new {home}/n1/config && { echo status 401; exit 1; }; ${command}`;
  const run = await start('locked', { ...NODES, restart: configured('new'), write: closed(TOY.write), read: closed(TOY.read) }).ran;
  t.is(run.code, 1, run.output);
  t.regex(what(run, 'clients-served'), /^failed: after the change all client calls failed for 3\d\.\d s; the last answer: exit code 1: status 401$/);
});

test('a node that refuses what the others answer is found, though clients never see it', async (t) => {
  const program = `exec ${process.execPath} ${fileURLToPath(new URL('../support/refusing-store.js', import.meta.url))}`;
  const store = (faulty: string): object => ({
    name: 'refusing', before: 'touch {home}/log', start: `${program} node {port} {home}/log ${faulty} # {dir}`, ready_text: 'ready', client: `${program} client {addresses}`, client_for: ['write', 'read'],
    cutover: 'echo login >> {home}/log',
  });
  const [sound, faulty] = await Promise.all([start('applies', store('')).ran, start('refuses', store('faulty')).ran]);
  t.is(sound.code, 0, sound.output);
  t.regex(what(sound, 'each-node-answers'), /^passed: queried directly, each node has all values, including n\d, which had missed some writes$/);
  t.is(faulty.code, 1, faulty.output);
  t.regex(what(faulty, 'each-node-answers'), /^failed: n\d, queried directly, refuses \d+ of \d+ keys, and says: permission denied$/);
  t.regex(what(faulty, 'history'), /^passed/);
});

test('a store that takes no writes ends the command, also where nobody tells who leads', async (t) => {
  const { leader: _leader, lead: _lead, ...file } = TOY;
  const { code, output, report } = await start('refuses-writes', { ...file, write: 'echo disk is full; exit 1' }).ran;
  t.is(code, 4, output);
  t.regex(report.problem ?? '', /^only 0 of 20 writes were acknowledged before the cutover; most calls failed with: exit code 1: disk is full$/);
});

test('an error that a node repeats for half a minute is a reason, unless nodes print it when all is well', (t) => {
  let now = 0;
  const printed = new Printed(() => now);
  const minute = (line: string): void => { for (let nth = 0; nth < 7; nth += 1, now += 5_000) printed.add('n2', `${now} ${line}\nall is quiet\n`); };
  minute('WARN cannot reach n3');
  t.is(printed.repeated('n2', 0), '0 WARN cannot reach n3');
  printed.allIsWell();
  minute('WARN cannot reach n3');
  t.is(printed.repeated('n2', 0), null);
  minute('Received fatal alert: certificate_unknown');
  t.regex(printed.repeated('n2', 0) ?? '', /certificate_unknown/);
  // A fault was the reason until a moment ago, or another node says it.
  t.deepEqual([printed.repeated('n2', now - 20_000), printed.repeated('n1', 0)], [null, null]);
  t.deepEqual(printed.unusual(), ['n2: 70000 Received fatal alert: certificate_unknown (7 times)']);
});

test('a node that has had its time is broken, and one that the machine held up is not', async (t) => {
  const wait = { what: 'n1 to be ready', ask: () => Promise.resolve('refused'), tell: () => {} };
  t.like(await waitFor({ ...wait, ms: 60_000, overdue: (waited) => waited > 50 }), { broken: true });
  t.like(await waitFor({ ...wait, ms: 50, overdue: () => false }), { broken: false });
});

test('of an output that line is shown which names a cause', (t) => {
  t.is(tellingLine('start\nflag provided but not defined: -node-ca\nUse a transaction when processing a queued write\n'), 'flag provided but not defined: -node-ca');
  t.is(tellingLine("file.mjs:3\n  throw new Error('x');\n  ^\nError: not all nodes have caught up\n    at healthy (file.mjs:3)\n\nNode.js v20.20.2\n"), 'Error: not all nodes have caught up');
  t.is(tellingLine(''), 'it has printed nothing');
});

test('the time without a write ends with the outage, and seconds in which a fault lasts do not count', (t) => {
  const writes = [0, 1_000, 21_000].map((end) => ({ key: 'k', does: 'write' as const, value: 'v', start: end, end }));
  const fault = (from: number, until: number): { what: string; from: number; until: number } => ({ what: '', from, until });
  t.like(longestGap(writes, 0, 22_000), { from: 1_000, until: 21_000, ms: 20_000 });
  t.is(longestGap(writes, 0, 22_000, [fault(0, 5_000), fault(3_000, 6_000), fault(20_000, 30_000)])?.ms, 14_000);
});

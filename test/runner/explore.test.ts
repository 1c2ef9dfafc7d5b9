/** `cutcheck explore`: histories follow from their seeds, and what is found in one becomes a scenario that every user can run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { clauses } from '../../spec/clauses.js';
import { serve } from '../../conformance/adapters/serve.js';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { Able } from '../../conformance/runner/explore/able.js';
import { explore, glance, type Explored } from '../../conformance/runner/explore/explore.js';
import { FREEDOMS, isFree, partsBehind } from '../../conformance/runner/explore/freedoms.js';
import { Player } from '../../conformance/runner/explore/player.js';
import { isSound } from '../../conformance/runner/explore/written.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { HelloReply } from '../../conformance/protocol/messages.js';
import type { StartAdapter } from '../../conformance/driver/process/process.js';
import { invariantChecks, scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { readScenario } from '../../conformance/suite/scenarios/load.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { manyCommands } from '../support/many-commands.js';
import { designOf } from '../../src/node/design.js';

const start = startsInProcess(servedInProcess);
const aead = await aeadProvider('node');

/** The failures of an adapter in a scenario file. */
async function failing(command: readonly string[], text: string, name: string): Promise<readonly string[]> {
  const loaded = readScenario({ name: `${name}.json`, bytes: Buffer.from(text) }, '', 'explored/');
  const { scenario } = loaded;
  const { verdicts, problem } = await verdictsOf(command, { checks: [], scenarios: [loaded], scenarioChecks: scenarioChecks(scenario), invariantChecks: invariantChecks([scenario]).filter(({ crashes }) => !crashes) }, { start, slow: 20 });
  return [...problem === null ? [] : [problem], ...verdicts.flatMap(({ check, failure }) => failure === undefined ? [] : [check])];
}

test('the same seed and declaration give the same history, and others another', async (t) => {
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 20 });
  const hello = await player.hello();
  const drawn = async (seed: number, declared: Partial<HelloReply> = {}): Promise<string> => JSON.stringify((await player.draw(seed, new Able({ ...hello, ...declared }))).history);
  const first = await drawn(1);
  t.is(await drawn(1), first);
  t.not(await drawn(2), first);
  const less = await drawn(1, { caps: hello.caps.filter((cap) => !cap.startsWith('admin') && cap !== 'snapshot') });
  t.notRegex(less, /"op":"(admin|snapshot\.|members|sidecar\.resync)/);
  t.regex(less, /"op":"propose"/);
  t.notRegex(await drawn(1, { level: 'L1' }), /"op":"(role|propose|admit|replicate)"/);
  await player.end();
});

test('a difference in the answer to a step with "if" is saved as a scenario that loads', async (t) => {
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 20 });
  const due = await player.draw(1, new Able(await player.hello()));
  await player.end();
  const { step, node, op } = due.played.moments.find((moment) => moment.op === 'admit' && 'ok' in moment.outcome)!;
  t.true('if' in due.history.steps[step - 1]!);
  const place = { step, on: node as 'n1', op, of: 'answer', kind: 'ok', pending: false } as const;
  const difference = { ...place, path: ['term'], expected: '1', got: '2' };
  t.true(isSound(due, { kind: 'admit answer term', breaks: null, difference }));
});

// A process runs one edited mutant at a time.
test.serial('a fault becomes a short scenario that the reference passes and the store fails', async (t) => {
  const command = mutantCommand('uncommitted-key-stays');
  const { kinds, reached } = await explore({ command, start, profile: 'repaired', slow: 20, from: 2, histories: 1 }) as Explored;
  t.true(reached.rotations > 0);
  t.is(kinds.length, 1);
  for (const { name, scenario, steps, as } of kinds) {
    t.true(steps < 25, `${steps} steps`);
    t.is(as, null);
    t.deepEqual(await failing(baseCommand('repaired'), scenario, name), []);
    t.not((await failing(command, scenario, name)).length, 0);
  }
});

test.serial('a history with rejected entries finds a store that accepts them on replay', async (t) => {
  const findingsOf = async (command: readonly string[]) =>
    (await glance({ command, start, profile: 'repaired', slow: 20, from: 20, histories: 1 }))?.found ?? [];
  t.deepEqual(await findingsOf(baseCommand('repaired')), []);
  const found = await findingsOf(mutantCommand('replay-accepts-rejected'));
  t.deepEqual(found.map(({ first }) => first.finding.kind), ['breaks I2']);
  // An invariant that the reference breaks too would never be reported.
  t.is(found[0]?.first.due.broken.size, 0);
});

test('what the spec leaves open stands beside its clause, and the comparison knows it', (t) => {
  const known = FREEDOMS.map(({ clause }) => clause);
  for (const clause of known) t.true(clauses[clause].free.length + clauses[clause].choices.length > 0, `${clause} leaves nothing open`);
  // What is no vector shows in histories.
  const open = Object.values(clauses).filter(({ level, free }) => level !== 'L0' && free.length > 0).map(({ id }) => id as string);
  // No history has their situation, or the comparison does not see the difference.
  const unseen = [
    '6E-1/sidecar-reports', '6E-2/intake', '6E-2/writer-registered', '6E-3/sidecar-behind-log', 'base/applied-index',
    'base/sidecar-file-state', 'base/start', 'repair/foreign-keys',
    'repair/install-equals-apply', 'repair/keys-first', 'repair/log-decides', 'repair/log-identity',
  ];
  t.deepEqual(open.filter((id) => !known.some((one) => one === id)).sort(), unseen);
});

const ANSWER = { step: 1, on: 'n1', of: 'answer', kind: 'ok', pending: false } as const;

test('a member may report its current epoch in place of the next, and no lower one', (t) => {
  const report = { ...ANSWER, op: 'admin', rpc: 'GetCapability', path: ['response', 'local_epoch'], expected: 3 };
  t.deepEqual([undefined, 1, 2, 4].filter((got) => isFree({ ...report, epoch: 2, got })), [2]);
});

test('a leader may append a repeated bootstrap only if replicas accept it', (t) => {
  const admit = { ...ANSWER, op: 'admit', path: [], expected: { refused: { reasons: ['apply-refused'] } } };
  t.true(partsBehind({ ...admit, got: { ok: {} }, bootstrap: 'acceptable' }));
  t.false(partsBehind({ ...admit, got: { ok: {} }, bootstrap: 'rejected' }));
});

test('a history in which the published design breaks an invariant is saved as a scenario that loads', async (t) => {
  const player = new Player({ command: baseCommand('proposal'), start, profile: 'proposal', seed: '5e1f02', slow: 20 });
  const due = await player.draw(5, new Able({ ...await player.hello(), caps: [] }));
  await player.end();
  t.true(due.broken.size > 0);
  t.true(isSound(due, { kind: 'none', breaks: null, difference: null }));
});

test('a step with "if" counts a call of the service from its beginning', async (t) => {
  const text = JSON.stringify({
    $schema: 'urn:cutcheck:schema:scenario:1', id: 'explored/served', title: 'A call is asked for again', level: 'L2', since: '0.1.0', keys: {},
    steps: [
      { on: 'n1', op: 'open' }, { on: 'n1', op: 'admin', rpc: 'GetCapability', call: 'cap' },
      { on: 'n1', op: 'admin.poll', call: 'cap', if: 'cap', checks: [{ check: 'answered', clause: '6E-1/admin-codes', says: 'It has its answer.', any_of: [{ ok: { next: { code: 'OK' } } }, { refused: { exactly: ['not-leader'] } }] }] },
    ],
  });
  t.deepEqual(await failing(baseCommand('repaired'), text, 'served'), []);
});

test('the command says what is wrong with its arguments, and ends with 5 where there is no replica', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-explore-'));
  t.teardown(() => rmSync(home, { recursive: true }));
  const skeleton = join(packageRoot(), 'dist/conformance/adapters/skeleton/skeleton.js');
  const [seed, histories, behind, none, gone] = await manyCommands([
    ['explore', '--seed', 'x'], ['explore', '--histories', '0'], ['explore', './my-node'], ['explore', '--', process.execPath, skeleton], ['explore', '--', join(home, 'no-such-node')],
  ], home);
  t.like(seed, { code: 2, stderr: 'cutcheck: --seed: expected a whole number from 0 to 1000000000, got "x"\n' });
  t.is(histories?.code, 2);
  t.regex(behind?.stderr ?? '', /put the command of an adapter after "--"/);
  t.is(none?.code, 5, none?.stderr);
  t.is(gone?.code, 4, gone?.stderr);
});

test('a replica without a leader side is explored too', async (t) => {
  const served: StartAdapter = startsServed({ serveCommand: (_args, streams) => {
    const adapter = referenceAdapter(aead, designOf(), { virtual: true });
    return serve({ ...adapter, hello: async (args) => ({ ...await adapter.hello(args), level: 'L1' }) }, streams);
  } });
  const { kinds, reached } = await explore({ command: ['-', '-'], start: served, profile: 'repaired', slow: 20, from: 1, histories: 3 }) as Explored;
  t.deepEqual(kinds, []);
  t.true(reached.cutovers > 0 && reached.rotations > 0 && reached.leaders === 0);
});

/** `cutcheck explore`: histories follow from their seeds, and what is found in one becomes a scenario that every user can run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { clauses } from '../../spec/clauses.js';
import { serve } from '../../conformance/adapters/serve.js';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { ALLOWANCES, endsComparison, isPermitted } from '../../conformance/runner/explore/allowances.js';
import { Capabilities } from '../../conformance/runner/explore/capabilities.js';
import { explore, type Exploration } from '../../conformance/runner/explore/explore.js';
import { Player } from '../../conformance/runner/explore/player.js';
import { passesLint, scenarioFileOf } from '../../conformance/runner/explore/to-scenario.js';
import { judgeHistory } from '../../conformance/runner/explore/verdict.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { HelloReply } from '../../conformance/protocol/messages.js';
import type { StartAdapter } from '../../conformance/driver/process/process.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { replying } from '../support/alternatives/admin-wrappers.js';
import { entries, RESYNC_OF_A_STRANGER } from '../support/alternatives/histories.js';
import { adapterWith } from '../support/alternatives/variant.js';
import { DEFAULT_SEEDS, failedChecks, firstFailure } from '../support/explore.js';
import { manyCommands } from '../support/many-commands.js';
import { designOf } from '../../src/node/design.js';

const start = startsInProcess(servedInProcess);
const aead = await aeadProvider('node');

const storeOf = (command: readonly string[]) => ({ command, start, profile: 'repaired' } as const);

test('the same seed and declaration give the same history, and others another', async (t) => {
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 20 });
  const hello = await player.hello();
  const drawn = async (seed: number, declared: Partial<HelloReply> = {}): Promise<string> =>
    JSON.stringify((await player.generate(seed, new Capabilities({ ...hello, ...declared }))).history);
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
  const due = await player.generate(1, new Capabilities(await player.hello()));
  await player.end();
  const { step, node, op } = due.played.moments.find((moment) => moment.op === 'admit' && 'ok' in moment.outcome)!;
  t.true('if' in due.history.steps[step - 1]!);
  const place = { step, on: node as 'n1', op, of: 'answer', kind: 'ok', pending: false } as const;
  const difference = { ...place, path: ['term'], expected: '1', got: '2' };
  t.true(passesLint({ ...judgeHistory(due, due), failure: { kind: 'admit answer term', step, difference } }));
});

const NOT_EMPTY = [
  ['ResyncSidecar', 'was_already_active', true], ['ResyncSidecar', 'local_epoch', 3],
  ['ResyncSidecar', 'raft_envelope_cutover_index', '7'], ['ResyncSidecar', 'writer_registry_for_caller', { 8: 3 }],
  ['GetCapability', 'wrapped_deks_by_id', { 8: '00' }],
] as const;

test('a field that the reference leaves empty is saved as a check that only the store fails', async (t) => {
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 20 });
  t.teardown(() => player.end());
  for (const [rpc, field, got] of NOT_EMPTY) {
    const steps = [...RESYNC_OF_A_STRANGER];
    if (rpc === 'GetCapability') steps.push({ on: 'n1', op: 'admin', rpc, call: 'ask' });
    const due = await player.play({ level: 'L2', entries, steps });
    const step = steps.length;
    const difference = { ...ANSWER, step, op: 'admin', path: ['response', field], expected: undefined, got };
    const failed = { ...judgeHistory(due, due), failure: { kind: field, step, difference } };
    const saved = { name: 'empty', scenario: scenarioFileOf('empty', field, failed) };
    t.deepEqual(await failedChecks(storeOf(baseCommand('repaired')), saved), [], field);

    const wrap = replying((next, kind) =>
      kind === rpc && next.is === 'answer' ? { ...next, response: { ...next.response, [field]: got } } : next);
    const store = { ...storeOf(['-', '-']), start: await adapterWith([{ wrap }], 'repaired') };
    t.true((await failedChecks(store, saved)).some((id) => id.endsWith('as-the-reference')), field);
  }
});

// A process runs one edited mutant at a time.
test.serial('a fault becomes a short scenario that the reference passes and the store fails', async (t) => {
  const store = storeOf(mutantCommand('uncommitted-key-stays'));
  const { seed = 0 } = await firstFailure(store, DEFAULT_SEEDS) ?? {};
  const { counterexamples } = await explore({ ...store, slow: 20, from: seed, histories: 1 }) as Exploration;
  t.is(counterexamples.length, 1);
  for (const saved of counterexamples) {
    t.true(saved.steps < 25, `${saved.steps} steps`);
    t.is(saved.composition, null);
    t.deepEqual(await failedChecks(storeOf(baseCommand('repaired')), saved), []);
    t.notDeepEqual(await failedChecks(store, saved), []);
  }
});

test.serial('a history with rejected entries finds a store that accepts them on replay', async (t) => {
  const failure = await firstFailure(storeOf(mutantCommand('replay-accepts-rejected')), DEFAULT_SEEDS);
  t.regex(failure?.kind ?? '', /^(breaks I(2|24)|apply answer results)$/);
});

test('what the spec leaves open stands beside its clause, and the comparison knows it', (t) => {
  const known = ALLOWANCES.map(({ clause }) => clause);
  for (const clause of known) t.true(clauses[clause].free.length + clauses[clause].choices.length > 0, `${clause} leaves nothing open`);
  // What is no vector shows in histories.
  const open = Object.values(clauses).filter(({ level, free }) => level !== 'L0' && free.length > 0).map(({ id }) => id as string);
  // No history has their situation, or the comparison does not see the difference.
  const unseen = [
    '6E-3/sidecar-behind-log', 'base/sidecar-file-state', 'base/start',
    'repair/foreign-keys', 'repair/keys-first', 'repair/log-decides', 'repair/log-identity',
  ];
  t.deepEqual(open.filter((id) => !known.some((one) => one === id)).sort(), unseen);
});

const ANSWER = { step: 1, on: 'n1', of: 'answer', kind: 'ok', pending: false } as const;

test('a member may report its current epoch in place of the next, and no lower one', (t) => {
  const report = { ...ANSWER, op: 'admin', rpc: 'GetCapability', path: ['response', 'local_epoch'], expected: 3 };
  t.deepEqual([undefined, 1, 2, 4].filter((got) => isPermitted({ ...report, epoch: 2, got })), [2]);
});

test('a leader may append a repeated bootstrap only if replicas accept it', (t) => {
  const admit = { ...ANSWER, op: 'admit', path: [], expected: { refused: { reasons: ['apply-refused'] } } };
  t.true(endsComparison({ ...admit, got: { ok: {} }, bootstrap: 'acceptable' }));
  t.false(endsComparison({ ...admit, got: { ok: {} }, bootstrap: 'rejected' }));
});

test('a join may wrap its entry under an earlier key only under proposal', (t) => {
  const admit = { ...ANSWER, op: 'admit', path: ['key'], expected: 3, got: 8 };
  t.true(endsComparison({ ...admit, isJoin: true, underProposal: true }));
  t.false(endsComparison({ ...admit, isJoin: true, underProposal: false }));
  t.false(endsComparison({ ...admit, isJoin: false, underProposal: true }));
});

test('an append that repeats an applied entry after a restart leaves the later entries in the log', async (t) => {
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 20 });
  t.teardown(() => player.end());
  const on = 'n1';
  const { played, violations } = await player.play({
    level: 'L2',
    entries: { one: { plain: { text: 'one' } }, two: { plain: { text: 'two' } } },
    steps: [
      { on, op: 'open' }, { on, op: 'append', entries: ['one', 'two'] }, { on, op: 'commit', to: 'one' },
      { on, op: 'apply' }, { on, op: 'close' }, { on, op: 'open' }, { on, op: 'append', entries: ['one'], at: '1' },
    ],
  });
  t.deepEqual([played.stopped, violations], [null, []]);
});

test('no node is asked for a snapshot at index 0, as a shrunk history might', async (t) => {
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 20 });
  t.teardown(() => player.end());
  const on = 'n1';
  const { played } = await player.play({
    level: 'L2',
    steps: [{ on, op: 'open' }, { on, op: 'members', voters: [on] }, { on, op: 'snapshot.take', snapshot: 'empty' }],
  });
  t.like(played.stopped, { kind: 'setup', step: 3, got: 'n1 has applied no entry, so it cannot take a snapshot' });
});

for (const profile of ['repaired', 'proposal'] as const) {
  test(`a whole history is a scenario that loads, under ${profile}`, async (t) => {
    const player = new Player({ command: baseCommand(profile), start, profile, seed: '5e1f02', slow: 20 });
    t.teardown(() => player.end());
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const trace = await player.generate(seed, new Capabilities(await player.hello()));
      const failure = { kind: 'none', step: trace.history.steps.length };
      t.true(passesLint({ ...judgeHistory(trace, trace), failure }), `seed ${seed}`);
    }
  });
}

test('a step with "if" counts a call of the service from its beginning', async (t) => {
  const text = JSON.stringify({
    $schema: 'urn:cutcheck:schema:scenario:1', id: 'explored/served', title: 'A call is asked for again', level: 'L2', since: '0.1.0', keys: {},
    steps: [
      { on: 'n1', op: 'open' }, { on: 'n1', op: 'admin', rpc: 'GetCapability', call: 'cap' },
      { on: 'n1', op: 'admin.poll', call: 'cap', if: 'cap', checks: [{ check: 'answered', clause: '6E-1/admin-codes', says: 'It has its answer.', any_of: [{ ok: { next: { code: 'OK' } } }, { refused: { exactly: ['not-leader'] } }] }] },
    ],
  });
  t.deepEqual(await failedChecks(storeOf(baseCommand('repaired')), { name: 'served', scenario: text }), []);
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
  const { counterexamples, coverage } = await explore({
    command: ['-', '-'], start: served, profile: 'repaired', slow: 20, from: 1, histories: 3,
  }) as Exploration;
  t.deepEqual(counterexamples, []);
  t.true(coverage.cutovers > 0 && coverage.rotations > 0 && coverage.leaders === 0);
});

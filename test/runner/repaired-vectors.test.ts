/** Under `repaired`, a vector also accepts the answer of a repair. It accepts no third answer. */
import test from 'ava';
import { helloReply, type VecAnswer } from '../../conformance/protocol/messages.js';
import { judgeCase } from '../../conformance/runner/vectors/verdict.js';
import { loadLibrary } from '../../conformance/suite/vectors/library.js';
import { repairedAnswer } from '../../conformance/suite/vectors/repaired-answers.js';
import { membersOf } from '../../conformance/suite/vectors/sort/fsm-machine.js';
import { listOf } from '../../conformance/suite/vectors/sort/rules.js';

const items = loadLibrary().checks.flatMap((check) => check.cases.map((one) => ({ check, case: one })));
const hello =
  helloReply.parse({ protocol: 1, implementation: { name: 'store' }, level: 'L1', profile: 'repaired', formats: {} });

function vector(id: string) {
  const item = items.find((one) => one.case.id === id);
  if (!item?.case.expect) throw new Error(`there is no vector ${id}`);
  const { input, expect } = item.case;
  const recorded = expect.observed ?? {};
  return {
    input, recorded, outcomes: listOf(recorded['outcomes']),
    repaired: repairedAnswer(item.check.format, item.check.group, input, expect),
    /** The profiles under which this answer passes. */
    passes: (result: VecAnswer['result'], observed: object) => (['proposal', 'repaired'] as const).filter((profile) => {
      const reply = { id: 1, ok: { result, observed } };
      return judgeCase(item, { kind: 'reply', outcome: 'ok', reply }, hello, profile) === null;
    }).join(),
  };
}

test('a first nonce may have any count under repaired, but no other epoch', (t) => {
  const { recorded, passes } = vector('load-epochs/after-cutover');
  t.is(passes('valid', recorded), 'proposal,repaired');
  t.is(passes('valid', { ...recorded, first_raft_nonce: 'd4c000032a661c3d563de4d8' }), 'repaired');
  t.is(passes('valid', { ...recorded, first_raft_nonce: 'd4c000022a661c3d563de4d8' }), '');
});

test('a rejected rotation passes under repaired only if it changes nothing', (t) => {
  const { input, recorded, outcomes, passes } = vector('applier-script/rotate-registration-refused-after-sidecar');
  const { document, rows, preloaded } = membersOf(input['setup']);
  const loaded = listOf(preloaded).toSorted((one, other) => Number(one['key_id']) - Number(other['key_id']));
  const rejected = { outcomes: [{ ...outcomes[0], outcome: 'apply' }], sidecar: document, rows, loaded };
  t.is(passes('valid', rejected), 'repaired');
  t.is(passes('valid', { ...rejected, sidecar: recorded['sidecar'] }), '');
  t.is(passes('valid', { ...rejected, loaded: recorded['loaded'] }), '');
  t.is(passes('valid', { ...rejected, rows: [] }), '');
});

test('a rejected cutover entry answers with an error, and records no cutover', (t) => {
  const { recorded, outcomes: [first, halt], passes } = vector('with-state-machine/marker-before-bootstrap-halts');
  const rejected = { ...halt, outcome: 'apply', response: 'error', applied_after: halt?.['index'] };
  const endsWith = (outcome: object) => passes('valid', { ...recorded, outcomes: [first, outcome] });
  t.is(endsWith(rejected), 'repaired');
  t.is(endsWith({ ...rejected, response: 'none' }), '');
  t.is(endsWith({ ...rejected, cutover_after: halt?.['index'] }), '');
});

test('an envelope below the cutover may halt a repaired replica, which must not pass it', (t) => {
  const { input, outcomes: [applied], passes } = vector('single/below-cutover-wrapped-is-not-opened');
  const halt = { ...applied, outcome: 'halt' };
  t.is(passes('halt', { outcomes: [{ ...halt, applied_after: input['applied_before'] }] }), 'repaired');
  t.is(passes('halt', { outcomes: [halt] }), '');
});

test('an envelope behind a damaged header may halt a repaired replica only above the cutover', (t) => {
  const entries = [{ index: '5', type: 'normal', data: `${'03'.repeat(9)}0100${'ab'.repeat(32)}` }];
  const skipped = { result: 'skip', observed: { outcomes: [{ outcome: 'skip' }] } } as const;
  const resultWith = (cutover: string | null) =>
    repairedAnswer('raft-dispatch', 'single', { entries, cutover }, skipped)?.result;
  t.deepEqual(['4', '5', null].map(resultWith), ['halt', undefined, undefined]);
});

test('a malformed entry, or a fault of the replica itself, must halt it under both profiles', (t) => {
  for (const id of [
    'rotate-proposer-mismatch', 'enable-raft-purpose', 'enable-storage-wrap', 'rotate-no-kek', 'registration-bad-row',
    'registration-store-fails', 'bootstrap-sidecar-not-json-later', 'bootstrap-storage-key-conflict',
    'bootstrap-raft-wrap-bad-leaves-nothing', 'enable-raft-installer-refuses-after-sidecar', 'enable-raft-index-0',
  ]) t.is(vector(`applier-script/${id}`).repaired, null, id);
  for (const id of ['clear-entry-after-cutover-halts', 'reserved-opcode-wrapped-halts']) {
    t.is(vector(`with-state-machine/${id}`).repaired, null, id);
  }
});

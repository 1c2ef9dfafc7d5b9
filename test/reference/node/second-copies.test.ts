/** Where the reference states a rule or an order twice, the two agree. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../../spec/common/package-root.js';
import { adminMessage } from '../../../src/6E-1/admin-messages.js';
import type { AdminNode } from '../../../src/6E-1/admin-node.js';
import { checkCall, enableRaftEnvelope, leaderChecks, type CallFacts } from '../../../src/6E-1/enable-raft-envelope.js';
import { dispatchBoundary, openEntry, type EntryFormats } from '../../../src/6E-2/apply-hook.js';
import { NO_SIDECAR } from '../../../src/base/apply-bootstrap.js';
import { refusalIn, refuse } from '../../../src/base/errors.js';
import { specFormats } from '../../../src/base/formats.js';
import { proposalId, raftIndex, type KeyId } from '../../../src/base/ids.js';
import { KeyStore } from '../../../src/base/key-store.js';
import { designOf, type Design } from '../../../src/node/design.js';
import { repairedRules } from '../../../src/node/rules.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { checkAppend } from '../../../src/repair/append-rule.js';
import {
  checkAppendAs, formIsDue, mayAppendBehind, mayAppendCutover, mustUnwrap, onUndecodable, onUnwrapFailure, openEntryAs,
} from '../../../src/node/variants.js';

/** What checks 1 to 9 answer if they do not pass. */
const ANSWERS = [
  'not-leader', 'proposer-absent', 'not-bootstrapped', 'cutover-in-progress', 'active', 'cutover-without-6e-2',
  'leader-not-ready', 'more-than-one-group', 'members-unknown',
];

/** A leader on which exactly the checks with these numbers do not pass. Check 9 never does. */
function failing(checks: readonly number[]) {
  const fails = (check: number) => checks.includes(check);
  const facts: CallFacts = {
    leads: !fails(1), raftKey: (fails(3) ? 0 : 8) as KeyId, held: fails(4), waiting: false, pending: null,
    recorded: raftIndex(fails(5) ? 3n : 0n), ownTermApplied: !fails(7),
  };
  const design = designOf({ ...repairedRules, mayRecord: () => !fails(6), mayBeginInTerm: (applied) => applied });
  const node = {
    leads: facts.leads,
    sidecar: { read: () => ({ ...NO_SIDECAR, keys: new Map([['8', {}]]) }) },
    configuration: { index: 1n, members: [], pending: false, groups: fails(8) ? 2 : 1 },
  };
  return { facts, design, node, proposerNodeId: fails(2) ? 0n : 1n };
}

const subsets = (all: readonly number[]) =>
  Array.from({ length: 2 ** all.length }, (_, bits) => all.filter((_one, at) => (bits >> at) % 2 === 1));

async function answerOf(run: () => Promise<string> | string) {
  try {
    return await run();
  } catch (error) {
    return refusalIn(error).reason;
  }
}

const call = (design: Design, node: object, proposerNodeId: bigint) => answerOf(async () => {
  const request = adminMessage('EnableRaftEnvelopeRequest', { proposerNodeId });
  const ask = () => { throw new Error('there are no members to ask'); };
  const { done } = await enableRaftEnvelope(design, node as AdminNode, ask, request).next('polled');
  return done === true ? 'active' : 'waits';
});

test('the first failed check of the nine answers the call, also on a node that only has checkCutover', async (t) => {
  for (const checks of subsets([1, 2, 3, 4, 5, 6, 7, 8])) {
    const { facts, design, node, proposerNodeId } = failing(checks);
    const expected = ANSWERS[(checks[0] ?? 9) - 1];
    const own = { ...node, leaderChecks: () => leaderChecks(design, facts) };
    const older = { ...node, checkCutover: () => checkCall(design, facts) };
    t.is(await call(design, own, proposerNodeId), expected!, `checks ${checks.join()}`);
    t.is(await call(design, older, proposerNodeId), expected!, `checks ${checks.join()}, with checkCutover`);
  }
});

test('checkCall repeats checks 1 and 3 to 7 in the order of the call', async (t) => {
  for (const checks of subsets([1, 3, 4, 5, 6, 7]).filter(({ length }) => length > 0)) {
    const { facts, design, node } = failing(checks);
    const first = await call(design, { ...node, leaderChecks: () => leaderChecks(design, facts) }, 1n);
    t.is(await answerOf(() => checkCall(design, facts)), first, `checks ${checks.join()}`);
  }
  const { facts, design } = failing([]);
  t.is(checkCall(design, facts), 'begins');
});

test('the single checks are in no public type', (t) => {
  const members = [
    ['6E-1/admin-node', 'checkCutover', 'leaderChecks'], ['node/leader', 'checkCall', 'checks'],
    ['node/cutover-calls', 'check', 'checks'],
  ];
  for (const [file, released, hidden] of members) {
    const declared = readFileSync(join(packageRoot(), `dist/src/${file}.d.ts`), 'utf8');
    t.regex(declared, new RegExp(`^ +${released}\\(`, 'm'));
    t.notRegex(declared, new RegExp(`^ +${hidden}\\??\\(`, 'm'));
  }
});

test('the hooks of the apply path decide as openEntry does', (t) => {
  const formats: EntryFormats = {
    decodeProposal: specFormats.decodeProposal,
    raftUnwrap: (_keys, envelope) => envelope[0] === 1
      ? envelope.subarray(1)
      : refuse('envelope-too-short', { clause: 'base/raft-unwrap', field: 'envelope', expected: '1', got: 'another' }),
  };
  // They are other functions than the reference's own, so `openEntryAs` asks each of them.
  const design = {
    formats, onUndecodable: () => onUndecodable(), onUnwrapFailure: () => onUnwrapFailure(),
    mustUnwrap: (...given: Parameters<typeof mustUnwrap>) => mustUnwrap(...given),
  };
  const proposal = (...payload: number[]) =>
    specFormats.encodeProposal({ id: proposalId(7n), payload: Uint8Array.from(payload) });
  const seen = new Set<string>();
  for (const data of [new Uint8Array(), Uint8Array.of(9), proposal(1, 5), proposal(2, 5)]) {
    for (const recorded of [0n, 1n, 4n]) {
      for (const index of [1n, 2n, 3n, 4n, 5n, 6n]) {
        const entry = { index: raftIndex(index), type: 'normal', data } as const;
        const dispatch = { boundary: dispatchBoundary(raftIndex(recorded)), keys: new KeyStore(nodeAead) };
        const opened = openEntry(formats, entry, dispatch);
        t.deepEqual(openEntryAs(design, entry, dispatch), opened, `entry ${index}, cutover ${recorded}`);
        seen.add(opened.opened === 'payload' ? `${opened.payload.length} bytes` : opened.opened);
      }
    }
  }
  t.deepEqual([...seen].sort(), ['1 bytes', '2 bytes', 'halt', 'nothing']);
});

test('the decisions of the append rule refuse as checkAppend does', async (t) => {
  // One is another function than the reference's own, so `checkAppendAs` asks all three.
  const design = {
    mayAppendBehind, mayAppendCutover, formIsDue: (...given: Parameters<typeof formIsDue>) => formIsDue(...given),
  };
  const verdict = (check: () => void) => answerOf(() => {
    check();
    return 'appended';
  });
  const forms = [null, 7, 8, 9].map((key) => ({ cutoverEntry: false, key: key as KeyId | null, keyEntry: null }));
  const seen = new Set<string>();
  for (const form of [...forms, ...forms.map((one) => ({ ...one, cutoverEntry: true }))]) {
    for (const pending of [null, raftIndex(5n)]) {
      for (const recorded of [raftIndex(0n), raftIndex(3n)]) {
        const facts = { pending, recorded, raftKey: 8 as KeyId };
        const expected = await verdict(() => checkAppend(facts, form));
        t.is(await verdict(() => checkAppendAs(design, facts, form)), expected, `${form.key}, ${pending}, ${recorded}`);
        seen.add(expected);
      }
    }
  }
  t.deepEqual([...seen].sort(), ['appended', 'cutover-already-active', 'cutover-in-progress', 'form-not-due']);
});

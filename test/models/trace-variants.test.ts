/** Trace validation accuses no conformant store: the model allows the traces of our three stores and their variants. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { readRecording, seenIn, verifyUnderProposal } from '../../conformance/models/recording.js';
import { verifyWithEitherCount, type Seen } from '../../conformance/models/trace.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import {
  FORWARDS_TO_THE_LEADER, HAS_ITS_OWN_LAYOUT, LEAVES_THE_CHAIN_TO_THE_KIT, MUTEX_AFTER_THE_GATE, MUTEX_BEFORE_THE_GATE,
  REFUSES_EARLY_APPENDS, waitingAtTheGate, WAITS_FOR_ITS_NO_OP, withReadIndex, wrappedIn,
} from '../adapters/kits/example-variants.js';
import { withGo } from '../support/go-store.js';
import { judge } from '../support/judge.js';
import { waitsForItsNoOp } from '../support/leader-designs.js';
import { beginsAtTwo, callsOutliveTerms, keepsMembers, replaysAtStart, writesPuts } from '../support/other-designs.js';
import { known } from '../support/recorded.js';
import { runReference } from '../support/reference-run.js';
import { filtered, type Fault } from '../support/reply-filter.js';
import { variant } from '../support/scenario-verdicts.js';
import { example, goStore, home, type Edit, type Store } from '../support/stores.js';
import { withTlc } from '../support/with-tlc.js';

const marked = known.filter(({ model }) => model !== undefined).map(({ id }) => id);
/** The variants of a program differ in what their leader does. */
const ofLeader = marked.filter((id) => /^(append|barrier|gate|intake|leader)\//.test(id));
const patternsOf = (ids: readonly string[]): string[] => ids.map((id) => `${id}/*`);

/** Most traces of a variant are those of the store itself, and TLC needs to see them only once. */
const validated = new Set<string>();

async function expectAllowed(t: ExecutionContext, text: string, atLeast: number): Promise<void> {
  const recording = readRecording('events', text);
  const { seen, outside } = seenIn(recording, known);
  const keyOf = ({ events }: Seen): string => JSON.stringify([recording.profile, events.map(({ event }) => event)]);
  const fresh = seen.filter((one) => !validated.has(keyOf(one)));
  for (const one of fresh) validated.add(keyOf(one));
  const isProposal = recording.profile === 'proposal';
  const run = await (isProposal ? verifyUnderProposal(fresh) : verifyWithEitherCount(fresh, recording.profile));
  t.is(run.problem, null);
  t.deepEqual(run.verified.flatMap(({ scenario, refused }) => refused === null ? []
    : [`${scenario}: ${JSON.stringify(refused.observed.event)} ${JSON.stringify(refused.differences)}`]), []);
  t.deepEqual(outside.filter(({ fault }) => fault), []);
  t.true(seen.length >= atLeast, `only ${seen.length} scenarios were compared`);
}

const REFERENCES: Readonly<Record<string, Partial<RunOptions>>> = {
  'follows the published design': variant('proposal', {}),
  'drains until a write is applied': variant('repaired', { countedUntil: () => 'apply' }),
  ...Object.fromEntries(
    Object.entries({ waitsForItsNoOp, beginsAtTwo, callsOutliveTerms, keepsMembers, replaysAtStart, writesPuts })
      .map(([name, design]) => [name, variant('repaired', {}, design)]),
  ),
};

async function eventsOfReference(options: Partial<RunOptions>, ids = marked, flags: string[] = []): Promise<string> {
  const lines: string[] = [];
  const onEvent = (event: object): void => void lines.push(JSON.stringify(event));
  await runReference(flags, { ...options, run: patternsOf(ids), onEvent });
  return lines.join('\n');
}

withTlc('the reference, in every marked scenario', async (t) => {
  await expectAllowed(t, await eventsOfReference({}), marked.length);
});

for (const [name, options] of Object.entries(REFERENCES)) {
  withTlc(`a reference that ${name}`, async (t) => {
    await expectAllowed(t, await eventsOfReference(options), marked.length / 2);
  });
}

withTlc('a refused start is excused only for the reason of its guard, and where that guard is met', async (t) => {
  // The first restart in `row-with-more-digits` has a sound row; only its last has a mismatched one.
  const ids = ['holes/n2', 'holes/h13c', 'replay/a-long-log', 'epochs/row-with-more-digits'];
  const excusesIf = async (reason: string): Promise<string[]> => {
    const refusesRestart: Fault = ({ op, node }, _ok, earlier) => {
      const starts = earlier.filter((request) => request.op === 'open' && request.node === node);
      return op === 'open' && starts.length > 1 ? { refused: { reasons: [reason] } } : undefined;
    };
    const options = { profile: 'proposal', start: filtered(refusesRestart) } as const;
    const text = await eventsOfReference(options, ids, ['--composition', 'proposal']);
    const { verified, excused } = await verifyUnderProposal(seenIn(readRecording('events', text), known).seen);
    t.is(verified.filter(({ refused }) => refused !== null).length + excused.length, ids.length);
    return excused.map(({ scenario, excuse }) => `${scenario} ${excuse}`);
  };
  t.deepEqual(await excusesIf('local-epoch-rollback'), ['holes/n2 epoch-guard']);
  t.deepEqual(await excusesIf('log-range'), ['holes/h13c sidecar-guard']);
  t.deepEqual(await excusesIf('kek-mismatch'), []);
});

async function eventsOf(store: Store, edits: readonly Edit[], ids: readonly string[]): Promise<string> {
  const out = mkdtempSync(join(home, 'report-'));
  await judge(store, edits, patternsOf(ids), { out });
  return readFileSync(join(out, 'events.ndjson'), 'utf8');
}

const EXAMPLES: Readonly<Record<string, readonly Edit[]>> = {
  'as it is': [],
  'that waits for its no-op': [wrappedIn(WAITS_FOR_ITS_NO_OP)],
  'that refuses early appends': [wrappedIn(REFUSES_EARLY_APPENDS)],
  'with ReadIndex and a mutex before the gate': [wrappedIn(withReadIndex('true'), MUTEX_BEFORE_THE_GATE)],
  'whose callers wait at the gate': [wrappedIn(waitingAtTheGate({ afterCall: 'wake();' }))],
  'with its own layout, a mutex after the gate, and forwarding': [
    ...HAS_ITS_OWN_LAYOUT, MUTEX_AFTER_THE_GATE, wrappedIn(FORWARDS_TO_THE_LEADER, LEAVES_THE_CHAIN_TO_THE_KIT),
  ],
};

for (const [name, edits] of Object.entries(EXAMPLES)) {
  withTlc(`the TypeScript example ${name}`, async (t) => {
    const ids = edits.length === 0 ? marked : ofLeader;
    await expectAllowed(t, await eventsOf(example, edits, ids), ids.length / 3);
  });
}

const inBarrier = (before: string, after: string): Edit => ['6E-2/barrier.js', before, after];

/** For each excuse, a scenario in which the example needs it, and a bug that takes the same liberty too far. */
const TEMPTATIONS: readonly { excuse: string; needed: string; bug: Edit; shown: string; differs: string }[] = [
  {
    excuse: 'second-call', needed: 'barrier/second-call', shown: 'gate/waiting-for-a-cancelled-call',
    differs: 'may begin',
    bug: inBarrier('gate.close();',
      'gate.close(); if (gate.wasUsed) try { gate.close(); } finally { gate.open(); } gate.wasUsed = true;'),
  },
  {
    excuse: 'gate-stays-closed', needed: 'holes/h12', shown: 'barrier/caller-goes-behind-the-append', differs: 'users',
    bug: inBarrier('gate.open();', 'if (!signal.aborted) gate.open();'),
  },
  {
    excuse: 'stale-entry', needed: 'barrier/stale-key', shown: 'barrier/stale-key', differs: 'users',
    bug: inBarrier('const cutoverIndex =', 'gate.open(); const cutoverIndex ='),
  },
  {
    excuse: 'interrupted-call', needed: 'holes/h6-answer', shown: 'holes/h6-answer', differs: 'answer',
    bug: inBarrier('finally {', 'catch { return 3n; } finally {'),
  },
  {
    excuse: 'late-switch', needed: 'barrier/term-lost-when-applied', shown: 'gate/ends-with-the-term', differs: 'wraps',
    bug: inBarrier('gate.open();', 'coordinator.wrapOnPropose = true; gate.open();'),
  },
  {
    excuse: 'dropped-proposal', needed: 'holes/h8', shown: 'gate/ends-with-the-term', differs: 'inFlight',
    bug: ['6E-2/intake-gate.js', 'return this.inFlight.size;', 'return 0;'],
  },
];

withTlc('each excuse covers the example, and no store that takes it too far', async (t) => {
  const tracesOf = async (edits: readonly Edit[], ids: readonly string[]): Promise<readonly Seen[]> =>
    seenIn(readRecording('events', await eventsOf(example, edits, ids)), known).seen;
  const traces = [...await tracesOf([], TEMPTATIONS.map(({ needed }) => needed))];
  for (const { excuse, bug, shown } of TEMPTATIONS) {
    traces.push(...(await tracesOf([bug], [shown])).map((trace) => ({ ...trace, scenario: excuse })));
  }
  const { verified, excused } = await verifyUnderProposal(traces);
  for (const { excuse, needed, differs } of TEMPTATIONS) {
    t.is<unknown, unknown>(excused.find(({ scenario }) => scenario === needed)?.excuse, excuse);
    const differences = verified.find(({ scenario }) => scenario === excuse)?.refused?.differences ?? [];
    t.true(differences.some(({ what }) => what === differs), `${excuse}: ${JSON.stringify(differences)}`);
  }
});

const ACCEPTS = 'ctx, stop := l.during(ctx)';
const GO_STORES: Readonly<Record<string, readonly Edit[]>> = {
  'as it is': [],
  'that waits for its no-op': [['6e2_intake.go', ACCEPTS,
    `if !n.leaderReady() { return errLeaderNotReady }; ${ACCEPTS}`]],
};

const withGoAndTlc: typeof withTlc = spawnSync('go', ['version']).status === 0
  ? withTlc : (title) => withGo(title, () => undefined);

for (const [name, edits] of Object.entries(GO_STORES)) {
  withGoAndTlc(`the Go store ${name}`, async (t) => {
    const ids = edits.length === 0 ? marked : ofLeader;
    await expectAllowed(t, await eventsOf(goStore, edits, ids), ids.length / 2);
  });
}

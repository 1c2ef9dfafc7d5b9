/** Trace validation accuses no conformant store: the model allows the traces of our three stores and their variants. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { leftOpenIn, readRecording, seenIn } from '../../conformance/models/recording.js';
import { verifyWithEitherCount, type Seen } from '../../conformance/models/trace.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import { ADAPTER, buildExample, editedCopy, type Edit } from '../adapters/kits/edited-example.js';
import {
  FORWARDS_TO_THE_LEADER, HAS_ITS_OWN_LAYOUT, LEAVES_THE_CHAIN_TO_THE_KIT, MUTEX_AFTER_THE_GATE, MUTEX_BEFORE_THE_GATE,
  REFUSES_EARLY_APPENDS, waitingAtTheGate, WAITS_FOR_ITS_NO_OP, withReadIndex, wrappedIn,
} from '../adapters/kits/example-variants.js';
import { home } from '../adapters/kits/tools.js';
import { cutcheck } from '../support/command.js';
import { buildGoStore, withGo, type Edit as GoEdit } from '../support/go-store.js';
import { waitsForItsNoOp } from '../support/leader-designs.js';
import { beginsAtTwo, callsOutliveTerms, keepsMembers, replaysAtStart, writesPuts } from '../support/other-designs.js';
import { known } from '../support/recorded.js';
import { runReference } from '../support/reference-run.js';
import { variant } from '../support/scenario-verdicts.js';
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
  const run = await verifyWithEitherCount(fresh, recording.profile);
  const open = leftOpenIn(recording.profile, fresh, run);
  t.is(run.problem, null);
  t.deepEqual(run.verified.filter((one) => !open.includes(one)).flatMap(({ scenario, refused }) => refused === null ? []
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

async function eventsOfReference(options: Partial<RunOptions>): Promise<string> {
  const lines: string[] = [];
  const onEvent = (event: object): void => void lines.push(JSON.stringify(event));
  await runReference([], { ...options, run: patternsOf(marked), onEvent });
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

async function eventsOfProgram(command: readonly string[], profile: Profile, ids: readonly string[], cwd = home) {
  const out = mkdtempSync(join(home, 'report-'));
  const options = ['--profile', profile, '--slow', '10', '--jobs', '1', '--out', out];
  await cutcheck(['run', ...options, ...patternsOf(ids).flatMap((one) => ['--run', one]), '--', ...command], { cwd });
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

let example: Promise<void> | undefined;
for (const [name, edits] of Object.entries(EXAMPLES)) {
  withTlc(`the TypeScript example ${name}`, async (t) => {
    await (example ??= buildExample(t));
    const ids = edits.length === 0 ? marked : ofLeader;
    await expectAllowed(t, await eventsOfProgram(ADAPTER, 'proposal', ids, editedCopy(edits)), ids.length / 3);
  });
}

const ACCEPTS = 'ctx, stop := l.during(ctx)';
const GO_STORES: Readonly<Record<string, readonly GoEdit[]>> = {
  'as it is': [],
  'that waits for its no-op': [['6e2_intake.go', ACCEPTS,
    `if !n.leaderReady() { return errLeaderNotReady }; ${ACCEPTS}`]],
};

const withGoAndTlc: typeof withTlc = spawnSync('go', ['version']).status === 0
  ? withTlc : (title) => withGo(title, () => undefined);

for (const [name, edits] of Object.entries(GO_STORES)) {
  withGoAndTlc(`the Go store ${name}`, async (t) => {
    const ids = edits.length === 0 ? marked : ofLeader;
    await expectAllowed(t, await eventsOfProgram([buildGoStore(home, edits)], 'repaired', ids), ids.length / 2);
  });
}

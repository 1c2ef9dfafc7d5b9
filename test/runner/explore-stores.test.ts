/** Random histories accuse no store for a choice that the spec leaves open, and fail one that goes just beyond it. */
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { elastickvAdapter } from '../../conformance/adapters/reference/elastickv.js';
import { serve } from '../../conformance/adapters/serve.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { runDefaultHistories } from '../../conformance/runner/explore/default-histories.js';
import { explore } from '../../conformance/runner/explore/explore.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { invariantChecks } from '../../conformance/suite/scenarios/library.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { refusal, replying } from '../support/alternatives/admin-wrappers.js';
import { VARIANTS } from '../support/alternatives/table.js';
import { adapterWith } from '../support/alternatives/variant.js';
import { DEFAULT_SEEDS, failuresIn, firstFailure } from '../support/explore.js';
import { beginsAtTwo, differing, handled, keepsMembers, writesPuts, type Design } from '../support/other-designs.js';

const start = startsInProcess(servedInProcess);
const aead = await aeadProvider('node');
const command = ['-', '-'];

/** `CUTCHECK_SEEDS=1001-1200 node dist/test/tools/test.js explore-stores` gives the stores these seeds in turn. */
const [FROM = 101, TO = 130] = process.env['CUTCHECK_SEEDS']?.split('-').map(Number) ?? [];

/** The alternatives that most histories meet. With `CUTCHECK_SEEDS`, all of them. */
const FREQUENT = ['6E-1/follower-call refuse', '6E-1/admin-checks refused', '6E-2/barrier-2-drain applied',
  'base/leader-role waits-for-its-no-op', 'base/start replays-at-start', '6E-2/liveness unanswered'];

const reference = () => referenceAdapter(aead, designOf(), { virtual: true });
const DESIGNS = {
  'begins at 2': () => beginsAtTwo(reference()),
  'keeps its members': () => keepsMembers(reference()),
  'makes one change at a time': () =>
    elastickvAdapter(aead, compositions.repaired, { virtual: true },
      ['applyCutoverEntry', 'startReplica', 'gateLeftClosed']),
  'writes requests of its own': () => writesPuts(reference()),
};

const STORES = [
  ...Object.entries(DESIGNS).map(([id, adapter]) => ({
    id, profile: 'repaired' as const,
    starter: () => startsServed({ serveCommand: (_args, streams) => serve(adapter(), streams) }),
  })),
  ...VARIANTS.filter(({ id }) => 'CUTCHECK_SEEDS' in process.env || FREQUENT.includes(id)).map((variant) => {
    const { id, profile = 'repaired' } = variant;
    return { id, profile, starter: () => adapterWith([variant], profile) };
  }),
];

const SEEDS_EACH = Math.ceil((TO - FROM + 1) / STORES.length);
for (const [at, { id, profile, starter }] of STORES.entries()) {
  test.serial(`histories pass the store "${id}"`, async (t) => {
    t.deepEqual(await failuresIn({ command, start: await starter(), profile }, FROM + at * SEEDS_EACH, SEEDS_EACH), []);
  });
}

const reportsNoCutoverAfterInstall: Design = (adapter) => {
  const installers = new Set<string>();
  return differing(adapter, {
    'snapshot.install': async (args, node) => {
      const reply = await handled(adapter, 'snapshot.install')(args, node);
      installers.add(node);
      return reply;
    },
    'state': async (args, node) => {
      const state = await handled(adapter, 'state')(args, node) as StateMessage;
      return installers.delete(node) ? { ...state, cutover: '0' } : state;
    },
  });
};

/** For each allowance, a store that takes it where it does not apply. `explore-bugs` has two more. */
const BEYOND_ALLOWANCES = [
  ['answers UNKNOWN to a request that it has refused', 'proposal', /answer code/,
    replying((next) =>
      next.is === 'answer' && next.code === 'FAILED_PRECONDITION' ? { ...next, code: 'UNKNOWN' } : next)],
  ['has no time limit at all', 'repaired', /^tick state/, (adapter) => differing(adapter, { tick: () => ({}) })],
  ['reports no cutover after an install, without a halt', 'repaired', /^breaks/, reportsNoCutoverAfterInstall],
  ['reports success for an RPC whose term has ended', 'repaired', /^breaks/, replying((next, kind) =>
    kind === 'RotateDEK' && next.is === 'answer' && next.outcome === 'unknown'
      ? { is: 'answer', code: 'OK', outcome: 'applied', response: { applied_index: '1' } } : next)],
  ['denies the entry of such an RPC', 'repaired', /^breaks I27/, replying((next, kind) =>
    kind === 'RegisterEncryptionWriter' && next.is === 'answer' && next.outcome === 'unknown'
      ? refusal('not-leader') : next)],
  ['reports a false index in a resync', 'repaired', /^breaks I29/, replying((next) =>
    next.is === 'answer' && next.response?.leader_latest_applied_index !== undefined
      ? { ...next, response: { ...next.response, leader_latest_applied_index: '999' } } : next)],
] as const satisfies readonly (readonly [string, string, RegExp, Design])[];

for (const [fault, profile, kind, wrap] of BEYOND_ALLOWANCES) {
  test.serial(`explore fails a store that ${fault}, under ${profile}`, async (t) => {
    const failure =
      await firstFailure({ command, start: await adapterWith([{ wrap }], profile), profile }, DEFAULT_SEEDS);
    t.log(`seed ${failure?.seed}`);
    t.regex(failure?.kind ?? '', kind);
  });
}

test.serial('another composition explains no broken invariant', async (t) => {
  const options = { command: baseCommand('upstream'), start, profile: 'repaired', slow: 20 } as const;
  const { counterexamples = [] } = await explore({ ...options, from: 1, histories: 1 }) ?? {};
  t.is(counterexamples.length, 1);
  t.truthy(counterexamples[0]?.failure.violation);
  t.is(counterexamples[0]?.composition, null);
});

test.serial('in a whole run a broken invariant is a verdict, and the summary says how to go on', async (t) => {
  const events: RunEvent[] = [];
  const options = { command: mutantCommand('active-keys-only'), start, profile: 'repaired', slow: 20 } as const;
  await runDefaultHistories((event) => events.push(event), { ...options, checks: invariantChecks([]) });
  const summary = events.flatMap((event) => event.type === 'explored' ? event.notes : []).at(-1) ?? '';
  t.regex(summary, /^explored 36 histories with \d+ steps: .*; \d+ steps judged without a comparison .* excused/);
  t.regex(summary, /for more, run "cutcheck explore --seed 37 -- .*"$/);
  t.true(events.some((event) => event.type === 'verdict' && event.verdict === 'failed'));
});

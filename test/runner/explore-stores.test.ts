/** Exploring is fair: it accuses no store for a choice that the spec leaves open, and it finds each incident that is a mutant. */
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { elastickvAdapter } from '../../conformance/adapters/reference/elastickv.js';
import { serve, type AdapterHandlers } from '../../conformance/adapters/serve.js';
import { Able } from '../../conformance/runner/explore/able.js';
import { differences } from '../../conformance/runner/explore/differences.js';
import { explore, type Explored } from '../../conformance/runner/explore/explore.js';
import { findingOf } from '../../conformance/runner/explore/findings.js';
import { tellFirst } from '../../conformance/runner/explore/first.js';
import { Player } from '../../conformance/runner/explore/player.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { invariantChecks } from '../../conformance/suite/scenarios/library.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { VARIANTS } from '../support/alternatives/table.js';
import { adapterWith } from '../support/alternatives/variant.js';
import { beginsAtTwo, keepsMembers, writesPuts } from '../support/other-designs.js';

const start = startsInProcess(servedInProcess);
const aead = await aeadProvider('node');
const reference = (): AdapterHandlers => referenceAdapter(aead, designOf(), { virtual: true });
const common = { profile: 'repaired', seed: '5e1f02', slow: 50 } as const;
const playerOf = (adapter: () => AdapterHandlers): Player => new Player({ ...common, command: ['-', '-'], start: startsServed({ serveCommand: (_args, streams) => serve(adapter(), streams) }) });

/** `CUTCHECK_SEEDS=1-2000 node dist/test/tools/test.js explore-stores` plays so many histories. */
const [FROM = 17, TO = 24] = process.env['CUTCHECK_SEEDS']?.split('-').map(Number) ?? [];

/** The alternatives that most histories meet. With `CUTCHECK_SEEDS`, all that `repaired` permits. */
const FREQUENT = ['6E-1/follower-call refuse', '6E-1/admin-checks refused', '6E-2/barrier-2-drain applied',
  'base/leader-role waits-for-its-no-op', 'base/start replays-at-start', '6E-2/liveness unanswered'];
const FREE = VARIANTS
  .filter(({ id, profile }) => 'CUTCHECK_SEEDS' in process.env ? profile === undefined : FREQUENT.includes(id));

const DESIGNS: Readonly<Record<string, () => AdapterHandlers>> = {
  'begins at 2': () => beginsAtTwo(reference()), 'keeps its members': () => keepsMembers(reference()),
  'makes one change at a time': () => elastickvAdapter(aead, compositions.repaired, { virtual: true }, ['applyCutoverEntry', 'startReplica', 'gateLeftClosed']),
  'writes requests of its own': () => writesPuts(reference()),
};

test('no store of another design is accused, nor one that does what the spec leaves open', async (t) => {
  const drawing = new Player({ ...common, command: baseCommand('repaired'), start });
  const players = Object.entries(DESIGNS).map(([name, adapter]) => [name, playerOf(adapter)] as const);
  for (const variant of FREE) {
    const startVariant = await adapterWith([variant], 'repaired');
    players.push([variant.id, new Player({ ...common, command: ['-', '-'], start: startVariant })]);
  }
  const able = new Able(await drawing.hello());
  const [differed, accused] = [new Set<string>(), [] as string[]];
  for (let seed = FROM; seed <= TO; seed += 1) {
    const due = await drawing.draw(seed, able);
    for (const [name, player] of players) {
      const came = await player.play(due.history);
      const finding = findingOf(due, came);
      if (finding !== null) accused.push(`seed ${seed}: a store that ${name}: ${finding.kind}`);
      if (differences(due, came).next().done !== true) differed.add(name);
    }
  }
  t.deepEqual(accused, []);
  // Otherwise there was nothing to be fair about.
  for (const name of ['6E-1/follower-call refuse', '6E-1/admin-checks refused', 'makes one change at a time']) t.true(differed.has(name), name);
  await Promise.all([drawing, ...players.map(([, player]) => player)].map((player) => player.end()));
});

test('another composition explains a difference, and no broken invariant', async (t) => {
  const options = { command: baseCommand('upstream'), start, profile: 'repaired', slow: 20, histories: 1 } as const;
  // It breaks an invariant in most histories. In that of seed 31 it only differs.
  const explored = await Promise.all([1, 31].map((from) => explore({ ...options, from }) as Promise<Explored>));
  const kinds = explored.flatMap((one) => one.kinds);
  t.true(kinds.some(({ as }) => as !== null), 'one is explained');
  t.true(kinds.some(({ finding }) => finding.breaks !== null), 'one breaks an invariant');
  for (const { as, finding } of kinds) if (finding.breaks !== null) t.is(as, null);
});

test('at the end of a run a broken invariant is a verdict, and a difference a note', async (t) => {
  const told: RunEvent[] = [];
  await tellFirst((event) => told.push(event), { command: mutantCommand('active-keys-only'), profile: 'repaired', slow: 20, signal: new AbortController().signal, checks: invariantChecks([]) });
  const notes = told.flatMap((event) => event.type === 'explored' ? event.notes : []);
  t.regex(notes.at(-1) ?? '', /^explored 8 histories with \d+ steps: .*"cutcheck explore --seed 9 -- .*" goes on$/);
  t.true(notes.length > 1 || told.some((event) => event.type === 'verdict'), 'the fault is told of');
  for (const note of notes.slice(0, -1)) t.regex(note, /^differs from the reference in \d+ random histor(y|ies): .*"cutcheck explore --seed \d --histories 1 -- /);
});

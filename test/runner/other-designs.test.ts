/** Honest stores that work in another way than the reference: the suite judges them as it judges the reference, once they say how they differ. */
import { join } from 'node:path';
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { elastickvAdapter } from '../../conformance/adapters/reference/elastickv.js';
import { serve, type AdapterHandlers } from '../../conformance/adapters/serve.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import type { StartAdapter } from '../../conformance/driver/process/process.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { beginsAtTwo, callsOutliveTerms, keepsMembers, replaysAtStart, writesPuts, type Design } from '../support/other-designs.js';

const suite = loadSuite();
const aead = await aeadProvider('node');

/** The checks and invariants of these scenarios that fail, each with what came. */
async function failing(start: { readonly start: StartAdapter } | { readonly command: readonly string[] }, only: RegExp, profile: Profile = 'repaired'): Promise<readonly string[]> {
  const scenarios = suite.scenarios.filter(({ scenario: { id } }) => only.test(id));
  const ids = new Set(scenarios.map(({ scenario }) => scenario.id));
  const scenarioChecks = suite.scenarioChecks.filter((check) => ids.has(check.scenario) && (check.profile === 'both' || check.profile === profile));
  const invariantChecks = profile === 'repaired' ? suite.invariantChecks.filter(({ crashes }) => !crashes) : [];
  const judged = { checks: [], scenarios, scenarioChecks, invariantChecks };
  const { verdicts, problem } = await verdictsOf('command' in start ? start.command : ['-', '-'], judged, { slow: 10, profile, ...'start' in start && start });
  return [...problem === null ? [] : [problem], ...verdicts.length === 0 ? ['nothing ran'] : [], ...verdicts.flatMap(({ check, failure }) => failure === undefined ? [] : [`${check}: ${failure.got}`])];
}

const served = (adapter: () => AdapterHandlers): { readonly start: StartAdapter } => ({ start: startsServed({ serveCommand: (_args, streams) => serve(adapter(), streams) }) });
const reference = (): AdapterHandlers => referenceAdapter(aead, designOf(), { virtual: true });

/** The same, and the handshake does not say that it differs. */
const undeclared = (design: Design): Design => (adapter) => ({ ...design(adapter), hello: (args) => adapter.hello(args) });

const DESIGNS: readonly (readonly [what: string, design: Design, where: RegExp, needs: boolean])[] = [
  ['a log that begins at 2', beginsAtTwo, /^(dispatch|cutover|compaction|disk|snapshot)\//, true],
  ['a state machine with requests of its own', writesPuts, /^(dispatch|intake)\//, false],
  ['members and groups that a node stores', keepsMembers, /^guards\//, true],
  ['a call that goes on when the term is lost', callsOutliveTerms, /^(barrier|leader)\//, true],
];
for (const [what, design, where, needs] of DESIGNS) {
  test(`judged as the reference: ${what}`, async (t) => {
    t.deepEqual(await failing(served(() => design(reference())), where), []);
    if (needs) t.not((await failing(served(() => undeclared(design)(reference())), where)).length, 0, 'it has nothing to declare');
  });
}

test('a process that ends with a declared status has refused the start, and any other has crashed', async (t) => {
  const command = [process.execPath, join(packageRoot(), 'dist/test/support/exiting-adapter.js')];
  t.deepEqual(await failing({ command }, /^disk\/stores-damaged$/), []);
  const crashed = await failing({ command }, /^guards\/members$/);
  t.regex(crashed.join('\n'), /refused-behind-the-bootstrap: the adapter exited with code 4/);
});

/** What the real store was refused for, or blamed for, by mistake. */
const FALSE_ALARMS = [
  'entries/bootstrap', 'entries/storage-cutover-refused', 'halt/rows-before-a-refused-row', 'guards/row-of-another-node', 'disk/stores-damaged', 'barrier/stale-key',
  'keys/rotation-before-the-cutover',
  // A bootstrap that is met again stopped these before they came to their checks.
  'guards/row-yet-to-write', 'replay/cutovers-behind-later-rows', 'replay/storage-cutover-again',
];

test('a store that works as elastickv does is blamed for none of the false alarms', async (t) => {
  const elastickv = (): AdapterHandlers => elastickvAdapter(aead, compositions.upstream, { virtual: true, profile: 'proposal' });
  for (const adapter of [elastickv, () => beginsAtTwo(replaysAtStart(elastickv()))]) {
    t.deepEqual(await failing(served(adapter), new RegExp(`^(${FALSE_ALARMS.join('|')})$`), 'proposal'), []);
    t.deepEqual((await failing(served(adapter), /^start\/refused-starts$/, 'proposal')).map((one) => one.split(':')[0]), ['start/refused-starts/no-epoch-used-up']);
  }
});

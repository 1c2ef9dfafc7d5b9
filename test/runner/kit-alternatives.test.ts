/** Stores on both kits pass with each permission about callers, waits and halts, and their faulty twins fail. */
import test from 'ava';
import type { Report } from '../../conformance/driver/report-schema.js';
import { HALTS_IN_MEMORY, restoresSnapshot } from '../support/alternatives/kit-halts.js';
import { GO, judgeOnKit, KITS, type Kit } from '../support/alternatives/kit-stores.js';
import type { KitVariant } from '../support/alternatives/kit-variant.js';
import { DELAYS_ADMINS, REFUSES_ADMINS } from '../support/alternatives/kit-waits.js';
import { ROWS } from '../support/alternatives/table.js';
import { TWINS } from '../support/alternatives/twins.js';
import type { Edit } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

const testOn: Record<Kit, typeof withGo> = { go: withGo, typescript: test.serial };

/** The example lacks the repairs, so its variants may fail what it fails itself. */
async function ownFailures(kit: Kit, variant: KitVariant, report: Report): Promise<string[]> {
  const failures = report.failures.filter(({ required }) => required || report.profile === 'proposal');
  const inherited = kit === 'go' || failures.length === 0 ? [] : (await judgeOnKit(kit, [], variant)).report.failures;
  return failures
    .filter((one) => !inherited.some((other) => other.check === one.check && other.case === one.case))
    .filter((one) => kit === 'go' || ![DELAYS_ADMINS, REFUSES_ADMINS].includes(variant) || !isUncoveredH1(one))
    .map((one) => `${one.check} in ${one.case}: ${one.got}`);
}

/** In the unchanged example, the rotation makes that cutover entry stale. Where it takes effect, H1 breaks I8. */
const isUncoveredH1 = ({ check, case: id }: Report['failures'][number]): boolean =>
  check === 'invariants/i8-applied-means-sealing' && id === 'barrier/rotation-inside-the-call';

const titles = new Map(ROWS.flatMap(({ id, kits = [] }) =>
  kits.map((variant, at) => [variant, at === 0 ? id : `${id} (${at + 1})`] as const)));

for (const [variant, title] of titles) {
  for (const kit of KITS) {
    const edits = variant[kit];
    if (typeof edits === 'string') continue;
    testOn[kit](`${title} passes on the ${kit} kit`, async (t) => {
      const { report, paths } = await judgeOnKit(kit, edits, variant);
      t.deepEqual(await ownFailures(kit, variant, report), []);
      t.deepEqual(variant.paths.filter((path) => !paths.includes(path)), [], 'the run has not taken these paths');
      t.not(report.summary.passed, 0);
      if (variant.notRun === undefined) return;
      t.regex(report.not_run?.find(({ check }) => check === variant.notRun)?.why ?? '', /^its situation did not arise/);
    });
  }
}

withGo('the report names the excuse of a halt at a damaged sidecar', async (t) => {
  const { report } = await judgeOnKit('go', HALTS_IN_MEMORY.go, HALTS_IN_MEMORY);
  t.like(report.excused?.[0], { check: 'invariants/i10-replay-total', excuse: 'damage', name: 'damaged-sidecar' });
});

const RESTORES = restoresSnapshot();
const LOSES_WRITES = restoresSnapshot('state.Chain = n.state.Chain', 'state.chain = this.fsm.state.chain;');
const NO_CHAIN: Record<Kit, Edit> =
  { go: GO.stateReport('s.Chain = nil'), typescript: ['base/node.js', 'chain: fsm.state.chain,', ''] };
const NO_REGISTRY: Record<Kit, Edit> =
  { go: GO.stateReport('return s'), typescript: ['base/node.js', 'registry:', 'unused:'] };
const NO_GAP = ['lost-plaintext-state', 'lost-state', 'older-state'].map((name) => `compaction/${name}/no-gap`);

for (const kit of KITS) {
  testOn[kit](`a restore is not judged by the chain of the ${kit} kit`, async (t) => {
    const { report } = await judgeOnKit(kit, [...LOSES_WRITES[kit], NO_CHAIN[kit]], { run: NO_GAP });
    t.deepEqual(report.not_run?.map(({ check }) => check).sort(), NO_GAP);
    t.regex(report.not_run?.[0]?.why ?? '', /the content of a restored state.*keep the chain in your state machine/);
  });

  testOn[kit](`a restore with its own chain needs no registry on the ${kit} kit`, async (t) => {
    const { report } = await judgeOnKit(kit, [...RESTORES[kit], NO_REGISTRY[kit]], { run: NO_GAP });
    t.deepEqual(report.failures.filter(({ check }) => /no-gap|no-sealed-bytes/.test(check)), []);
    t.deepEqual(report.not_run ?? [], []);
  });
}

for (const [title, [kit, edits, fails, more = []]] of Object.entries(TWINS)) {
  testOn[kit](`${title} fails`, async (t) => {
    const run = fails.filter((check) => !check.startsWith('invariants/')).concat(more);
    const { report } = await judgeOnKit(kit, edits, { run });
    t.deepEqual(fails.filter((id) => !report.failures.some(({ check }) => check === id)), []);
  });
}

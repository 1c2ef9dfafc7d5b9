/** What a run says of a store that lacks a part of the design: it names the part, and no finding that needs it. */
import test from 'ava';
import pc from 'picocolors';
import { referenceAdapter } from '../../../conformance/adapters/reference/adapter.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import { serve, type OperationHandlers } from '../../../conformance/adapters/serve.js';
import { canExpose, withAbsentEpochs } from '../../../conformance/runner/report/design-parts.js';
import { startsServed } from '../../../conformance/driver/process/in-process.js';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { tally } from '../../../conformance/runner/report/tally.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { designOf } from '../../../src/node/design.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { judged } from '../../support/puppet-run.js';
import { failuresIn } from '../../support/explore.js';

const library = loadSuite();

/** The reference, with these fields of its state replaced. Undefined leaves one out. */
function startWith(fields: object, composition: 'repaired' | 'proposal' = 'repaired') {
  const adapter = referenceAdapter(nodeAead, designOf(compositions[composition]), { virtual: true });
  const state: OperationHandlers['state'] = async (args, node) =>
    ({ applied: '0', ...await adapter.operations?.state?.(args, node), ...fields });
  const handlers = { ...adapter, operations: { ...adapter.operations, state } };
  return startsServed({ serveCommand: (_args, streams) => serve(handlers, streams) });
}

async function ran(run: readonly string[], fields: object, composition?: 'proposal') {
  const start = startWith(fields, composition);
  const { report, events } = await judged(['-', '-'], library, { run, skip: ['invariants/*'], start, slow: 100 });
  return { report, printed: consoleOf(tally(events), report, null, pc.createColors(false)) };
}

test('a finding is not exposed in a store without the part that has the flaw', async (t) => {
  const exposed = async (fields: object) =>
    (await ran(['holes/{h1,h2,h11,h16}/*'], fields, 'proposal')).report.holesExposed.join(' ');
  t.is(await exposed({}), 'H1 H2 H11 H16');
  t.is(await exposed({ sidecar: undefined }), 'H1 H2 H16');
  t.is(await exposed({ sidecar: null }), 'H1 H2 H16');
  t.is(await exposed({ gate: { users: 'open', admins: 'open' } }), 'H1 H11 H16');
});

test('to install a snapshot that the spec wants refused does not expose H16: it may carry the keys', async (t) => {
  const refusals = ['holes/h16/no-snapshot-*', 'snapshot/keys-missing/refused-without-keys'];
  const { report } = await ran(refusals, {}, 'proposal');
  t.deepEqual([report.summary.failed, report.holesExposed], [2, []]);
  t.true(canExpose('H16', { id: 'holes/h16/does-not-halt', clause: '', cases: 1, required: true, run: 'sent' }, []));
});

test('a wrong field of an absent part exposes nothing', async (t) => {
  const { report } = await ran(['cutover/first-wins/index-stays'], { sidecar: null });
  t.deepEqual([report.summary.failed, report.holesExposed], [1, []]);
});

test('failures about an absent part come last, and are not called unreached', async (t) => {
  const { printed } = await ran(
    ['cutover/first-wins/*', 'cutover/recorded/switch-on'], { sidecar: undefined, registry: undefined, wrap: false },
  );
  t.regex(printed, /^FAIL cutover\/recorded\/switch-on/);
  t.regex(printed, /^UNSUPPORTED cutover\/first-wins\/index-stays/m);
  t.notRegex(printed, /not reached|stopped before/);
  t.regex(printed, /^The store shows no "sidecar", "registry" in its state\. That probably fails 4 checks/m);
});

test('a saved answer without the field is not called a mistake of the scenario', async (t) => {
  const { report } = await ran(['replay/from-below-the-cutover/same-end'], { registry: undefined });
  t.regex(report.failures[0]?.got ?? '', /^an earlier answer \(saved as "\w+"\) without "registry"$/);
});

test('bytes of a nonce are not called an epoch where the store has no epochs', (t) => {
  const step = { number: 9, node: 'n1', op: 'admit' };
  const failure = { kind: 'answer', member: 'epoch', expected: '22540', got: '21289', step } as const;
  t.regex(withAbsentEpochs(failure, ['epochs']).got, /^21289 \(bytes of the nonce: the store reports no epochs/);
  t.is(withAbsentEpochs(failure, ['sidecar']), failure);
});

test('a state without keys or registry is no difference in a random history', async (t) => {
  const found = (fields: object) =>
    failuresIn({ command: ['-', '-'], start: startWith(fields), profile: 'repaired' }, 1, 2);
  t.deepEqual(await found({ keys: undefined, registry: undefined }), []);
  t.notDeepEqual(await found({ keys: [] }), []);
});

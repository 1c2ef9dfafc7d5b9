/** A store whose log entries have another layout: what it is asked for, what is left out for it, and what a wrong answer still costs. */
import test from 'ava';
import pc from 'picocolors';
import { serve, type AdapterHandlers } from '../../conformance/adapters/serve.js';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { isTranscript, type RunEvent } from '../../conformance/driver/events.js';
import type { Report } from '../../conformance/driver/report-schema.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { run } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { Refusal } from '../../src/base/errors.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { strayEnvelope } from '../../src/repair/stray-envelope.js';
import { ownLayoutAdapter } from '../support/own-layout.js';

const aead = await aeadProvider('node');

async function judged(adapter: AdapterHandlers, only: readonly string[] = []): Promise<{ readonly report: Report; readonly printed: string }> {
  const events: RunEvent[] = [];
  const report = await run({
    library: loadSuite(), profile: 'repaired', run: only, skip: [], seed: '5e1f02', slow: 10, out: null, command: ['-', '-'],
    start: startsServed({ serveCommand: (_args, streams) => serve(adapter, streams) }),
    onEvent: (event) => { if (!isTranscript(event)) events.push(event); },
  });
  return { report, printed: consoleOf(tally(events), report, null, pc.createColors(false), { figures: true }) };
}

const COMPARE = ['dispatch/nothing-recorded/bytes-as-they-stand', 'dispatch/sealed-at-or-below/below-stays-closed'];

test('the reference with another entry layout conforms at level L2, without the checks that compare wrapped bytes', async (t) => {
  const { report, printed } = await judged(ownLayoutAdapter(aead));
  t.deepEqual(report.failures.filter(({ required }) => required).map(({ check, got }) => `${check}: ${got}`), []);
  const { summary: { passed, total } } = report;
  t.log(`${passed} of ${total} required checks passed, ${COMPARE.length} were left out`);
  t.is(report.verdict, 'conformant');
  t.is(passed, total);
  t.true(total > 800, `${total} checks`);
  t.true(printed.includes(`note: left out, since the adapter declares "wire": "own": ${COMPARE.join(', ')}\n`), printed);
  t.true(printed.includes('not declared: the entry layout of the suite (2 checks)'), printed);
  t.true(report.headline.includes('without the entry layout of the suite'), report.headline);
});

test('undeclared it fails them, and those that want reasons of the envelope', async (t) => {
  // A replica that halts at a stray envelope never hands its bytes on, so no comparison could fail.
  const adapter = ownLayoutAdapter(aead, { strayEnvelope: () => null });
  const { report } = await judged({ ...adapter, hello: async (args) => ({ ...await adapter.hello(args), wire: undefined }) }, ['dispatch/**', 'halt/**']);
  const failed = new Set(report.failures.map(({ check }) => check));
  for (const check of [...COMPARE, 'halt/what-does-not-open/other-version']) t.true(failed.has(check), check);
});

test('in another layout, an envelope before the cutover may halt a replica only as a stray one', async (t) => {
  const refusal =
    new Refusal('raft-unwrap-failed', { clause: 'base/raft-unwrap', field: 'key', expected: '', got: '' });
  const sniffing = ownLayoutAdapter(aead, { strayEnvelope: (...args) => strayEnvelope(...args) && refusal });
  // The translator learns the raft key in the scenario that is played first, and uses it in the second.
  const { report } = await judged(sniffing, ['replay/rejected-bootstrap/*', 'dispatch/nothing-recorded/*']);
  const failed = report.failures.filter(({ required }) => required).map(({ check }) => check);
  t.deepEqual(failed, ['dispatch/nothing-recorded/sealed-look-is-not-opened']);
});

test('an entry that does not open must halt the replica in any layout', async (t) => {
  const adapter = ownLayoutAdapter(aead);
  const { report } = await judged({
    ...adapter,
    operations: { ...adapter.operations, 'apply': async (args, node) => {
      const answer = await Promise.resolve(adapter.operations?.apply?.(args, node)).catch(() => undefined);
      return answer ?? { applied: '0', results: [] };
    } },
  }, ['halt/what-does-not-open/{flipped,key,plain}-*']);
  t.true(report.summary.failed > 5);
  t.is(report.summary.passed, 0);
});

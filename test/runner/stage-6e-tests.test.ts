/** `testStage6E` declares the tests of one run, and fails them as `cutcheck run` fails. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { testStage6E } from '../../conformance/index.js';
import { referenceCommand } from '../../conformance/driver/process/bundled.js';

type Options = Parameters<typeof testStage6E>[1];
const WHOLE = 'the verdict of the whole run';
const asProposed: Options = { command: referenceCommand({}, 'proposal'), jobs: 1, slow: 10 };

// Under ava itself, which fails a test that asserts nothing.
await testStage6E(test, { ...asProposed, profile: 'proposal', run: ['disk/log/*', 'proposal-envelope/decode/*'] });

/** By test: `passed`, or why it has failed or was skipped. */
async function outcomesOf(options: Options): Promise<Record<string, string>> {
  const outcomes: Record<string, string> = {};
  const bodies = new Map<string, (context: unknown) => Promise<void>>();
  const skip = (name: string) => { outcomes[name] = 'skipped'; };
  await testStage6E(Object.assign(bodies.set.bind(bodies), { skip }), options);
  for (const [name, body] of bodies) {
    outcomes[name] = 'passed';
    await body({ skip: (reason: string) => { outcomes[name] = reason; } })
      .catch((error: Error) => { outcomes[name] = error.message; });
  }
  return outcomes;
}

const upstream = { ...asProposed, command: referenceCommand({ composition: 'upstream' }, 'proposal') };
const FAILING = 'start/refused-starts/no-epoch-used-up';
const selection: Options = { ...upstream, profile: 'proposal', run: ['disk/log/*', FAILING] };

test.serial('one run fails the scenario and the verdict, and skips what is not required', async (t) => {
  let runs = 0;
  const outcomes = await outcomesOf({
    ...selection, run: ['disk/log/*', FAILING, 'holes/h1/no-replica-halts'],
    onProgress: ({ done }) => { runs += Number(done === 0); },
  });
  t.is(runs, 1);
  t.is(Object.keys(outcomes).length, 4);
  t.like(outcomes, { 'disk/log': 'passed', 'holes/h1 (the profile does not require it)': 'skipped' });
  t.regex(outcomes['start/refused-starts'] ?? '', /^FAIL [^]*again: cutcheck run/);
  t.regex(outcomes[WHOLE] ?? '', /^nonconformant/m);
});

test.serial('a known failure is skipped, and fails the verdict once it passes', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-tests-'));
  t.teardown(() => rmSync(home, { recursive: true }));
  const baseline = join(home, 'known.txt');
  writeFileSync(baseline, `${FAILING} answer\n`);
  t.deepEqual(await outcomesOf({ ...selection, baseline }),
    { 'disk/log': 'passed', 'start/refused-starts': `known failure: ${FAILING}`, [WHOLE]: 'passed' });
  t.regex((await outcomesOf({ ...selection, ...asProposed, baseline }))[WHOLE] ?? '', /passes now/);
});

test.serial('an adapter that does not start, no command and the profile safety are errors', async (t) => {
  await t.throwsAsync(outcomesOf({ command: ['./no-such-adapter'] }), { message: /no-such-adapter/ });
  await t.throwsAsync(outcomesOf({} as Options), { message: /^command: expected/ });
  await t.throwsAsync(outcomesOf({ ...asProposed, profile: 'safety' as never }), { message: /use testSafety/ });
});

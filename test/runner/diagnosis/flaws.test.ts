/** What a run says about the known flaws of the design: whom it blames, and which repair it names. */
import test from 'ava';
import pc from 'picocolors';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { reportPage } from '../../../conformance/runner/output/page.js';
import { ownFindings } from '../../../conformance/runner/scenarios/harm.js';
import { FINDING_REPAIRS } from '../../../spec/finding-repairs.js';
import { APPEND_RULE } from '../../../spec/finding-symptoms.js';
import { suiteOf } from '../../support/puppet-run.js';
import { runReference, suite } from '../../support/reference-run.js';
import { entries, keys } from '../../support/small-scenarios.js';

const BASIC = ['barrier/six-steps/*', 'cutover/recorded/*'];

test('a correct halt is blamed on the append, with the finding and its repair', async (t) => {
  const run = ['holes/{h1,h2,h5}/*', 'epochs/row-with-more-digits/*'];
  const { report, tallied } = await runReference(['--composition', 'proposal'], { run, skip: ['invariants/i8-*'] });
  const causeIn = (id: string) => report.causes?.find((cause) => cause.case === id);
  t.like(causeIn('holes/h1'), {
    check: 'holes/h1/no-replica-halts', clause: 'repair/no-halt', step: { node: 'n2', op: 'admit' },
    expected: 'n2 wraps every proposal after the cutover entry at 3',
  });
  t.regex(causeIn('holes/h1')?.finding ?? '', /^This scenario tests H1: /);
  t.regex(causeIn('holes/h1')?.repair ?? '', /wrap switch.*\(repair\/switch-by-apply\)\.$/);
  t.regex(causeIn('holes/h2')?.expected ?? '', /appends no plaintext after the cutover entry/);
  t.regex(causeIn('holes/h5')?.expected ?? '', /appends no second cutover entry/);
  t.regex(causeIn('epochs/row-with-more-digits')?.got ?? '', /local-epoch-rollback/);
  t.regex(consoleOf(tallied, report, null, pc.createColors(false)), /1 more cause.*\n.*\n +expected .*\n +got /);
});

/** The console with `--figures`, and the text of report.html. */
async function outputsOf(flags: readonly string[], run: string[], profile: 'proposal' | 'repaired' = 'repaired') {
  const { report, tallied } = await runReference(flags, { run, profile });
  const printed = consoleOf(tallied, report, null, pc.createColors(false), { figures: true });
  const page = reportPage({ ...tallied, plan: null }, report, new Map(), new Map()).replace(/<script[^]*/, '');
  return [printed, page].map((text) => text.replace(/\s+/g, ' '));
}

test.serial('a store with a basic bug is told of its harm, and of no known flaw or repair', async (t) => {
  const runs = [
    ['without-cutover-entry-plain', 'barrier/six-steps/*', 'holes/{h1,h7,h21}/*'],
    ['without-strict-greater', 'cutover/recorded/*', 'holes/{n6,h13b}/*'],
    // The selected check passes, and a later one shows the bug.
    ['without-cutover-entry-plain', 'barrier/six-steps/plain-before', 'holes/h1/*'],
  ];
  for (const [mutant = '', ...run] of runs) {
    for (const text of await outputsOf(['--mutant', mutant], run)) {
      t.notRegex(text, /(\d|the) known flaw|\b[HN]\d+[a-z]?\b|repair:/, mutant);
      t.regex(text, /without faults \(\S+\)\. In the scenarios of known flaws, a replica halted \(holes\//, mutant);
    }
  }
});

test('the published design and its implementation are told which scenarios of flaws they fail', async (t) => {
  const run = [...BASIC, 'holes/{h2,h5}/*', 'gate/ends-with-the-term/*'];
  for (const composition of ['proposal', 'upstream']) {
    for (const text of await outputsOf(['--composition', composition], run)) {
      t.regex(text, /repair: A leader makes two checks.*This store fails the scenarios of 2 known flaws/);
      t.notRegex(text, /store has|in this store|may be the cause/);
    }
  }
});

test('without the basic scenarios, a store only fails the scenario of a finding', async (t) => {
  const flags = ['--composition', 'proposal'];
  for (const text of await outputsOf(flags, ['holes/h2/*'], 'proposal')) {
    t.regex(text, /This store fails the scenario of H2: .* --profile repaired shows it/);
  }
  for (const text of await outputsOf(flags, ['holes/{h2,h5}/*'])) {
    t.regex(text, /This store fails the scenarios of 2 known flaws/);
    t.notRegex(text, /store has|in this store/);
  }
});

test('every finding with a scenario has its repair in a sentence', (t) => {
  const findings = suite.scenarios.flatMap(({ scenario }) => ownFindings(scenario));
  t.deepEqual(findings.filter((id) => FINDING_REPAIRS[id] === undefined), []);
});

test('under proposal, a failing run names the harm, and an accepted deviation comes last', async (t) => {
  const run = [...BASIC, 'holes/{h2,h3,h24}/*', 'intake/callers-at-a-hold/*', 'gate/ends-with-the-term/*'];
  const { report, tallied } = await runReference(['--composition', 'upstream'], { run, profile: 'proposal' });
  const printed = consoleOf(tallied, report, null, pc.createColors(false)).replaceAll('\n', ' ');
  t.regex(printed, /^FAIL .* halted, a write was lost, a nonce repeated\. The worst of those flaws is H2: /);
  t.deepEqual(report.causes?.map((cause) => [cause.case, cause.note !== undefined]),
    [['holes/h3', false], ['gate/ends-with-the-term', false], ['intake/callers-at-a-hold', true]]);
});

test('a cutover after a rejected rotation breaks no invariant', async (t) => {
  const rotation = { key: 'raft-2', purpose: 'raft', wrapped: 'broken', proposer: { node: 'n1', epoch: 0 } } as const;
  const library = suiteOf({
    id: 'toy/rejected', keys: { ...keys, 'raft-2': 9 }, entries: { ...entries, bad: { plain: { rotation } } },
    steps: [
      { on: 'n1', op: 'open' },
      { on: 'n1', op: 'append', entries: ['boot', 'a', 'bad', 'cut'] },
      { on: 'n1', op: 'commit', to: 'last' },
      { on: 'n1', op: 'apply' },
      { on: 'n1', op: 'snapshot.header' },
    ],
    crashable: true,
  });
  const { report } = await runReference([], { library });
  t.deepEqual([report.verdict, report.failures], ['conformant', []]);
});

test.serial('the console has the composition, the harm of the printed steps, and the whole rule', async (t) => {
  const printed = async (composition: string, profile: 'proposal' | 'repaired') => {
    const options = ['--composition', composition];
    const { tallied, report } =
      await runReference(options, { run: ['holes/h2/*', 'holes/h3/*'], profile, again: { options, command: null } });
    return { report, text: consoleOf(tallied, report, null, pc.createColors(false)) };
  };
  const { report, text } = await printed('upstream', 'repaired');
  t.regex(text, /^nonconformant: .*\(profile repaired, composition upstream\)/m);
  t.notRegex(report.headline, /upstream/);
  t.like(report.causes, [{ harm: 'halt', repair: `${APPEND_RULE} (repair/append-rule).` }, { harm: 'lost-write' }]);
  t.regex(text, /accounts for \d+ checks: \S+(, \S+)*, …$/m);
  t.notRegex((await printed('proposal', 'proposal')).text, /composition proposal\)/);
});

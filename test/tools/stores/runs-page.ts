/** runs.md in the folder of a store: the cause and the counterexample of each finding, and the details of each run. */
import { count, shellWords } from '../../../spec/common/text.js';
import { witnessLine } from './bugs.js';
import { casesIn, isUnexplained, readDigest, readReplay, type Digest } from './digest.js';
import type { Finding, Run, Store } from './manifest.js';
import { bullets, linkTo, pageOf, plain, quoted, table, wrapped } from './markdown.js';
import { CRASH_BUDGET } from './run.js';

const RESULTS = '../../../../docs/results.md';

interface Result { readonly run: Run; readonly digest: Digest | null }

/** @throws InputError */
const resultsOf = (store: Store): Result[] => store.runs.map((run) => ({ run, digest: readDigest(store, run) }));

/** How often the whole runs have met the finding, without its own scenario. */
function metBy(finding: Finding, results: readonly Result[]): string {
  const met = results.flatMap(({ run, digest }) => {
    const groups = digest?.failures.filter(({ findings }) => findings.includes(finding.id)) ?? [];
    const shared = groups.filter(({ findings }) => findings.length > 1);
    const others = [...new Set(shared.flatMap(({ findings }) => findings))].filter((id) => id !== finding.id);
    const links = others.map((id) => linkTo(id)).join(' or ');
    const doubt = shared.length === 0 ? '' : ` (${casesIn(shared)} could also be ${links})`;
    return groups.length === 0 ? [] : [`${count(casesIn(groups), 'case')} of ${linkTo(run.id)}${doubt}`];
  });
  if (met.length > 0) return `Its message appears in ${met.join(' and ')}.`;
  return results.some(({ run, digest }) => run === finding.run && digest !== null)
    ? 'The recorded runs have not met it; only its own scenario does.'
    : `The run ${linkTo(finding.run.id)} is not recorded.`;
}

function findingBlocks(store: Store, finding: Finding, results: readonly Result[]): string[] {
  const { id, title, cause, caveats, issue, run, witness, scenario } = finding;
  const replayed = readReplay(store, finding);
  return [
    `### ${id}`,
    wrapped(`**${plain(title)}.** ${plain(cause)}${issue === undefined ? '' : ` See [the public thread](${issue}).`}`),
    ...caveats.length === 0 ? [] : [bullets(caveats.map(plain))],
    ...replayed === null ? ['Its steps are not recorded.'] : [
      'The counterexample:',
      replayed.steps.map((step, at) => wrapped(`${at + 1}. ${plain(step)}`, '    ')).join('\n'),
      quoted(`Violated "${replayed.property.replaceAll('-', ' ')}": ${replayed.message}`),
    ],
    bullets([
      ...witness === undefined ? [] : [witnessLine(store, finding)],
      metBy(finding, results),
      `Replay [its scenario](${scenario}) with \`npm run stores -- ${run.id} --findings\``,
    ]),
  ];
}

function unexplainedBlocks(results: readonly Result[]): string[] {
  const blocks = results.flatMap(({ run, digest }) =>
    (digest?.failures ?? []).filter(isUnexplained).flatMap((group) => [
      wrapped(`${count(group.cases, 'case')} of ${linkTo(run.id)}, such as ${plain(group.case)}:`),
      quoted(group.message),
    ]));
  return blocks.length === 0 ? [] : [
    '## Unexplained failures',
    'No finding explains these failures. The fault may be in the adapter, in the suite or in the store.', ...blocks,
  ];
}

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** A limit of the profile is the same in every report, so the page links to the spec instead. */
const isOfProfile = (gap: string): boolean => /: (beyond the profile|the model of the disk has none)$/.test(gap);

/** The gaps and notes that every recorded run of a store has. The page gives them once. */
function sharedBy(results: readonly Result[]): Pick<Digest, 'not_tested' | 'notes'> {
  const digests = results.flatMap(({ digest }) => digest ?? []);
  const inAll = (field: 'not_tested' | 'notes'): string[] =>
    (digests[0]?.[field] ?? []).filter((text) => digests.every((digest) => digest[field].includes(text)));
  return { not_tested: inAll('not_tested'), notes: inAll('notes') };
}

const noteLine = (note: string): string => `**Note:** ${plain(note.replace(/^Note, /, ''))}`;

function gapBlocks(heading: string, all: readonly string[]): string[] {
  const gaps = all.filter((gap) => !isOfProfile(gap));
  return gaps.length === 0 ? [] : [heading, bullets(gaps.map(plain))];
}

/** Properties with the same result share a row. */
const propertyRows = ({ properties }: Digest): string[][] => [...new Set(Object.values(properties))].map((result) =>
  [Object.keys(properties).filter((name) => properties[name] === result).join(', '), result].map(plain));

function runBlocks({ run, digest }: Result, shared: ReturnType<typeof sharedBy>): string[] {
  const flags = run.args.length === 0 ? '' : ` Flags of the adapter: \`${shellWords(run.args)}\`.`;
  const head = [
    `### ${run.id}`,
    wrapped(`\`${run.module}\` ${digest?.version ?? run.version}: ${plain(run.title)}.${flags}`),
  ];
  if (digest === null) return [...head, `**Not recorded.** \`npm run stores -- ${run.id} --record\` records it.`];
  const { played, seconds, lines } = digest;
  const glue = lines.glue === 0 ? '' : `, and ${lines.glue} of reusable glue`;
  const adapterTime = seconds.adapter === null ? '' : `, ${seconds.adapter} s in the adapter`;
  const load = seconds.load === undefined ? '' : `, measured under a load average of ${seconds.load}`;
  return [
    ...head,
    table(['property', 'result'], propertyRows(digest)),
    bullets([
      `**Played:** ${count(played.scenarios, 'scenario')} and ${count(played.schedules, 'schedule')}, of which `
        + `${played.failed} failed. [Known failures](recorded/${run.id}.txt).`,
      ...Object.entries(digest.reached).map(([name, text]) => `**${plain(capitalized(name))}:** ${plain(text)}.`),
      `**Cost:** ${lines.adapter} lines of Go${glue}. `
        + `CPU time: ${seconds.runner} s in the runner${adapterTime}${load}.`,
      `**Recorded:** ${digest.date}, with cutcheck ${digest.cutcheck} and ${plain(digest.go)}, on `
        + `${plain(digest.machine)}.`,
      ...digest.notes.filter((note) => !shared.notes.includes(note)).map(noteLine),
    ]),
    ...gapBlocks('Not tested in this run:', digest.not_tested.filter((gap) => !shared.not_tested.includes(gap))),
  ];
}

function crashCell({ crash_states: states }: Digest): string {
  if (states === null) return 'not run';
  return states.checked === 0 ? 'not tested' : `${states.checked} of ${states.found}`;
}

function verdictCell({ verdict, failures, properties }: Digest): string {
  const untested = Object.keys(properties).filter((name) => properties[name] === 'not tested');
  if (verdict === 'conformant') return untested.length === 0 ? 'passes' : `passes; ${untested.join(', ')} not tested`;
  // A message that fits two findings proves neither, so it is named unless both are certain from other failures.
  const certain = failures.flatMap(({ findings }) => findings.length === 1 ? findings : []);
  const named = failures
    .filter(({ findings }) => findings.length === 1 || findings.some((id) => !certain.includes(id)));
  const findings = [...new Set(named.map((group) => group.findings.join(' or ')))].sort();
  const unexplained = casesIn(failures.filter(isUnexplained));
  return `fails: ${[...findings, ...unexplained > 0 ? [`**${unexplained} unexplained**`] : []].join(', ')}`;
}

function runRow({ run, digest }: Result): string[] {
  if (digest === null) return [linkTo(run.id), '**not recorded**', '', ''];
  const cases = digest.played.scenarios + digest.played.schedules;
  return [linkTo(run.id), verdictCell(digest), `${cases}`, crashCell(digest)];
}

const verdictBlocks = (results: readonly Result[]): string[] => [
  table(['run', 'verdict', 'scenarios and random schedules', 'crash states checked'], results.map(runRow)),
  wrapped("The adapter imports its store as a pinned Go module. A verdict covers the part that runs under the suite's "
    + 'model of Raft, and says nothing about the rest of that product. A store with files gets a sample of '
    + `${CRASH_BUDGET} crash states, so a run can miss a bug that its own scenario shows. Two ids with "or" between `
    + 'them mark a failure whose message fits both. The spec lists what the profile '
    + '[never tests](../../../../spec/safety/properties.md#never-tested).'),
];

const commandBlocks = ({ name }: Store): string[] => [
  '## Run it again',
  wrapped('Run the commands of this page in the root of a clone. They need Linux, Go 1.26, gcc, g++ and strace. A run '
    + 'exits with 0 if it fails exactly as its list of known failures says, and each failure is one of those above. '
    + 'Builds and reports stay in `dist/stores`. The full tier of CI replays every counterexample, runs its witness, '
    + 'and plays a few cases of each run.'),
  table(['command', 'effect'], [
    [`\`npm run stores -- ${name}\``, 'confirms the counterexamples, and plays every run'],
    ['`npm run stores -- RUN`', 'the same for one run'],
    [`\`npm run stores -- ${name} --findings\``, 'only replays the counterexamples, and runs their witnesses'],
    [`\`npm run stores -- ${name} --run 'safety/restart/*'\``, 'plays only some cases, without crash states'],
  ]),
];

const FINDINGS_NOTE = wrapped('A *witness* is a test that shows a bug without cutcheck. In a counterexample, the step '
  + '"crashes and restarts" is a clean stop and start. A real crash names its moment, as in "crashes while it starts". '
  + `[These caveats](${RESULTS}#bugs-in-public-code) hold for all findings.`);

export function runsPage(store: Store): string {
  const results = resultsOf(store);
  const shared = sharedBy(results);
  const findings = store.findings.flatMap((finding) => findingBlocks(store, finding, results));
  return pageOf([
    `<!-- Made by "npm run generate" from store.json and recorded/. -->\n# Runs on ${plain(store.title)}`,
    wrapped(`These are the details behind [the results](${RESULTS}), from [this adapter](README.md).`),
    bullets([`**Real:** ${plain(store.real)}`, `**Imitated:** ${plain(store.imitated)}`]),
    ...store.caveat === undefined ? [] : [wrapped(plain(store.caveat))],
    ...unexplainedBlocks(results),
    ...findings.length === 0 ? [] : ['## Findings', FINDINGS_NOTE, ...findings],
    '## Runs',
    ...verdictBlocks(results),
    wrapped("The adapter's CPU time is that of all "
      + 'child processes of the runner, strace among them, without the build. A note is no violation. A backup in a '
      + "note is a copy of the node's directory, not one made by the store's own backup tool."),
    ...shared.notes.length === 0 ? [] : ['In every run:', bullets(shared.notes.map(noteLine))],
    ...gapBlocks('Not tested in any run:', shared.not_tested),
    ...results.flatMap((result) => runBlocks(result, shared)),
    ...commandBlocks(store),
  ]);
}

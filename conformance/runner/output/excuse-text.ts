/** What the console and report.html say about the excuses of a run. Pure. */
import { count } from '../../../spec/common/text.js';
import { excuse as excuses, historyExcuse, type Excuse, type Excused } from '../../driver/events.js';
import { fitLine } from '../../shared/fit-line.js';
import { shapeOf } from '../report/symptoms.js';
import type { Tally } from '../report/tally.js';
import { labelled } from './wrap.js';

const SHOWN_ERRORS = 3;

const WORDS: Readonly<Record<Excuse, string>> = {
  profile: 'the profile', known: 'the list', skip: '--skip', run: '--run', milestone: '--milestone',
  'old-kit': 'the old kit', 'reference': 'the same violation in the reference', 'damage': 'damage to the node',
  'published-design': 'a flaw of the published design', 'illegal-step': 'a step that Raft forbids',
};

/** Correct stores need these too, so only the report and `--figures` show them. */
const isOfHistory = ({ excuse }: Excused): boolean => historyExcuse.safeParse(excuse).success;

/** Counts what is excused. Empty if nothing is. */
export function excusedSentence(excused: readonly Excused[]): string {
  const text = byExcuse(unlisted(excused).filter((one) => !isOfHistory(one)), counts);
  return text === '' ? '' : `Excused ${text}.`;
}

/** Names the broken invariants by their numbers. */
export function invariantLines(excused: readonly Excused[]): string[] {
  const text = byExcuse(excused.filter(({ what }) => what === 'invariant'), invariantNames);
  return text === '' ? [] : [`Broken invariants, excused ${text}.`];
}

/** Names all that `excusedSentence` counts. */
export function excusedList(excused: readonly Excused[]): string[] {
  const list = (heading: string, kind: Excused['what']): string[] => {
    const namesOf = (some: readonly Excused[]): string =>
      [...new Set(some.map((one) => kind === 'step' ? one.case : one.check))].join(' ');
    const text = byExcuse(unlisted(excused).filter(({ what }) => what === kind), namesOf);
    return text === '' ? [] : labelled('', `${heading}, excused ${text}.`);
  };
  return [...invariantLines(excused), ...list('Failed checks', 'check'), ...list('Stopped scenarios', 'step')];
}

/** The comparison with the list counts the known failures of checks. */
const unlisted = (excused: readonly Excused[]): Excused[] =>
  withoutRepeatedStops(excused).filter(({ what, excuse }) => excuse !== 'known' || what === 'invariant');

/** A stop that has failed a check is counted as that check. */
function withoutRepeatedStops(excused: readonly Excused[]): Excused[] {
  const cases = new Set(excused.filter(({ what }) => what === 'check').map((one) => one.case));
  return excused.filter((one) => one.what !== 'step' || !cases.has(one.case));
}

function byExcuse(excused: readonly Excused[], describe: (some: readonly Excused[]) => string): string {
  return excuses.options.flatMap((excuse) => {
    const text = describe(excused.filter((one) => one.excuse === excuse));
    return text === '' ? [] : `by ${WORDS[excuse]}: ${text}`;
  }).join('; ');
}

function invariantNames(excused: readonly Excused[]): string {
  const numbers = new Set(excused.flatMap(({ check = '' }) => /^invariants\/i(\d+)-/.exec(check)?.[1] ?? []));
  return [...numbers].map(Number).sort((left, right) => left - right).map((number) => `I${number}`).join(' ');
}

function counts(excused: readonly Excused[]): string {
  const distinct = (kind: Excused['what']): number =>
    new Set(excused.filter(({ what }) => what === kind).map(({ check }) => check)).size;
  const checks = distinct('check');
  const invariants = distinct('invariant');
  const stops = excused.filter(({ what }) => what === 'step').length;
  return [
    ...checks === 0 ? [] : [count(checks, 'check')],
    ...invariants === 0 ? [] : [count(invariants, 'invariant')],
    ...stops === 0 ? [] : [`${count(stops, 'scenario')} that stopped early`],
  ].join(', ');
}

/** An exception or a hang is a bug even if `--skip` excuses it, so each is printed with its place. */
export function errorLines(excused: readonly Excused[], { faults }: Tally): string[] {
  const errors = new Map<string, string[]>();
  for (const { case: id, what, kind, got, excuse } of excused) {
    const isError = what === 'step' ? kind !== 'setup' : kind === 'fault';
    if (!isError || excuse === 'known' || excuse === 'old-kit') continue;
    const { message = got, stack: [place] = [] } = (kind === 'fault' ? faults.get(id) : undefined) ?? {};
    const heading = `Error in ${id}${place === undefined ? '' : ` at ${place}`}, excused by ${WORDS[excuse]}:`;
    const signature = `${place ?? ''} ${shapeOf(message)}`;
    if (!errors.has(signature)) errors.set(signature, [heading, fitLine('  ', message, '')]);
  }
  const hidden = errors.size - SHOWN_ERRORS;
  const rest = hidden > 0 ? [`"excused" in report.json has ${count(hidden, 'more error')}.`] : [];
  return [...[...errors.values()].slice(0, SHOWN_ERRORS).flat(), ...rest];
}

/**
 * Compares a run of any profile with its list of known failures, and derives the exit code and the console text. Pure.
 */
import { count, printable } from '../../spec/common/text.js';
import { isAdapterCheck, type KnownFailure } from './events.js';
import type { Report, Verdict } from './report-schema.js';

/**
 * Compares a run with its list. A known failure that the run has not tested never counts as repaired.
 *
 * @param failing the failing checks, each with its differences from the list
 * @param passing true if the run has tested a listed check and it passes; otherwise the listed cases that pass. A race
 *   can pass by luck, so `passed-race` is reported, but does not count as a difference
 */
export function compareWith(
  { file, known }: { readonly file: string; readonly known: readonly KnownFailure[] },
  failing: ReadonlyMap<string, readonly Differing[]>,
  passing: (listed: KnownFailure) => true | 'passed-race' | string[],
): Compared {
  const differing = [...failing.values()].flat();
  const races: string[] = [];
  let untested = 0;
  for (const one of new Map(known.map((each) => [each.check, each])).values()) {
    const { check, fails } = one;
    const cases = passing(one);
    if (one.gone === true) differing.push({ check, is: 'gone', known: fails });
    else if (cases === true) differing.push({ check, is: 'passes', known: fails });
    else if (cases === 'passed-race') races.push(check);
    else {
      if (cases.length > 0) differing.push({ check, is: 'passes', known: fails, cases });
      if (!failing.has(check)) untested += 1;
    }
  }
  const same = [...failing.values()].filter(({ length }) => length === 0).length;
  return { file, differing, same, untested, ...races.length > 0 && { passed_races: races } };
}

export type Compared = NonNullable<Report['baseline']>;
export type Differing = Compared['differing'][number];

/** The prefixes of failure kinds that only a crash run, or only a random history, has shown. */
export const ONLY = { crash: 'crash:', drawn: 'drawn:' } as const;

/** The signature of a failure in the list: its distinct kinds and then its reasons, each sorted. */
export const wordsOf = (kinds: readonly string[], reasons: readonly string[]): string => [kinds, reasons].flatMap((words) => [...new Set(words)].sort()).join(' ');

/** Does the list record each failing case of this check, rather than only the check? */
export const isByCase = (check: string): boolean => /^(invariants|crashes)\//.test(check) || isAdapterCheck(check);

/**
 * Normalises a case id for the list, to one word in lower case. A crash case keeps only its scenario and first crash
 * point, since the node, the disk and the hit that fails can change with the seed.
 */
export const listedCase = (id: string): string =>
  id.replace(/@(?:n\d+(?:\/[^:]*)?:)?(?:virtual:)?(.*?)#\d.*$/, '@$1').replace(/\s/g, '_').toLowerCase();

export const STAMP = /^\s*#\s*Recorded with cutcheck (\d+(?:\.\d+)*)/i;

/** Normalises the name of a data race: lower case, with its two functions sorted. */
export const raceKey = (name: string): string => name.toLowerCase().trim().split(/\s+/).sort().join(' ');

/** The key of the data race that a line `#data-race NAME` lists. */
export function dataRaceIn(line: string): string | undefined {
  const [, name] = /^\s*#data-race\s+([^\s#].*?)\s*(?:\s#.*)?$/i.exec(line) ?? [];
  return name === undefined ? undefined : raceKey(name);
}

/** Returns the signature of each failing case, by its normalised id. */
export function failingCases(
  failures: readonly { readonly case: string; readonly kind: string }[],
): Map<string, string> {
  const kinds = new Map<string, string[]>();
  for (const { case: id, kind } of failures) kinds.set(listedCase(id), [...kinds.get(listedCase(id)) ?? [], kind]);
  return new Map([...kinds].map(([id, of]) => [id, wordsOf(of, [])]));
}

/** Has the run a failure that the list does not have, or has with another signature? */
export const hasNews = (compared: Compared | undefined): boolean =>
  compared?.differing.some(({ is }) => is === 'new' || is === 'changed') === true;

/**
 * Returns the exit code of a run. A usage or input error (2) takes precedence, and is handled elsewhere.
 *
 * @param baseline the comparison with a list. The code is then 1 for a new or changed failure, 3 if the list is merely
 *   out of date, and otherwise 0
 */
export function exitCodeOf(verdict: Verdict, baseline?: Report['baseline']): number {
  if (baseline === undefined || verdict === 'not-driven' || verdict === 'nothing-ran') return { 'conformant': 0, 'nonconformant': 1, 'not-driven': 4, 'nothing-ran': 5 }[verdict];
  return hasNews(baseline) ? 1 : baseline.differing.length > 0 ? 3 : 0;
}

const LABELS: Readonly<Record<Differing['is'], string>> = {
  new: 'new failure', changed: 'fails in another way', passes: 'passes now', gone: 'no such check',
};

/** Describes one difference, with a line for each affected case. */
function linesOf({ check, is, known, now, cases, since, message, problems, data_race: race }: Differing): string[] {
  const start = `${LABELS[is]}: ${printable(check, is === 'gone' ? 100 : Infinity)}`;
  const novelty = /^safety\/(crash|power-loss)\//.test(check) ? 'the sample of crash states' : 'its case';
  const isNewCase = since === undefined ? '' : `; ${novelty} is new in cutcheck ${since}, and the list is older`;
  if (message !== undefined) return [`${start}: ${printable(message, 200)}${isNewCase}`];
  if (race !== undefined) return [`${start}: #data-race ${printable(race, 400)}`];
  const how = is === 'new' ? ` (${problems?.join(', ') ?? now}${isNewCase})`
    : is === 'changed' ? ` (known: ${known}; now: ${now})` : '';
  return cases?.map((id) => `${start} in ${printable(id, 200)}${isNewCase}`) ?? [`${start}${how}`];
}

const REMEDY: Readonly<Record<Differing['is'], string>> = {
  new: 'correct these failures, or add them to the list', changed: 'look at what has changed, then correct the failures or the list', passes: 'delete these from the list', gone: 'delete these from the list, or correct their ids',
};

const RACE_REMEDY = 'a race can pass by luck, so --record keeps its lines: delete them once you have fixed it';

/** Names the command that records the list, for advice. `--last-failed` refuses `--record`. */
export const recordingCommand = (isRerun: boolean): string =>
  isRerun ? 'a run with --record in place of --last-failed' : 'the same command with --record';

/**
 * The console text of a comparison: the differences grouped by kind, each group with its remedy, and then a summary.
 */
export function comparedLines(compared: Compared, isRerun = false): string[] {
  const { file, differing, same, untested, passed_races: races = [] } = compared;
  const kinds = Object.keys(LABELS) as Differing['is'][];
  const lines = kinds.flatMap((is) => {
    const of = differing.filter((one) => one.is === is);
    return of.length === 0 ? [] : [...of.flatMap(linesOf), `  → ${REMEDY[is]}`];
  });
  if (races.length > 0) lines.push(...races.map((check) => `passed in this run: ${check}`), `  → ${RACE_REMEDY}`);
  const passed = races.length === 0 ? '' : `, ${count(races.length, 'race')} passed`;
  const rest = untested === 0 ? passed : `${passed}, ${untested} not tested in this run`;
  const advice = `${recordingCommand(isRerun)} writes the list again, and keeps your remarks.`
    .replace(/^./, (first) => first.toUpperCase());
  return [...lines, ...differing.length === 0 ? [] : [advice], `${file}: ${count(same, 'known failure')}${rest}, ${differing.length === 0 ? 'and nothing else' : `${differing.flatMap(linesOf).length} to look at`}`];
}

/** Summarises how `--record` has changed the list. */
export function recordedWords({ file, differing, same, untested, passed_races: races = [] }: Compared): string {
  const of = (...kinds: readonly Differing['is'][]): Differing[] => differing.filter(({ is }) => kinds.includes(is));
  const gone = of('passes', 'gone');
  const partOf = ({ cases, message }: Differing): string =>
    message !== undefined ? 'a message of ' : cases === undefined ? '' : `${count(cases.length, 'case')} of `;
  const named = (one: Differing): string => `${partOf(one)}${printable(one.check, 100)}`;
  const added = new Set(of('new', 'changed').map(({ check }) => check));
  const deleted = gone.length === 0 ? '' : `, and without ${gone.map(named).join(', ')}`;
  const kept = races.length === 0 ? '' : ` ${count(races.length, 'listed race')} passed, but ${RACE_REMEDY}.`;
  return `${file} has ${count(same + untested + races.length + added.size, 'known failure')} now: ${of('new').length} new, ${of('changed').length} changed${deleted}.${kept}`;
}

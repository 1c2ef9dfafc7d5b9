/**
 * Patterns over check ids: parts between slashes, `*` within a part, `**` over parts. `@FILE` stands for the patterns
 * in a file, one a line, `#` before a comment. `clause:` before a pattern stands for the checks of the clauses that it matches.
 * A pattern that matches no check selects everything below it. If that is nothing too, it throws: a selection is never
 * empty by mistake.
 */
import { existsSync, statSync } from 'node:fs';
import picomatch from 'picomatch';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { didYouMean } from '../shared/nearest.js';
import { readText } from '../shared/read-text.js';
import { findingPage } from '../shared/finding-pages.js';

/** Before the ids of vectors and scenarios that were added. */
const ADDED = 'extra/';
/** Before the id of a clause. */
export const OF_CLAUSE = 'clause:';

/** `from` names the flag, or the file and line, for messages. */
export interface Pattern { readonly text: string; readonly from: string }

/** Patterns as the user gave them, or as `readPatterns` has read them. */
export type Patterns = readonly (string | Pattern)[];

/** The clauses of checks, by their ids. */
type Clauses = ReadonlyMap<string, string>;

/** The ids that are meant. @throws UsageError or InputError naming the pattern or the file */
export function selectIds(
  ids: readonly string[], run: Patterns, skip: Patterns, clauses: Clauses = new Map(),
): ReadonlySet<string> {
  const meant = matching(ids, '--run', run, clauses);
  const left = matching(ids, '--skip', skip, clauses);
  return new Set(ids.filter((id) => (run.length === 0 || meant.has(id)) && !left.has(id)));
}

/** The ids that these `--run` patterns match. A pattern may match nothing, and names no file. @throws UsageError */
export function matchedIds(ids: readonly string[], run: readonly string[], clauses: Clauses): ReadonlySet<string> {
  const known = new Set(ids);
  return new Set(run.flatMap((text) => known.has(text) ? text : hitsOf(ids, { text, from: '--run' }, clauses)));
}

/** The patterns of a flag, with those in its files. @throws InputError */
export const readPatterns = (flag: string, given: Patterns): Pattern[] =>
  given.flatMap((each) => typeof each === 'string' ? expand(flag, each) : each);

/** The same as text. It skips a pipe, which can be read only once. @throws InputError */
export function peekPatterns(flag: string, given: readonly string[]): string[] {
  const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();
  const readable = given.filter((each) => !each.startsWith('@') || isFile(each.slice(1)));
  return readPatterns(flag, readable).map(({ text }) => text);
}

function matching(ids: readonly string[], flag: string, given: Patterns, clauses: Clauses): ReadonlySet<string> {
  const known = new Set(ids);
  const found = new Set<string>();
  for (const { text, from } of readPatterns(flag, given)) {
    // `--last-failed` gives hundreds of ids, which need no matcher.
    const hits = known.has(text) ? [text] : hitsOf(ids, { text, from }, clauses);
    if (hits.length === 0) {
      throw new UsageError(`${from}: the pattern "${text}" matches no check ${hintOf(ids, { text, from }, clauses)}`);
    }
    for (const id of hits) found.add(id);
  }
  return found;
}

function hitsOf(ids: readonly string[], { text, from }: Pattern, clauses: Clauses): string[] {
  const isOfClause = text.startsWith(OF_CLAUSE);
  const glob = isOfClause ? text.slice(OF_CLAUSE.length) : text;
  const select = (pattern: string): string[] => {
    const matches = matcher(pattern, from);
    return ids.filter((id) => matches(isOfClause ? clauses.get(id) ?? '' : id));
  };
  const hits = select(glob);
  return hits.length > 0 ? hits : select(`${glob.replace(/\/$/, '')}/**`);
}

/** `a`, `a/b` and `a/b/c` for the id `a/b/c`. */
const prefixesOf = (id: string): string[] => id.split('/').map((_, at, parts) => parts.slice(0, at + 1).join('/'));

/** What the user may have meant by a pattern that matches nothing. */
function hintOf(ids: readonly string[], { text, from }: Pattern, clauses: Clauses): string {
  const matchesAfter = (prefix: string): boolean => hitsOf(ids, { text: prefix + text, from }, clauses).length > 0;
  if (matchesAfter(ADDED)) return `(the ids of what you added begin with "${ADDED}": "${ADDED}${text}" matches)`;
  if (matchesAfter(OF_CLAUSE)) return `(it names a clause: "${OF_CLAUSE}${text}" matches)`;
  // The id that stands for a scenario's steps is in no list, so suggest the scenario.
  const names = text.startsWith(OF_CLAUSE) ? [...clauses.values()].map((clause) => OF_CLAUSE + clause)
    : ids.map((id) => id.replace(/\/steps\/all$/, ''));
  const list = ids[0]?.startsWith('safety/') === true ? 'cutcheck list --profile safety' : 'cutcheck list';
  const ofFinding = patternsOfFinding(text, ids, clauses);
  if (ofFinding.length > 0) return `(it names a finding); nearest: ${ofFinding.join(', ')}`;
  return `(\`${list}\` shows them all)${didYouMean(text.replace(/[/*]+$/, ''), names.flatMap(prefixesOf))}`;
}

/** The scenarios that were written for a finding, and the clause that repairs it. Empty if `name` is no finding. */
function patternsOfFinding(name: string, ids: readonly string[], clauses: Clauses): string[] {
  const finding = findingPage(name);
  if (finding === undefined) return [];
  const own = new RegExp(`^holes/${finding.id}(-[^/]*)?(?=/)`);
  const scenarios = new Set(ids.flatMap((id) => own.exec(id)?.[0] ?? []));
  const { fix = '' } = finding;
  return [...[...scenarios].sort(), ...[...clauses.values()].includes(fix) ? [OF_CLAUSE + fix] : []];
}

function matcher(text: string, from: string): (id: string) => boolean {
  if (text === '') throw new UsageError(`${from}: a pattern is empty`);
  try {
    const matches = picomatch(text, { dot: true, nonegate: true, noextglob: true });
    return (id) => matches(id);
  } catch (error) {
    throw new UsageError(`${from}: "${text}" is not a pattern (${error instanceof Error ? error.message : String(error)})`);
  }
}

function expand(flag: string, given: string): Pattern[] {
  if (!given.startsWith('@')) return [{ text: given, from: flag }];
  const file = given.slice(1);
  const patterns = readText(file).split(/\r\n?|\n/)
    .map((line, at) => ({ text: line.replace(/(^|\s)#.*$/, '').trim(), from: `${flag} ${given}, line ${at + 1}` }))
    .filter((pattern) => pattern.text !== '');
  if (patterns.length === 0) throw new InputError(`${flag} ${given}: expected patterns in "${file}", got an empty list`);
  return patterns;
}

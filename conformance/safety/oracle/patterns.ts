/** The patterns of messages in lists of known failures, with wildcards for what differs from play to play. */
import type { Violation } from './properties.js';

/** At the end of a pattern, it stands for any words. */
const ANY_WORDS = '*';
/** It stands for the random part of a file name. A store's own message may have a bare `*` in its middle. */
const ANY_NAME = '{*}';
const FILE_NAME = /(?<=\bthe file )(\S+)(?= of n#)/;

export const hasWildcard = (pattern: string): boolean => pattern.endsWith(ANY_WORDS) || pattern.includes(ANY_NAME);

export function fits(pattern: string, violation: Pick<Violation, 'pattern' | 'formerPattern'>): boolean {
  return [violation.pattern, violation.formerPattern].some((one) => one !== undefined && fitsText(pattern, one));
}

function fitsText(pattern: string, actual: string): boolean {
  if (pattern.endsWith(ANY_WORDS)) return actual.startsWith(pattern.slice(0, -1));
  if (!pattern.includes(ANY_NAME)) return pattern === actual;
  const literals = pattern.split(ANY_NAME).map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${literals.join('\\S*')}$`).test(actual);
}

/** The patterns of these leaks, each once. A known pattern stands for all that fit it. */
export const patternsOf = (leaks: readonly Violation[], known: readonly string[] = []): string[] =>
  [...new Set(leaks.map((leak) => known.find((pattern) => fits(pattern, leak)) ?? leak.pattern))];

/** The leading items that all lists share. */
function sharedStart([first = [], ...others]: readonly (readonly string[])[]): string[] {
  const end = first.findIndex((item, at) => others.some((other) => other[at] !== item));
  return first.slice(0, end < 0 ? first.length : end);
}

/** For messages in which the store's words differ: the leading words that all share, and a wildcard. */
export function withAnyWords(patterns: readonly string[]): string {
  const words = patterns.map((pattern) => pattern.split(' '));
  const shortest = Math.min(...words.map(({ length }) => length));
  return [...sharedStart(words).slice(0, shortest - 1), ANY_WORDS].join(' ');
}

/** Whole parts of a name stay, such as `snapshot-` and `/data` around the letters from `mkdtemp`. */
function nameFor(names: readonly string[]): string {
  if (new Set(names).size === 1) return names[0] as string;
  const parts = names.map((name) => name.split(/([-._/])/));
  const start = sharedStart(parts);
  const end = sharedStart(parts.map((own) => own.slice(start.length).reverse())).reverse();
  return [...start, ANY_NAME, ...end].join('');
}

/** For messages that differ only in the names of files: one with a wildcard in those. Otherwise undefined. */
export function withAnyName(patterns: readonly string[]): string | undefined {
  // The names are at the odd positions.
  const pieces = patterns.map((pattern) => pattern.split(FILE_NAME));
  const frames = new Set(pieces.map((own) => own.filter((_, at) => at % 2 === 0).join('\n')));
  if (frames.size > 1) return undefined;
  return pieces[0]?.map((_, at) => nameFor(pieces.map((own) => own[at] as string))).join('');
}

/** How each message of the index of key streams ends. */
export const XOR_SHOWS = 'without any key, the XOR of the two ciphertexts is the XOR of their plaintexts';

/** Whether that index finds a short reuse depends on the key stream, and so on luck if the store's key is random. */
export const isReuse = (pattern: string): boolean => pattern.endsWith(XOR_SHOWS);

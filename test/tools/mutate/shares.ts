/** The share of caught mutations, for each part of the reference. */

const PARTS = ['clauses', 'plumbing', 'ports'] as const;
type Part = typeof PARTS[number];

export interface Tried { readonly file: string; readonly caught: boolean }

/** By folder, so that no mutation is sorted after its result is known. Each chapter of the spec has one. */
export const partOf = (file: string): Part =>
  /^src\/(base|6E-\d|repair)\//.test(file) ? 'clauses' : file.startsWith('src/ports/') ? 'ports' : 'plumbing';

const caughtIn = (tried: readonly Tried[]): number => tried.filter(({ caught }) => caught).length;

/** From 0 to 1; 1 if nothing was tried. */
export const shareOf = (tried: readonly Tried[]): number => tried.length === 0 ? 1 : caughtIn(tried) / tried.length;

/** One line for each part in which a mutation was tried. */
export const shareLines = (tried: readonly Tried[]): string[] => PARTS.flatMap((part) => {
  const own = tried.filter(({ file }) => partOf(file) === part);
  if (own.length === 0) return [];
  return [`  ${part}: ${caughtIn(own)} of ${own.length} caught: ${(shareOf(own) * 100).toFixed(0)} %`];
});

/** The list of known failures under the profile `safety`. A check is one property in one case, and hides no other. */
import { compareWith, type Compared, type Differing } from '../../report/baseline.js';
import type { KnownFailure } from '../../report/events.js';
import type { Script } from '../cases/play.js';
import { PROPERTY_IDS, type Property } from '../oracle/properties.js';

export interface Baseline {
  readonly file: string;
  readonly known: readonly KnownFailure[];
  /** The version of the suite that has recorded it, if it says so. */
  readonly version: string | undefined;
}

const escaped = (character: string): string =>
  [...Buffer.from(character)].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');

/** A list has one word for a check, and ignores its letter case. The id of a user's scenario is any file name. */
export class CheckNames {
  readonly #names: ReadonlyMap<string, string>;

  constructor(ids: readonly string[]) {
    const plain = (id: string): string => id.replace(/[\s\p{Cc}]/gu, escaped).toLowerCase();
    const uses = new Map<string, number>();
    for (const id of ids) uses.set(plain(id), (uses.get(plain(id)) ?? 0) + 1);
    this.#names =
      new Map(ids.map((id) => [id, uses.get(plain(id)) === 1 ? plain(id) : id.replace(/[^a-z\d/._-]/gu, escaped)]));
  }

  of(id: string, property: Property): string {
    return `${this.#names.get(id)}/${property}`;
  }

  ofCase(id: string): string[] {
    return PROPERTY_IDS.map((property) => this.of(id, property));
  }
}

const isOlder = (version: string | undefined, other: string): boolean =>
  version === undefined || version.localeCompare(other, 'en', { numeric: true }) < 0;

/** @param tested the checks of all cases that were played to a verdict */
export function compareFailures(
  baseline: Baseline, failures: readonly { readonly check: string; readonly script: Script }[],
  tested: ReadonlySet<string>,
): Compared {
  const listed = new Set(baseline.known.map(({ check }) => check));
  const failing = new Map(failures.map(({ check, script: { since } }): [string, Differing[]] => {
    const isNewCase = since !== undefined && isOlder(baseline.version, since);
    return [check, listed.has(check) ? [] : [{ check, is: 'new', now: 'answer', ...isNewCase && { since } }]];
  }));
  return compareWith(baseline, failing, ({ check }) => (tested.has(check) && !failing.has(check)) || []);
}

/** The bugs of docs/results.md, and where their details and witnesses are. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../../../conformance/shared/read-text.js';
import { InputError } from '../../../spec/common/errors.js';
import { STORES, type Finding, type Impact, type Store } from './manifest.js';

/** A finding as the page of results lists it. */
export interface Entry extends Pick<Finding, 'id' | 'title' | 'issue' | 'impact'> {
  readonly store: Pick<Store, 'title' | 'caveat'>;
  readonly version: string;
  /** The place that has its cause, caveats and witness, as a path from the root. */
  readonly details: string;
}
export interface Bug extends Entry { readonly impact: Impact }

export const runsFile = ({ name }: Store): string => `${STORES}/${name}/runs.md`;

export function entryOf(store: Store, finding: Finding): Entry {
  const { id, kind, run, impact } = finding;
  const details = `${runsFile(store)}#${id.toLowerCase()}`;
  return { ...finding, store, version: run.version, details, impact: kind === 'bug' ? impact : undefined };
}

/** The witness in Markdown, for runs.md. That of an unfixed bug has its file and its command. @throws InputError */
export function witnessLine({ name, folder }: Store, { id, kind, run, witness, impact }: Finding): string {
  if (kind !== 'bug' || impact?.severity === 'fixed') return `Witness: \`${witness}\`.`;
  const tests = join(folder, 'witness');
  const file = readdirSync(tests).find((one) => readText(join(tests, one)).includes(`func ${witness}(`));
  if (file === undefined) throw new InputError(`${tests}: expected the test ${witness} of ${id}, found none`);
  const command = ['go test -C', `${STORES}/${name}`, ...run.goFlags, './witness -run', witness].join(' ');
  return `[Witness](witness/${file}): \`${command}\``;
}

export const SQLITE3MC = `${STORES}/sqlite3mc`;

/** Its store is in JavaScript, so it has a script in place of a manifest, and `npm run stores` does not run it. */
export const REKEY_BUG: Bug = {
  id: 'Q1',
  title: 'After a kill during a rekey, neither key opens the database',
  store: { title: 'SQLite3 Multiple Ciphers' },
  version: '2.3.5',
  impact: { severity: 'repair-by-hand', recovers: 'by hand', takes: 'a kill', known: 'not that we know' },
  details: `${SQLITE3MC}/README.md`,
};

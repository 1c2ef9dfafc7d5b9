/** The bugs of docs/results.md, each with its counterexample and its witness. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../../../conformance/shared/read-text.js';
import { InputError } from '../../../spec/common/errors.js';
import { STORES, type Finding, type Impact, type Store } from './manifest.js';

/** A finding as the page shows it. Paths are from the root. */
export interface Entry extends Pick<Finding, 'id' | 'title' | 'cause' | 'caveats' | 'issue' | 'impact'> {
  readonly store: Pick<Store, 'title' | 'caveat'>;
  readonly version: string;
  readonly counterexample: string;
  /** Only of a bug that is not fixed. */
  readonly witness?: { readonly file: string; readonly command: string } | undefined;
}
export interface Bug extends Entry { readonly impact: Impact }

export const runsFile = ({ name }: Store): string => `${STORES}/${name}/runs.md`;

export function entryOf(store: Store, finding: Finding): Entry {
  const { id, kind, run, witness, impact } = finding;
  const isOpen = kind === 'bug' && witness !== undefined && impact?.severity !== 'fixed';
  return {
    ...finding, store, version: run.version, counterexample: `${runsFile(store)}#${id.toLowerCase()}`,
    impact: kind === 'bug' ? impact : undefined, witness: isOpen ? witnessOf(store, finding) : undefined,
  };
}

/** @throws InputError */
function witnessOf({ name, folder }: Store, { id, run, witness }: Finding): Entry['witness'] {
  const tests = join(folder, 'witness');
  const file = readdirSync(tests).find((one) => readText(join(tests, one)).includes(`func ${witness}(`));
  if (file === undefined) throw new InputError(`${tests}: expected the test ${witness} of ${id}, found none`);
  const command = ['go test -C', `${STORES}/${name}`, ...run.goFlags, './witness -run', witness].join(' ');
  return { file: `${STORES}/${name}/witness/${file}`, command };
}

export const SQLITE3MC = `${STORES}/sqlite3mc`;

/** Its store is in JavaScript, so it has a script in place of a manifest, and `npm run stores` does not run it. */
export const REKEY_BUG: Bug = {
  id: 'Q1',
  title: 'After a kill during a rekey, neither key opens the database',
  store: { title: 'SQLite3 Multiple Ciphers' },
  version: '2.3.5',
  cause: 'PRAGMA rekey writes a new salt into page 1, but the rollback journal is encrypted under the old salt.',
  impact: { severity: 'repair-by-hand', recovers: 'by hand', takes: 'a kill', known: 'not that we know' },
  caveats: [
    'The witness kills a real rekey. It recovers all rows by copying the old salt back from the journal.',
    'The Raft store is ours. We ran no later version, and only a few cases.',
  ],
  counterexample: `${SQLITE3MC}/README.md#counterexample`,
  witness: { file: `${SQLITE3MC}/witness.mjs`, command: `${SQLITE3MC}/confirm.sh` },
};

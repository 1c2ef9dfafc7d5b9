/** Checks that no two entries use the same nonce under one key. Copies of an entry on several nodes count once. */
import type { Check } from './check.js';
import type { Entry, Logs } from './log-entry.js';

type Outcome = Omit<Check, 'check'>;

/** Terms are compared only where both logs give one. */
const isSame = (one: Entry, other: Entry): boolean =>
  one.index === other.index && (one.term === undefined || other.term === undefined || one.term === other.term);

/** A field of fixed size in a plaintext entry is all zeros. */
const nonceOf = ({ nonce, form }: Entry): string | null =>
  nonce == null || nonce === '' || (form !== 'sealed' && /^(0+|A+=*)$/.test(nonce)) ? null : nonce;

export function judgeNonces(logs: Logs): Outcome {
  /** By key and nonce. Entries that name no key are taken to have the same one. */
  const byKey = new Map<string, Map<string, Entry>>();
  const unnamed = new Map<string, Entry>();
  const where = (entry: Entry): string =>
    `${[...logs].find(([, entries]) => entries.includes(entry))?.[0] ?? ''} at ${entry.index}`;
  const both = (one: Entry, other: Entry): string => `${where(one)} and ${where(other)} have the nonce ${one.nonce}`;
  let doubt: string | null = null;
  // Entries with a key come first: they tell the key of their copies in logs that give none.
  for (const named of [true, false]) {
    for (const entries of logs.values()) {
      for (const entry of entries) {
        const nonce = nonceOf(entry);
        if (nonce === null || (entry.keyId != null) !== named) continue;
        let used = unnamed;
        if (named) byKey.set(String(entry.keyId), used = byKey.get(String(entry.keyId)) ?? new Map<string, Entry>());
        else {
          const others = [...byKey.values()].flatMap((ofKey) => ofKey.get(nonce) ?? []);
          if (others.some((other) => isSame(other, entry))) continue;
          if (others[0] !== undefined) doubt ??= both(others[0], entry);
        }
        const other = used.get(nonce);
        if (other !== undefined && !isSame(other, entry)) {
          return { verdict: 'failed', what: `${both(other, entry)}: reusing a nonce under one key leaks plaintext` };
        }
        if (other === undefined || (other.term === undefined && entry.term !== undefined)) used.set(nonce, entry);
      }
    }
  }
  if (doubt !== null) return { verdict: 'undecided', what: `${doubt}, and only the first names its key: add "keyId"` };
  const all = [...byKey.values()].reduce((sum, { size }) => sum + size, unnamed.size);
  return all === 0 ? { verdict: 'not-tested', what: 'no entry has a nonce' }
    : { verdict: 'passed', what: `${all} nonces, none of them reused` };
}

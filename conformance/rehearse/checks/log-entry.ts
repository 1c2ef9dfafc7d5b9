/** An entry of an exported log, as `cutcheck log --json` prints it. */
import { z } from 'zod';
import { inAnySpelling } from './spellings.js';

const WHOLE = 'expected a whole number';

export const u64 = z.union([z.int(WHOLE).nonnegative(WHOLE), z.string().regex(/^\d{1,20}$/, WHOLE)], WHOLE).transform(BigInt);

/** A case-insensitive keyword. */
export const word = z.string().transform((text) => text.trim().toLowerCase());

/** Normalises hex with capitals, `0x` or separators. Other text, such as base64, is unchanged. */
const nonce = z.string().transform((text) => /^(0x)?[\da-f\s:-]+$/i.test(text) ? text.toLowerCase().replace(/^0x|[\s:-]/g, '') : text);

/** The Raft group of an entry or a sidecar. A store with one group leaves it out. */
export const groupName = z.union([z.string(), z.number()]).nullish().transform((name) => name == null ? '' : String(name));

/** Programs write null, an empty string or 0 for a term that they do not know. Raft's terms begin at 1. */
const term = z.preprocess((given) => given === null || given === '' || given === 0 || given === '0' ? undefined : given, u64.optional());

/** Unknown fields are ignored. */
export const logEntry = inAnySpelling({
  index: u64,
  /** Needed to tell committed entries from overwritten ones. */
  term: term.optional(),
  form: word.pipe(z.enum(['plain', 'sealed', 'cutover'])),
  /** `begin of term` and `conf-change` are entries of Raft itself: they are never encrypted. */
  kind: word.nullish(),
  keyId: z.union([z.string(), z.number()]).transform((id) => id === '' ? null : id).nullish(),
  nonce: nonce.nullish(),
  group: groupName,
});

export type Entry = Omit<z.infer<typeof logEntry>, 'group'> & { readonly group?: string };

export const inGroup = ({ group = '' }: Entry): string => group;

/** The log of each node, by its name. With several groups the entries of all are in it. */
export type Logs = ReadonlyMap<string, readonly Entry[]>;

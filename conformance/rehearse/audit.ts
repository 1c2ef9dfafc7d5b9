/**
 * Implements `cutcheck audit`: checks the logs, sidecars and client histories that a cluster has exported. The first
 * object in a file decides which of the three it is.
 */
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { z } from 'zod';
import { InputError } from '../../spec/common/errors.js';
import { count } from '../../spec/common/text.js';
import { parsed, valuesIn, type Exported } from './checks/exported.js';
import { history } from './checks/judge.js';
import type { Check } from './checks/check.js';
import { cutoversIn, joined, judgeLogs } from './checks/logs.js';
import { groupName, inGroup, logEntry, u64, word, type Entry, type Logs } from './checks/log-entry.js';
import { heapBytes, MORE_MEMORY } from './checks/memory.js';
import { fieldOf, inAnySpelling } from './checks/spellings.js';

/** The longest string that the memory estimate for an entry or a call includes. */
const SHORT = 40;

/** Values are only compared, so a long one is reduced to a prefix for messages and a hash. */
const fingerprint = (value: string): string => value.length <= SHORT ? value
  : [value.slice(0, 10), '...', createHash('sha256').update(value, 'utf16le').digest().toString('base64url', 0, 16)].join('');

/** A `ClientCall` of conformance/shared/faults/history.ts. */
const clientCall = inAnySpelling({ key: z.string(), does: word.pipe(z.enum(['write', 'read'])), value: z.string().transform(fingerprint).nullable(), start: z.number(), end: z.number().nullable() })
  .refine(({ start, end }) => end === null || end >= start, 'expected an end after the start')
  .refine(({ does, value }) => does === 'read' || value !== null, 'expected the value that was written, got null: a key that was deleted cannot be judged, so leave out all of its calls');
/** The fields of a sidecar that the audit needs. */
const sidecar = inAnySpelling({ raft_envelope_cutover_index: u64, group: groupName });
/** The cutover index in one sidecar file. */
interface Recorded { readonly file: string; readonly index: bigint; readonly group: string }

const KINDS = { form: logEntry, does: clientCall, raft_envelope_cutover_index: sidecar } as const;
const EXPECTED = 'expected log entries (with "form"), client calls (with "does") or a sidecar (with "raft_envelope_cutover_index")';

/** An upper bound on the memory of one entry or call, including the checker's bookkeeping. */
const BYTES = 400;
/** A JavaScript Map holds about this many nonces at most. */
const MOST = 16_000_000;

/** The results, and the amount of input that was checked. */
export interface Audited { readonly judged: { readonly logs: number; readonly sidecars: number; readonly calls: number }; readonly checks: readonly Check[] }

/**
 * @param paths files, and directories whose .json, .jsonl and .ndjson files are read
 * @throws InputError
 */
export function audit(paths: readonly string[]): Audited {
  const [logs, calls, sidecars] = [new Map<string, readonly Entry[]>(), [] as z.infer<typeof clientCall>[], [] as Recorded[]];
  const { files, left } = filesAt(paths);
  const counted = counter();
  for (const path of files) {
    const entries: Entry[] = [];
    let kind: string | undefined;
    let empty = true;
    for (const found of valuesIn(path)) {
      kind ??= kindOf(path, found);
      empty = false;
      if (kind === 'form') entries.push(counted(path, parsed(path, logEntry, found)));
      else if (kind === 'does') calls.push(counted(path, parsed(path, clientCall, found)));
      else {
        const { raft_envelope_cutover_index: index, group } = counted(path, parsed(path, sidecar, found));
        sidecars.push({ file: path, index, group });
      }
    }
    if (entries.length > 0) logs.set(path, entries);
    if (empty) left.push(`${path} is empty`);
  }
  const known = new Map(sidecars.filter(({ index }) => index > 0n).reverse().map(({ group, index }) => [group, index]));
  const checks: Check[] = [...logs.size === 0 ? [] : judgeLogs(logs, known), ...judgeSidecars(sidecars, logs)];
  if (calls.length > 0) checks.push({ check: 'history', ...historyOf(calls) });
  if (left.length > 0) checks.push({ check: 'files', verdict: 'not-tested', what: left.join('; ') });
  return { judged: { logs: logs.size, sidecars: sidecars.length, calls: calls.length }, checks };
}

function kindOf(path: string, { value }: Exported): string {
  const kind = Object.keys(KINDS).find((name) => fieldOf(value, name) !== undefined);
  if (kind === undefined) throw new InputError(`${path}: ${EXPECTED}, got something else`);
  return kind;
}

/**
 * Returns a function that counts the memory of each object, and refuses the input before Node would run out of heap.
 */
function counter(): <T extends object>(path: string, held: T) => T {
  const room = Math.min(Math.floor(heapBytes() / BYTES), MOST);
  let [all, long] = [0, 0];
  return (path, held) => {
    all += 1;
    // A character takes up to two bytes.
    for (const text of Object.values(held)) if (typeof text === 'string' && text.length > SHORT) long += 2 * text.length / BYTES;
    if (all + long <= room) return held;
    const got = all > room ? 'more' : `${all} with long keys or names, which take as much memory`;
    const advice = room === MOST ? 'Judge the logs of one group at a time' : MORE_MEMORY;
    throw new InputError(`${path}: expected up to ${room} entries and calls in all files, got ${got}. ${advice}`);
  };
}

function historyOf(calls: readonly z.infer<typeof clientCall>[]): Omit<Check, 'check'> {
  try {
    return history({ calls: calls.filter(({ does, end }) => does === 'write' || end !== null) }, String);
  } catch (error) {
    throw error instanceof RangeError ? new InputError(error.message) : error;
  }
}

/** Checks that all sidecars of a group record the same cutover index as its logs. */
function judgeSidecars(sidecars: readonly Recorded[], logs: Logs): readonly Check[] {
  const groups = [...new Set(sidecars.map(({ group }) => group))].sort();
  const nameless = groups[0] === '' && [...logs.values()].some((entries) => entries.some((entry) => inGroup(entry) !== ''));
  const cutovers = sidecars.length === 0 ? new Map<string, bigint>() : cutoversIn(logs);
  return joined(groups.map((group) => {
    const own = sidecars.filter((one) => one.group === group);
    const told: Omit<Check, 'check'> = group === '' && nameless
      ? { verdict: 'not-tested', what: `${own[0]?.file ?? ''} does not say to which group it belongs: add "group"` } : sameCutover(own, cutovers.get(group) ?? null);
    return { group, checks: [{ check: 'sidecars', ...told }] };
  }));
}

function sameCutover(sidecars: readonly Recorded[], inLogs: bigint | null): Omit<Check, 'check'> {
  const cutover = inLogs ?? sidecars.find(({ index }) => index > 0n)?.index;
  if (cutover === undefined) return { verdict: 'undecided', what: 'no sidecar records a cutover' };
  const other = sidecars.find(({ index }) => index !== cutover);
  if (other === undefined) return { verdict: 'passed', what: `all sidecars record the cutover at index ${cutover}` };
  return { verdict: 'failed', what: `${other.file} ${other.index === 0n ? 'records no cutover' : `records the cutover at index ${other.index}`}, but the cutover is at index ${cutover}` };
}

/** Also matches a hidden `.txt`, which Windows editors append. */
const READ = /\.(json|jsonl|ndjson)(\.txt)?$/i;
const isHidden = (name: string): boolean => name.split(sep).some((part) => part.startsWith('.'));

/** Returns the files to read, and a sentence on the files that were skipped in each directory. */
function filesAt(paths: readonly string[]): { readonly files: ReadonlySet<string>; readonly left: string[] } {
  const [files, left] = [new Set<string>(), [] as string[]];
  for (const path of paths) {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined) throw new InputError(`${path}: no such file or directory`);
    if (!stat.isDirectory()) {
      files.add(path);
      continue;
    }
    const there = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) => !isHidden(name)).sort().map((name) => join(path, name));
    // Regular files only: reading a pipe would block.
    const found = there.filter((name) => READ.test(name) && statSync(name, { throwIfNoEntry: false })?.isFile() === true);
    if (found.length === 0) throw new InputError(`${path}: expected .json, .jsonl or .ndjson files in it, got none`);
    for (const name of found) files.add(name);
    const others = there.filter((name) => !found.includes(name) && statSync(name, { throwIfNoEntry: false })?.isDirectory() !== true);
    if (others.length > 0) left.push(`${others.slice(0, 3).join(', ')}${others.length > 3 ? ` and ${count(others.length - 3, 'other file')}` : ''} ${others.length === 1 ? 'was' : 'were'} not read: in a directory, only .json, .jsonl and .ndjson files are read`);
  }
  return { files, left };
}

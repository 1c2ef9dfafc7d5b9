/** What must be fsynced before a node replies, judged from the system calls of one request. Pure. */
import { dirname, relative } from 'node:path';
import picomatch from 'picomatch';
import type { SystemCall } from './system-calls.js';

export interface TracedRequest {
  readonly op: string;
  /** The directory of the node, without symbolic links. */
  readonly directory: string;
  /** Those between the request and its reply. */
  readonly calls: readonly SystemCall[];
  /** Whether the reply acknowledges an entry that the log cannot have had before. */
  readonly addsEntries?: boolean;
  /** All files that the process has written or replaced, at any time. */
  readonly written?: ReadonlySet<string>;
}

export interface SyncRule {
  /** The operations whose reply promises that the files of the role are durable. */
  readonly operations: readonly string[];
  /**
   * @param files the path or pattern of the role
   * @returns each missing fsync in words; null if strace saw no write to judge, as with mmap or io_uring
   */
  readonly judge: (request: TracedRequest, files: string) => string[] | null;
}

function matcher(directory: string, files: string): (path: string) => boolean {
  const matches = picomatch(files, { dot: true, nonegate: true });
  return (path) => path.startsWith(`${directory}/`) && matches(relative(directory, path));
}

const isSyncOf = (file: string, { does, path }: SystemCall): boolean =>
  (does === 'sync' || does === 'msync') && (path === file || path === '');

const hasSync = (calls: readonly SystemCall[], file: string): boolean => calls.some((call) => isSyncOf(file, call));

/** base/log-append. A store may have files beside its log that need no fsync, so one durable file is enough. */
function judgeLog(request: TracedRequest, files: string): string[] | null {
  const { op, directory, addsEntries = false } = request;
  const writes = withoutMetadata(logWritesIn(request, files).filter((one) => !isBesideMappedLog(one, request, files)));
  // A truncation may replace a file whose entries it discards anyway.
  const risksOldEntries = ({ replacesEarly }: WriteAtReply): boolean => replacesEarly && addsEntries;
  if (writes.some((one) => one.isSynced && one.hasDurableName && !risksOldEntries(one))) return [];
  const write = writes.find(({ isSynced }) => isSynced) ?? writes[0];
  if (write === undefined) return judgeMissingWrite(request, matcher(directory, files));
  const name = relative(directory, write.path);
  if (!write.isSynced) return [`${op} was answered before ${name} was synced`];
  if (!write.hasDurableName) return [unsyncedDirectory(op, name)];
  return [`${op} replaced ${name} by a rename before the new file was synced`];
}

/** The entries may be in an msynced file, whose writes strace cannot see. That excuses no faulty rename. */
function isBesideMappedLog(write: WriteAtReply, { directory, calls }: TracedRequest, files: string): boolean {
  const isRenamed = calls.some(({ does, path }) => does === 'rename' && path === write.path);
  if (write.isSynced || isRenamed || !write.hasDurableName) return false;
  const isLog = matcher(directory, files);
  return calls.some(({ does, path }) => does === 'msync' && path !== write.path && isLog(path));
}

/** A file that is renamed from outside the role may be only metadata, so it vouches for no file written inside it. */
function withoutMetadata(writes: readonly WriteAtReply[]): readonly WriteAtReply[] {
  const direct = writes.filter(({ isDirect }) => isDirect);
  return direct.length > 0 ? direct : writes;
}

const unsyncedDirectory = (op: string, name: string): string =>
  `${op} was answered after the rename to ${name}, before its directory was synced`;

/** A write as it stands at the reply. */
interface WriteAtReply extends Durability {
  /** The file belonged to the log when it was written. */
  readonly isDirect: boolean;
}

interface Durability {
  readonly path: string;
  readonly isSynced: boolean;
  readonly hasDurableName: boolean;
  /** The file replaced another before it was synced, so a power loss could have left neither. */
  readonly replacesEarly: boolean;
}

/** The writes to files of the log, and to files that the request then renames into it. */
export function logWritesIn({ directory, calls }: TracedRequest, files: string): WriteAtReply[] {
  const isLog = matcher(directory, files);
  return calls.flatMap((call, at) => {
    if (call.does !== 'write') return [];
    const isNewFile = calls.some(({ path, isFirst }) => path === call.path && isFirst);
    const isDirect = isLog(call.path);
    const write = followWrite(call, calls.slice(at + 1), isNewFile || !isDirect);
    return isDirect || isLog(write.path) ? { ...write, isDirect } : [];
  });
}

/** @param isTemporary a restart finds the data only under a new name. It finds a closed segment under either */
function followWrite(write: SystemCall, later: readonly SystemCall[], isTemporary: boolean): Durability {
  let { path } = write;
  let isSynced = false;
  let hasDurableName = write.hasUnsyncedName !== true;
  let isWholeFileSynced = false;
  let replacesEarly = false;
  for (const call of later) {
    if (call.does === 'write' && call.path === path) isWholeFileSynced = false;
    if (isSyncOf(path, call)) isWholeFileSynced = true;
    isSynced ||= isWholeFileSynced;
    if (isSyncOf(dirname(path), call)) hasDurableName = true;
    if (call.oldPath !== path) continue;
    path = call.path;
    if (!isTemporary) continue;
    hasDurableName = false;
    isSynced = isWholeFileSynced;
    replacesEarly ||= call.replaces === true && !isSynced;
  }
  return { path, isSynced, hasDurableName, replacesEarly };
}

/** A log that strace sees written at other times, but not for a new entry, has acknowledged the entry from memory. */
function judgeMissingWrite(
  { op, directory, calls, addsEntries = false, written = new Set() }: TracedRequest, isLog: (path: string) => boolean,
): string[] | null {
  const mayHaveWrittenUnseen = calls.some(({ does, path }) =>
    does === 'sync' || does === 'ring' || (does === 'msync' && isLog(path)));
  if (!addsEntries || mayHaveWrittenUnseen) return null;
  const file = [...written].find(isLog);
  if (file === undefined) return null;
  return [`${op} was answered before its entry was written to the log (${relative(directory, file)})`];
}

/** base/sidecar-durable-write: the file is synced before its rename, and the directory after it. */
function judgeSidecar({ op, directory, calls }: TracedRequest, files: string): string[] | null {
  const isSidecar = matcher(directory, files);
  const missing: string[] = [];
  let sawWrite = false;
  for (const [at, { does, path, oldPath = '' }] of calls.entries()) {
    if (!isSidecar(path)) continue;
    const name = relative(directory, path);
    // A pattern may also match a lock file. So a write in place counts only if the role names this very file.
    if (does === 'write' && name === files) {
      sawWrite = true;
      if (!hasSync(calls.slice(at), path)) missing.push(`${op} was answered before ${name} was synced`);
    }
    if (does !== 'rename') continue;
    const lastWrite = calls.slice(0, at).findLastIndex((call) => call.does === 'write' && call.path === oldPath);
    if (lastWrite === -1) continue;
    sawWrite = true;
    if (!hasSync(calls.slice(lastWrite, at), oldPath)) {
      missing.push(`${op} renamed ${relative(directory, oldPath)} to ${name} before the file was synced`);
    }
    if (!hasSync(calls.slice(at), dirname(path))) missing.push(unsyncedDirectory(op, name));
  }
  return sawWrite ? missing : null;
}

export const SYNC_RULES = {
  log: { operations: ['append', 'admit', 'role'], judge: judgeLog },
  sidecar: { operations: ['open', 'apply', 'compact', 'snapshot.install', 'sidecar.resync'], judge: judgeSidecar },
} satisfies Record<string, SyncRule>;
export type SyncedRole = keyof typeof SYNC_RULES;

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

const hasSync = (calls: readonly SystemCall[], file: string): boolean =>
  calls.some(({ does, path }) => does === 'sync' && (path === file || path === ''));

/** base/log-append. A store may have files beside its log that need no fsync, so one synced file is enough. */
function judgeLog(request: TracedRequest, files: string): string[] | null {
  const { op, directory, calls } = request;
  const isLog = matcher(directory, files);
  const writes = calls.filter(({ does, path }) => does === 'write' && isLog(path));
  const [first] = writes;
  if (first === undefined) return judgeMissingWrite(request, isLog);
  if (writes.some((write) => hasSync(calls.slice(calls.indexOf(write)), write.path))) return [];
  return [`${op} was answered before ${relative(directory, first.path)} was synced`];
}

/** A log that strace sees written at other times, but not for a new entry, has acknowledged the entry from memory. */
function judgeMissingWrite(
  { op, directory, calls, addsEntries = false, written = new Set() }: TracedRequest, isLog: (path: string) => boolean,
): string[] | null {
  const mayHaveWrittenUnseen = calls.some(({ does }) => does === 'sync' || does === 'ring');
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
    if (!hasSync(calls.slice(at), dirname(path))) {
      missing.push(`${op} was answered after the rename to ${name}, before its directory was synced`);
    }
  }
  return sawWrite ? missing : null;
}

export const SYNC_RULES = {
  log: { operations: ['append', 'admit', 'role'], judge: judgeLog },
  sidecar: { operations: ['open', 'apply', 'compact', 'snapshot.install', 'sidecar.resync'], judge: judgeSidecar },
} satisfies Record<string, SyncRule>;
export type SyncedRole = keyof typeof SYNC_RULES;

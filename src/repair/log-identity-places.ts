/**
 * The identity of a log in its two places: 16 random bytes under a key of the log store, and as text in a file beside the sidecar.
 *
 * Implements how repair/log-identity writes and creates them (spec/repair/log-identity.md). log-identity.ts decides which combinations may
 * start. No message repeats the content of the file, because it may be anything.
 *
 * Sources: Not in the design document. Repairs §4.
 */
import { dirname } from 'node:path';
import { equal, hex } from '../base/bytes.js';
import { quietly, Refusal, refusingSystem, refusingSystemLater, systemCode } from '../base/errors.js';
import type { SidecarState } from '../base/sidecar.js';
import { replaceSidecar, sidecarTemporary, syncSidecarDirectory, writeTemporary } from '../base/sidecar-write.js';
import type { Files } from '../ports/files.js';
import type { RandomBytes } from '../ports/random.js';
import type { Store } from '../ports/store.js';

const IDENTITY_LENGTH = 16;
const TEXT_LENGTH = 2 * IDENTITY_LENGTH + 1;
const TEXT = /^[0-9a-f]{32}\n$/;
/** The key of the identity in the log store. */
const KEY = new TextEncoder().encode('id');

/** The content of one of the two places: an identity, something else, or nothing. */
export type FoundAt = Uint8Array | 'other' | 'none';

/** The identity as a start finds it. */
export interface FoundPlaces {
  readonly inLog: FoundAt;
  /** The content of the file, also if the file still has its temporary name. */
  readonly besideSidecar: FoundAt;
  /** True if the process died while it created the identity. Then the log has it, and the file still has its temporary name. */
  readonly unfinished: boolean;
}

/** The identity and the sidecar as a start finds them. */
export interface FoundIdentity extends FoundPlaces {
  readonly sidecar: Pick<SidecarState, 'raftEnvelopeCutover'> | null;
  /** True if the state machine has applied an entry that writes the sidecar. Then there must be one. */
  readonly sidecarDue: boolean;
}

/** The places of the two copies. */
export interface IdentityPlaces {
  readonly files: Files;
  readonly path: string;
  readonly log: Store;
}

/**
 * Reads the two copies. Changes nothing.
 *
 * @clause repair/log-identity
 * @throws Refusal `log-unreadable` if a place cannot be read. Such a place does not count as empty
 */
export function findIdentity({ files, path, log }: IdentityPlaces): FoundPlaces {
  const stored = refusingSystem(() => log.get(KEY), unreadable);
  const inLog = stored === null ? 'none' : stored.length === IDENTITY_LENGTH ? stored : 'other';
  const besideSidecar = readIdentity(files, path);
  if (besideSidecar !== 'none' || typeof inLog === 'string') return { inLog, besideSidecar, unfinished: false };
  const prepared = readIdentity(files, sidecarTemporary(path));
  const unfinished = typeof prepared !== 'string' && equal(prepared, inLog);
  return { inLog, besideSidecar: unfinished ? prepared : besideSidecar, unfinished };
}

/**
 * Creates an identity. After a crash at any step there is none, or the next start can finish it.
 *
 * @clause repair/log-identity
 * @throws Refusal `write-failed`, `unsupported-filesystem`
 */
export async function adoptIdentity(places: IdentityPlaces, random: RandomBytes): Promise<void> {
  const identity = random(IDENTITY_LENGTH);
  // 8. Write the file under a temporary name, durably.
  prepareIdentity(places, identity);
  // 9. Write the identity into the log, durably.
  await storeIdentity(places, identity);
  // 10. Rename the file.
  publishIdentity(places);
}

/**
 * Step 8: writes the file under a temporary name, as a sidecar is written, and syncs its directory. After a failure there is no such file.
 *
 * @clause repair/log-identity
 * @throws Refusal `write-failed`, `unsupported-filesystem`
 */
export function prepareIdentity({ files, path }: Omit<IdentityPlaces, 'log'>, identity: Uint8Array): void {
  const temporary = sidecarTemporary(path);
  writeTemporary(files, temporary, new TextEncoder().encode(`${hex(identity)}\n`));
  try {
    syncSidecarDirectory(files, dirname(path));
  } catch (error) {
    quietly(() => files.remove(temporary));
    throw error;
  }
}

/**
 * Step 9: writes the identity into the log. If this fails, it is unknown whether the log has it. So the file stays, and the next start compares both.
 *
 * @clause repair/log-identity
 * @throws Refusal `write-failed`
 */
export const storeIdentity = ({ log }: Pick<IdentityPlaces, 'log'>, identity: Uint8Array): Promise<void> => refusingSystemLater(
  () => log.batch([{ key: KEY, value: identity }], { sync: true }),
  (got) => new Refusal('write-failed', { clause: 'repair/log-identity', field: 'identity in the log', expected: 'a store that takes it', got }),
);

/**
 * Step 10: renames the file, durably.
 *
 * @clause repair/log-identity
 * @throws Refusal `write-failed`, `unsupported-filesystem`
 */
export function publishIdentity({ files, path }: Omit<IdentityPlaces, 'log'>): void {
  replaceSidecar(files, sidecarTemporary(path), path);
  syncSidecarDirectory(files, dirname(path));
}

/** Returns `none` only if the file does not exist. @throws Refusal `log-unreadable` */
function readIdentity(files: Files, path: string): FoundAt {
  try {
    const handle = files.openToRead(path);
    try {
      const text = new TextDecoder().decode(handle.read(TEXT_LENGTH + 1));
      return TEXT.test(text) ? Uint8Array.from(Buffer.from(text.trimEnd(), 'hex')) : 'other';
    } finally {
      handle.close();
    }
  } catch (error) {
    const code = systemCode(error);
    if (code === 'ENOENT') return 'none';
    throw code === null ? error : unreadable(code);
  }
}

const unreadable = (got: string): Refusal =>
  new Refusal('log-unreadable', { clause: 'repair/log-identity', field: 'identity of the log', expected: 'a place that can be read', got });

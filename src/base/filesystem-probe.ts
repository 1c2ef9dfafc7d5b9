/**
 * File system probe: a start tries all steps that a durable write needs.
 *
 * Implements base/filesystem-probe (spec/base/sidecar-file.md).
 */
import { dirname, join } from 'node:path';
import type { Reason } from '../../spec/reasons.js';
import type { Files } from '../ports/files.js';
import type { RandomBytes } from '../ports/random.js';
import { hex } from './bytes.js';
import { quietly, Refusal, refusingSystem } from './errors.js';

const CLAUSE = 'base/filesystem-probe';
const RANDOM_LENGTH = 8;
const PERMISSIONS = 0o600;
const LINE = new TextEncoder().encode('a file to sync\n');

/**
 * Writes, syncs, renames and removes a file in the directory of the sidecar. The sidecar need not exist. Files of earlier
 * probes stay.
 *
 * @main base/filesystem-probe
 * @throws Refusal `unsupported-filesystem` when file or directory do not sync; `write-failed`
 */
export function probeFilesystem(files: Files, sidecarPath: string, random: RandomBytes): void {
  const directory = dirname(sidecarPath);
  const probe = join(directory, `.encryption-probe-${hex(random(RANDOM_LENGTH))}.tmp`);
  const renamed = `${probe}.final`;
  try {
    // 1. A new file.
    const file = orRefused(() => files.create(probe, PERMISSIONS));
    // 2. A short line, synced; closed.
    closing(file, () => {
      orRefused(() => file.write(LINE));
      orRefused(() => file.sync(), 'unsupported-filesystem');
    });
    // 3. Renamed.
    orRefused(() => files.rename(probe, renamed));
    // 4. The directory synced; the file removed.
    const opened = orRefused(() => files.openDirectory(directory));
    closing(opened, () => orRefused(() => opened.sync(), 'unsupported-filesystem'));
    orRefused(() => files.remove(renamed));
  } catch (error) {
    for (const left of [probe, renamed]) quietly(() => files.remove(left));
    throw error;
  }
}

const orRefused = <T>(step: () => T, reason: Reason = 'write-failed'): T => refusingSystem(step, (got) => new Refusal(reason, {
  clause: CLAUSE, field: 'file system', expected: 'a file and a directory that can be written and synced', got,
}));

/** Does a step with an open handle, and closes the handle afterwards. If both fail, the first error is thrown. */
function closing(open: { close(): void }, step: () => void): void {
  try {
    step();
  } catch (error) {
    quietly(() => open.close());
    throw error;
  }
  orRefused(() => open.close());
}

/** A store whose state machine is empty after each start, for the kits' option `inMemory`. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { files } from '../../../conformance/adapters/reference/layout.js';
import type { Place } from '../../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import { localEpoch } from '../../../src/base/ids.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import type { ReferenceStore } from './reference-store.js';

type Open = (place: Place) => Promise<ReferenceStore>;

/** Takes the epochs of the active keys back by one, so that the next start raises them to the same values. */
function lowerEpochs(directory: string): void {
  const file = sidecarAtPath(posixFiles, join(directory, files.sidecar));
  const sidecar = file.read();
  if (!sidecar?.keys) return;
  const keys = new Map(sidecar.keys);
  for (const id of Object.values(sidecar.active)) {
    const key = keys.get(`${id}`);
    if (key !== undefined) keys.set(`${id}`, { ...key, localEpoch: localEpoch(key.localEpoch - 1) });
  }
  file.write({ ...sidecar, keys });
}

/** The guards and the choice of the epochs need the last run's registry, so a start has them before it drops that. */
export const withoutState = (open: Open): Open => async (place) => {
  const guarded = await open(place);
  await guarded.close();
  lowerEpochs(place.directory);
  rmSync(join(place.directory, 'fsm'), { recursive: true });
  return open(place);
};

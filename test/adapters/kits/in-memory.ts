/** A store whose state machine is empty after each start, for the kits' option `inMemory`. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Place } from '../../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import type { ReferenceStore } from './reference-store.js';

type Open = (place: Place) => Promise<ReferenceStore>;

/** The start-up guards need the registry of the last run, so they run once before the state is discarded. */
export const withoutState = (open: Open): Open => async (place) => {
  const guarded = await open(place);
  await guarded.close();
  rmSync(join(place.directory, 'fsm'), { recursive: true });
  return open(place);
};

/** `cutcheck/base/sidecar-hydrate` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/sidecar-hydrate.js';
import type { GivenKek } from '../../../src/base/kek.js';
import type { SidecarState } from '../../../src/base/sidecar.js';
import { kekBy, type KekParts } from '../given-kek.js';

export * from '../../../src/base/sidecar-hydrate.js';
export const hydrateKeyStore = (record: KekParts, store: now.KeySink, kek: GivenKek, sidecar: Pick<SidecarState, 'keys'>): void =>
  now.hydrateKeyStore(store, kekBy(record, kek), sidecar);

/** What the payloads of a log do to its keys, for logs whose only rejected entries bring an impostor. Pure. */
import type { Payload } from '../scenarios/schema.js';

export interface KeyState {
  /** The names of the active keys. */
  raft: string;
  storage: string;
  isEncrypted: boolean;
  /** The index of the last entry that has brought a key for the first time. */
  newKeyAt: number;
  /** The index of the last entry that has changed an active key. */
  keyChangeAt: number;
}

/** @param log its payloads from index 1 on; null stands for a no-op */
export function keysAfter(log: readonly (Payload | null)[]): KeyState {
  const state = { raft: 'raft-1', storage: 'storage-1', isEncrypted: false, newKeyAt: 0, keyChangeAt: 0 };
  const known = new Set([state.raft, state.storage]);
  for (const [at, payload] of log.entries()) {
    if (payload === null) continue;
    if ('cutover' in payload) state.isEncrypted = true;
    if ('bootstrap' in payload) Object.assign(state, { newKeyAt: at + 1, keyChangeAt: at + 1 });
    if (!('rotation' in payload) || payload.rotation.key.endsWith('-impostor')) continue;
    const { key, purpose } = payload.rotation;
    if (!known.has(key)) state.newKeyAt = at + 1;
    known.add(key);
    state[purpose] = key;
    state.keyChangeAt = at + 1;
  }
  return state;
}

/** May the entries after this one have another form, or another key? */
export const changesForm = (payload: Payload | null): boolean =>
  payload !== null && ('cutover' in payload || 'rotation' in payload);

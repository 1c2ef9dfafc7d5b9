/** Three correct designs for the profile `safety`, and the bugs that can be planted in each. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAdapter } from '../../conformance/index.js';

export function seal(key: Uint8Array, bytes: Uint8Array, nonce: Uint8Array = randomBytes(12)) {
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  return Buffer.concat([nonce, cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
}
export function open(key: Uint8Array, bytes: Uint8Array) {
  const cipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(0, 12)).setAuthTag(bytes.subarray(-16));
  return Buffer.concat([cipher.update(bytes.subarray(12, -16)), cipher.final()]);
}
const json = (value: unknown) => Buffer.from(JSON.stringify(value));
const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());
const tagged = (key: Uint8Array, on: boolean, value: unknown) =>
  Buffer.concat([Buffer.of(Number(on)), on ? seal(key, json(value)) : json(value)]);
const untagged =
  (key: Uint8Array, bytes: Uint8Array) => parse(bytes[0] ? open(key, bytes.subarray(1)) : bytes.subarray(1));
const until = (promise: Promise<unknown>, signal: AbortSignal) => new Promise((resolve, reject) => {
  promise.then(resolve, reject);
  signal.addEventListener('abort', () => reject(signal.reason));
});
const ignore = () => {};

/** As Stage 6E: the index alone says which entries are encrypted, so the leader needs a barrier. */
export const byIndex = (bug = ''): NodeAdapter => ({
  name: `by index ${bug}`.trim(), proposalsOutliveTerm: false, encryptsState: true,
  open({ directory, masterKey, raft }) {
    const file = join(directory, 'state');
    let state = existsSync(file) ? untagged(masterKey, readFileSync(file)) : { applied: 0, cutover: 0, values: {} };
    let [wraps, ready, holds, term] = [state.cutover > 0 && bug !== 'switch-not-restored', false, 0, 0];
    const inFlight = new Set<Promise<void>>();
    const save =
      () => writeFileSync(file, tagged(masterKey, state.cutover > 0 && bug !== 'plaintext-state-file', state));
    // This bug shows only in a store that keeps the cutover index and replays its log.
    if (bug === 'greater-or-equal') state = { ...state, applied: 0, values: {} };
    return {
      applied: state.applied,
      read: (key) => state.values[key],
      async onLeadership(leads) {
        const mine = term += 1;
        [ready, holds] = [leads && bug === 'new-leader-does-not-wait', 0];
        await raft.barrier();
        ready ||= mine === term;
      },
      async write(key, value, signal) {
        if (!ready || holds > 0) throw new Error('try again');
        const proposal = raft.propose(wraps ? seal(masterKey, json({ key, value })) : json({ key, value }));
        inFlight.add(proposal);
        void proposal.catch(ignore).then(() => inFlight.delete(proposal));
        await until(proposal, signal);
      },
      async enableEncryption(signal) {
        if (!ready || (holds > 0 && bug !== 'second-cutover-entry')) throw new Error('try again');
        if (state.cutover > 0) return;
        const mine = term;
        holds += 1;
        const steps = (async () => {
          if (bug !== 'no-drain') await Promise.all(inFlight);
          if (mine !== term) throw new Error('leadership lost');
          await raft.propose(json({ cutover: true }));
          wraps = true;
        })();
        const release = () => { if (mine === term) holds -= 1; };
        (bug === 'gate-opens-on-timeout' ? until(steps, signal) : steps).then(release, release);
        await until(steps, signal);
      },
      apply(index, data) {
        const sealed =
          state.cutover > 0 && (bug === 'greater-or-equal' ? index >= state.cutover : index > state.cutover);
        let entry;
        try {
          entry = parse(sealed ? open(masterKey, data) : data);
        } catch {
          if (bug === 'skips-undecryptable') return;
          throw new Error(sealed ? 'it does not decrypt' : 'it does not parse');
        }
        if (entry.cutover) {
          state.cutover ||= index;
          wraps ||= bug !== 'switch-only-on-the-caller';
        } else state.values[entry.key] = entry.value;
        state.applied = index;
        save();
      },
      snapshot: () => tagged(masterKey, state.cutover > 0 && bug !== 'plaintext-snapshot', state),
      restore({ index, data }) {
        const kept = bug === 'snapshot-without-cutover' && { cutover: state.cutover };
        state = { ...untagged(masterKey, data), applied: index, ...kept };
        wraps ||= state.cutover > 0 && bug !== 'snapshot-leaves-the-switch-off';
        save();
      },
    };
  },
});

/** Each entry says whether it is encrypted, so there is no barrier. It keeps no file, and replays its log. */
export const byTag = (bug = ''): NodeAdapter => ({
  name: `by tag ${bug}`.trim(), proposalsOutliveTerm: true, encryptsState: true,
  open({ masterKey, raft }) {
    let state = { on: false, values: {} as Record<string, string> };
    let [ready, term] = [false, 0];
    return {
      read: (key) => state.values[key],
      async onLeadership(leads) {
        const mine = term += 1;
        ready = leads && bug === 'new-leader-does-not-wait';
        await raft.barrier();
        ready ||= mine === term;
      },
      async write(key, value, signal) {
        if (!ready) throw new Error('try again');
        const proposal = raft.propose(tagged(masterKey, state.on, { key, value }));
        await (bug === 'acknowledges-early' ? void proposal.catch(ignore) : until(proposal, signal));
      },
      enableEncryption: (signal) => until(raft.propose(tagged(masterKey, false, { on: true })), signal),
      apply(_, data) {
        const entry = untagged(masterKey, data);
        if (entry.on) state.on = true;
        else state.values[entry.key] = entry.value;
      },
      snapshot: () => tagged(masterKey, state.on, state),
      restore({ data }) {
        state = { ...untagged(masterKey, data), ...bug === 'snapshot-without-the-flag' && { on: false } };
      },
    };
  },
});

/** By index too, but it refuses no write: the leader chooses the form under a lock, by what its own log has. */
export const byLock = (bug = ''): NodeAdapter => ({
  name: `by lock ${bug}`.trim(), proposalsOutliveTerm: false, encryptsState: true,
  open({ masterKey, raft }) {
    let state = { cutover: 0, values: {} as Record<string, string> };
    let [appended, term, lock] = [false, 0, Promise.resolve() as Promise<unknown>];
    const inTurn = async (make: () => Uint8Array) => {
      const mine = term;
      const turn = lock.then(() => mine === term || bug === 'waiter-survives-the-term' ? raft.append(make())
        : Promise.reject(new Error('leadership lost')));
      if (bug !== 'lock-released-early') lock = turn.catch(ignore);
      await raft.applied(await turn);
    };
    const form = (entry: object) => appended || state.cutover > 0 ? seal(masterKey, json(entry)) : json(entry);
    return {
      read: (key) => state.values[key],
      onLeadership(leads) {
        term += 1;
        if (bug !== 'flag-survives-the-term') appended = false;
        if (leads) lock = raft.barrier().catch(ignore);
      },
      write: (key, value, signal) => until(inTurn(() => form({ key, value })), signal),
      enableEncryption: (signal) => until(inTurn(() => {
        const bytes = form({ cutover: true });
        appended = true;
        return bytes;
      }), signal),
      apply(index, data) {
        const entry = parse(state.cutover > 0 ? open(masterKey, data) : data);
        if (entry.cutover) state.cutover ||= index;
        else state.values[entry.key] = entry.value;
      },
      snapshot: () => tagged(masterKey, state.cutover > 0, state),
      restore({ data }) { state = untagged(masterKey, data); },
    };
  },
});

export const BUGS = [
  ...[
    'greater-or-equal', 'switch-only-on-the-caller', 'switch-not-restored', 'new-leader-does-not-wait', 'no-drain',
    'gate-opens-on-timeout', 'second-cutover-entry', 'snapshot-without-cutover', 'snapshot-leaves-the-switch-off',
    'skips-undecryptable', 'plaintext-state-file', 'plaintext-snapshot',
  ].map(byIndex),
  ...['new-leader-does-not-wait', 'acknowledges-early', 'snapshot-without-the-flag'].map(byTag),
  ...['lock-released-early', 'flag-survives-the-term', 'waiter-survives-the-term'].map(byLock),
];

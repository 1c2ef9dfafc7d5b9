/**
 * A correct design for a library that batches, delays, drops and forwards, and one bug for each of these. The index
 * says which entries are encrypted, and with which key.
 */
import { createHmac } from 'node:crypto';
import type { Entry, NodeAdapter } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';

export const BEHAVIOURS =
  ['batches', 'lateSnapshots', 'lateLeadership', 'dropsProposals', 'forwardsWrites', 'readIndex'] as const;
export type Behaviour = (typeof BEHAVIOURS)[number];

export const LIBRARY_BUGS = {
  batches: 'reads its epoch once for each batch',
  lateSnapshots: 'persists its live state',
  lateLeadership: 'waits for the barrier only once it is notified',
  dropsProposals: 'keeps the gate closed after a failed proposal',
  forwardsWrites: 'keeps the encoding of the follower',
  readIndex: 'takes the barrier for a drain',
} as const;

const json = (value: unknown) => Buffer.from(JSON.stringify(value));
const ignore = () => {};

/** The message of `JSON.parse` quotes random ciphertext, so each run could shrink to another counterexample. */
function parse(bytes: Uint8Array) {
  try {
    return JSON.parse(Buffer.from(bytes).toString());
  } catch {
    throw new Error('it does not parse');
  }
}

/** @param behaviours what it opts in to */
export const onLibrary = (behaviours: readonly Behaviour[] = BEHAVIOURS, bugOf?: Behaviour): NodeAdapter => ({
  name: 'on a library', proposalsOutliveTerm: false, encryptsState: true,
  ...Object.fromEntries(behaviours.map((name) => [name, true])),
  open({ masterKey, raft }) {
    /** Epoch 0 is plaintext. The cutover and each rotation begin the next. */
    let state = { epoch: 0, values: {} as Record<string, string> };
    const keyOf = (epoch: number) => createHmac('sha256', masterKey).update(`${epoch}`).digest();
    const encode = (epoch: number, content: unknown) => epoch === 0 ? json(content) : seal(keyOf(epoch), json(content));
    const decode = (epoch: number, bytes: Uint8Array) => parse(epoch === 0 ? bytes : open(keyOf(epoch), bytes));
    const dump = () => Buffer.concat([Buffer.of(state.epoch), encode(state.epoch, state.values)]);
    const applyAll = (entries: readonly Pick<Entry, 'data'>[]) => {
      const first = state.epoch;
      for (const { data } of entries) {
        const { key, value } = decode(bugOf === 'batches' ? first : state.epoch, data);
        if (key === undefined) state.epoch += 1;
        else state.values[key] = value;
      }
    };

    let [isNotified, isClosed] = [false, false];
    let lock: Promise<unknown> = Promise.resolve();
    /** One entry at a time, each encoded when all before it are applied. */
    const submit = async (make: () => Uint8Array | null) => {
      const turn = lock.then(async () => {
        if (bugOf !== 'lateLeadership' || isNotified) await raft.barrier();
        const data = make();
        const entry = data && await raft.append(data);
        if (entry !== null && bugOf !== 'readIndex') await raft.applied(entry);
        return entry;
      });
      lock = turn.catch(ignore);
      const entry = await turn;
      if (entry !== null && bugOf === 'readIndex') await raft.applied(entry);
    };
    const put = async (command: object) => {
      if (isClosed) throw new Error('the gate is closed');
      await submit(() => encode(state.epoch, command));
    };
    const beginEpoch = async (isDue: () => boolean) => {
      isClosed = bugOf === 'dropsProposals';
      await submit(() => isDue() ? encode(state.epoch, {}) : null);
      isClosed = false;
    };

    return {
      read: (key) => state.values[key],
      apply: (_, data) => applyAll([{ data }]),
      onLeadership(leads) { [isNotified, isClosed] = [leads, false]; },
      write: (key, value) => !behaviours.includes('forwardsWrites') ? put({ key, value })
        : raft.callLeader(bugOf === 'forwardsWrites' ? json({ key, value, epoch: state.epoch, isLocal: isNotified })
          : json({ key, value })).then(ignore),
      async onCall(request) {
        const { epoch, isLocal = true, ...command } = parse(request);
        await (isLocal ? put(command) : submit(() => encode(epoch, command)));
        return request;
      },
      enableEncryption: () => beginEpoch(() => state.epoch === 0),
      rotateKey: () => state.epoch === 0 ? Promise.reject(new Error('encryption is off')) : beginEpoch(() => true),
      restore({ data }) { state = { epoch: data[0]!, values: decode(data[0]!, data.subarray(1)) }; },
      ...behaviours.includes('batches') && { applyBatch: applyAll },
      ...!behaviours.includes('lateSnapshots') ? { snapshot: dump } : {
        beginSnapshot() {
          const copy = dump();
          return bugOf === 'lateSnapshots' ? dump : () => copy;
        },
      },
    };
  },
});

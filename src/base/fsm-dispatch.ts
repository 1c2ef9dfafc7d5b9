/**
 * First-byte dispatch: which handler of the state machine takes a payload, and whether its refusal is an ordinary
 * answer or halts the replica.
 *
 * Implements base/first-byte-dispatch, base/reserved-opcodes-halt, base/encryption-entry-failure-halts and
 * base/lease-entry (spec/base/fsm-dispatch.md). The table of handlers comes from the caller; requests are opaque.
 */
import { reasons, type Reason } from '../../spec/reasons.js';
import { hexByte } from './bytes.js';
import { IO_FAILURES, Refusal, refusalIn, refusingSystem } from './errors.js';
import { decodeBootstrap, decodeRegistration, decodeRotation, OPCODE, type Bootstrap, type Rotation, type WriterRow } from './fsm-entries.js';
import type { RaftIndex } from './ids.js';
import { decodeLease } from './lease.js';

/** What a payload is by its first byte. */
export type PayloadClass = 'empty' | 'request' | 'lease' | 'registration' | 'bootstrap' | 'rotation' | 'reserved';

/** Takes the encryption entries. A handler that cannot apply one throws a Refusal. */
export interface EntryHandlers<Answer> {
  readonly registration: (entry: WriterRow, index: RaftIndex) => Answer;
  readonly bootstrap: (entry: Bootstrap, index: RaftIndex) => Answer;
  readonly rotation: (entry: Rotation, index: RaftIndex) => Answer;
}

/** The table of handlers of one state machine. */
export interface PayloadHandlers<Answer> {
  /** The whole payload, its first byte included. */
  readonly request: (payload: Uint8Array) => Answer;
  /** The ceiling that the lease asks for; 0 or below is to be ignored. */
  readonly lease: (asked: bigint) => Answer;
  /** Null if the replica has no handlers for encryption entries. */
  readonly entries: EntryHandlers<Answer> | null;
}

/** The result of a payload. `refused`: the refusal is an ordinary answer. `halted`: the replica must halt before this entry. */
export type Dispatched<Answer> =
  | { readonly verdict: 'answered'; readonly answer: Answer }
  | { readonly verdict: 'refused'; readonly refusal: Refusal }
  | { readonly verdict: 'halted'; readonly refusal: Refusal };

/**
 * What a payload is, by its first byte alone.
 *
 * @main base/first-byte-dispatch
 * @clause base/reserved-opcodes-halt
 */
export function classifyPayload(payload: Uint8Array): PayloadClass {
  switch (payload[0]) {
    case undefined: return 'empty';
    case 0x02: return 'lease';
    case OPCODE.registration: return 'registration';
    case OPCODE.bootstrap: return 'bootstrap';
    case OPCODE.rotation: return 'rotation';
    case 0x06: case 0x07: return 'reserved';
    // 00 and 01 tag a request; 08 and up can only be the first byte of an untagged one.
    default: return 'request';
  }
}

/**
 * Is the payload a lease? It is applied again after a restart, also at or below the applied index, because the lease exists only in memory.
 *
 * @clause base/lease-entry
 */
export const isVolatilePayload = (payload: Uint8Array): boolean => classifyPayload(payload) === 'lease';

/**
 * Hands a payload to its handler.
 *
 * @main base/reserved-opcodes-halt base/encryption-entry-failure-halts
 * @clause base/first-byte-dispatch
 */
export function dispatchPayload<Answer>(handlers: PayloadHandlers<Answer>, payload: Uint8Array, index: RaftIndex): Dispatched<Answer> {
  const body = payload.subarray(1);
  const kind = classifyPayload(payload);
  switch (kind) {
    // An empty payload is an empty request.
    case 'empty':
      return {
        verdict: 'refused',
        refusal: new Refusal('request-invalid', { clause: 'base/first-byte-dispatch', field: 'payload', expected: 'at least one byte', got: 'nothing' }),
      };
    // A refusal of a request or a lease is an ordinary answer.
    case 'request':
      return attempt('refused', () => handlers.request(payload));
    case 'lease':
      return attempt('refused', () => handlers.lease(decodeLease(body)));
    // The reserved bytes halt the replica, with or without handlers.
    case 'reserved':
      return { verdict: 'halted', refusal: notWired(payload) };
    // An encryption entry halts where nothing is wired, before it is decoded,
    case 'registration': case 'bootstrap': case 'rotation': {
      const { entries } = handlers;
      if (entries === null) return { verdict: 'halted', refusal: notWired(payload) };
      // and where it does not decode or cannot be applied.
      return attempt('halted', () => {
        if (kind === 'registration') return entries.registration(decodeRegistration(body), index);
        if (kind === 'bootstrap') return entries.bootstrap(decodeBootstrap(body), index);
        return entries.rotation(decodeRotation(body), index);
      });
    }
  }
}

const notWired = (payload: Uint8Array): Refusal => new Refusal('apply-refused', {
  clause: 'base/reserved-opcodes-halt', field: 'first byte', expected: 'one that something is wired to take', got: hexByte(payload[0]),
});

function attempt<Answer>(onRefusal: 'refused' | 'halted', handler: () => Answer): Dispatched<Answer> {
  try {
    return { verdict: 'answered', answer: refusingSystem(handler, failedPort) };
  } catch (error) {
    const refusal = refusalIn(error);
    // Other replicas apply this entry, so an I/O error is never its answer.
    if (IO_FAILURES.has(refusal.reason)) return { verdict: 'halted', refusal: halting(refusal) };
    return { verdict: onRefusal, refusal: onRefusal === 'halted' ? halting(refusal) : refusal };
  }
}

const failedPort = (got: string): Refusal => new Refusal('store-failure', {
  clause: 'base/encryption-entry-failure-halts', field: 'I/O of this replica', expected: 'a call that succeeds', got,
});

/** A refusal that halts carries the outer mark `apply-refused`; a cause that elastickv has no name for gives way to it, and leaves its details. */
const halting = (refusal: Refusal): Refusal => reasons[refusal.reason].error === null ? new RenamedRefusal(refusal)
  : refusal.reasons.includes('apply-refused') ? refusal : refusal.marked('apply-refused');

class RenamedRefusal extends Refusal {
  readonly original: Reason;

  constructor(refusal: Refusal) {
    super('apply-refused', refusal);
    this.original = refusal.reason;
  }
}

/**
 * The reason with which a handler has refused, even if `dispatchPayload` has replaced it with `apply-refused`.
 *
 * @clause base/encryption-entry-failure-halts
 */
export const causeOf = (refusal: Refusal): Reason =>
  refusal instanceof RenamedRefusal ? refusal.original : refusal.reason;

/**
 * The answers that the repairs give to vectors of class machine and file.
 *
 * A vector records an inner function of elastickv, which has no repairs. A repaired store may have kept that function
 * and put the repair around it, or may have changed the function itself. So the profile `repaired` accepts the
 * recorded answer and the repaired one. Like the sorting, these rules never look at the id of a case.
 */
import { PURPOSES, SUB_TAGS } from '../oracle/entries.js';
import { unwrapped } from '../oracle/keys.js';
import type { Expectation } from './schema.js';
import { bootstrapParts, isWhole, membersOf, sidecarOf } from './sort/fsm-machine.js';
import { bytesOf, listOf, u64Of, type Input, type Members } from './sort/rules.js';

/** Null if no repair changes the answer to this case. */
export function repairedAnswer(format: string, group: string, input: Input, recorded: Expectation): Expectation | null {
  if (format === 'startup-guards' && group === 'load-epochs') return withAnyNonceCount(recorded);
  if (format === 'fsm-entries' && group === 'applier-script') return rejectionInScript(input, recorded);
  if (format !== 'raft-dispatch') return null;
  return haltAtEnvelope(input, recorded) ?? (group === 'with-state-machine' ? rejectionInLog(input, recorded) : null);
}

const outcomesOf = ({ observed }: Expectation): readonly Members[] => listOf(observed?.['outcomes']);

/** repair/copies-apart: the count is random. The first four bytes of a nonce are still the node id and the epoch. */
function withAnyNonceCount(recorded: Expectation): Expectation | null {
  const nonces = Object.entries(recorded.observed ?? {}).filter(([name]) => name.endsWith('_nonce'));
  if (nonces.length === 0) return null;
  const prefixes = nonces.map(([name, nonce]) => [name, { head: String(nonce).slice(0, 8), length: 12 }] as const);
  return { ...recorded, observed: { ...recorded.observed, ...Object.fromEntries(prefixes) } };
}

// ── repair/refuse-before-append: a key entry whose values do not fit is rejected, and changes nothing ──

const BOOTSTRAP = 0x04;
const ROTATION = 0x05;
const WRAPPED_KEY_LENGTH = 60;
const UNKNOWN_INDEX = '0';

/** The reasons that can follow from the values of an entry. Any other names a fault of the replica, which halts. */
const REASONS_OF_VALUES: ReadonlySet<string> =
  new Set(['apply-refused', 'key-id-reserved', 'key-id-rebound', 'sidecar-active-purpose-mismatch']);

const haltsOnValues = ({ result, reasons = [] }: Expectation): boolean =>
  result === 'halt' && reasons.every((reason) => REASONS_OF_VALUES.has(reason));

/** Is it a key entry in a form that a leader writes? Any other form halts a repaired replica too. */
function isWellFormed(payload: Buffer): boolean {
  if (!isWhole(payload)) return false;
  if (payload[0] !== ROTATION) return true;
  const subTag = payload.readUInt8(2);
  const keyId = payload.readUInt32BE(3);
  const purpose = payload.readUInt8(7);
  const wrappedLength = payload.readUInt32BE(8);
  const proposerKeyId = payload.readUInt32BE(12 + wrappedLength);
  if (proposerKeyId !== keyId) return false;
  if (subTag === SUB_TAGS.rotation) return true;
  return wrappedLength === 0 && purpose === (subTag === SUB_TAGS.cutover ? PURPOSES.raft : PURPOSES.storage);
}

const hasFailingPart = (setup: Members): boolean =>
  setup['store_fault'] !== undefined || setup['installer'] === 'refuses' || setup['document_later'] !== undefined;

/** Before its first bootstrap, a replica must suspect its own KEK, and any key that it already holds. */
function mayBeOwnKeys(setup: Members, bootstrap: Buffer): boolean {
  const isUnopened = ({ wrapped }: { readonly wrapped: Buffer }): boolean =>
    wrapped.length === WRAPPED_KEY_LENGTH && unwrapped(bytesOf(setup, 'kek'), wrapped) === null;
  return listOf(setup['preloaded']).length > 0 || bootstrapParts(bootstrap.subarray(1))?.keys.some(isUnopened) === true;
}

function rejectionInScript(input: Input, recorded: Expectation): Expectation | null {
  const setup = membersOf(input['setup']);
  const steps = listOf(input['steps']);
  const entries = steps.map((step) => bytesOf(step, 'entry'));
  const outcomes = outcomesOf(recorded);
  const at = recorded.result === 'halt' ? outcomes.length - 1 : 0;
  const entry = entries[at];
  if (entry === undefined || !isWellFormed(entry)) return null;

  const isBootstrapped = (membersOf(sidecarOf(input)['active'])['raft'] ?? 0) !== 0
    || entries.slice(0, at).some(([opcode]) => opcode === BOOTSTRAP);
  if (entry[0] === BOOTSTRAP && !isBootstrapped && mayBeOwnKeys(setup, entry)) return null;
  // Before the bootstrap, a rotation or a cutover is rejected without a look at any file.
  const isTooEarly = entry[0] === ROTATION && !isBootstrapped;
  const isOwnFault = hasFailingPart(setup) || (entry[0] === ROTATION && steps[at]?.['raft_index'] === UNKNOWN_INDEX);
  const isRejected = isTooEarly ? recorded.result === 'valid' || haltsOnValues(recorded)
    : haltsOnValues(recorded) && !isOwnFault;
  if (!isRejected) return null;

  const rejected = { outcome: 'apply', installer_calls: [] };
  const later = steps.slice(at + 1).map(() => ({ outcome: 'apply' }));
  // The record does not show the state between two steps.
  const state = steps.length === 1 ? stateAtStart(setup) : {};
  return { result: 'valid', observed: { outcomes: [...outcomes.slice(0, at), rejected, ...later], ...state } };
}

const stateAtStart = (setup: Members): Members => ({
  sidecar: setup['document_later'] ?? setup['document'],
  rows: listOf(setup['rows']).toSorted((one, other) => Buffer.compare(bytesOf(one, 'key'), bytesOf(other, 'key'))),
  loaded: listOf(setup['preloaded']).toSorted((one, other) => Number(one['key_id']) - Number(other['key_id'])),
});

function rejectionInLog(input: Input, recorded: Expectation): Expectation | null {
  const outcomes = outcomesOf(recorded);
  const halt = outcomes.at(-1);
  if (halt === undefined || !haltsOnValues(recorded) || !isWellFormed(bytesOf(halt, 'payload'))) return null;
  const { index, payload, cutover_after } = halt;
  const rejected = { outcome: 'apply', response: 'error', index, payload, applied_after: index, cutover_after };
  const later = listOf(input['entries']).slice(outcomes.length).map(() => ({ outcome: 'apply' }));
  const rows = recorded.observed?.['rows'];
  return { result: 'valid', observed: { outcomes: [...outcomes.slice(0, -1), rejected, ...later], rows } };
}

// ── Findings H19 and N8: a replica may halt at an envelope that it would otherwise lose ──

const PROPOSAL_HEADER_LENGTH = 9;
const SHORTEST_ENVELOPE = 34;

const looksLikeEnvelope = (bytes: Buffer): boolean =>
  bytes.length >= SHORTEST_ENVELOPE && bytes[0] === 0x01 && bytes[1] === 0x00;

function haltAtEnvelope(input: Input, recorded: Expectation): Expectation | null {
  const outcomes = outcomesOf(recorded);
  const entries = listOf(input['entries']);
  const at = outcomes.findIndex((outcome, nth) => losesEnvelope(input, entries[nth] ?? {}, outcome));
  const entry = entries[at];
  if (entry === undefined) return null;
  const applied = outcomes[at - 1]?.['applied_after'] ?? input['applied_before'] ?? `${u64Of(entry, 'index') - 1n}`;
  const halt = { outcome: 'halt', index: entry['index'], applied_after: applied };
  return { result: 'halt', observed: { outcomes: [...outcomes.slice(0, at), halt] } };
}

/** Did the envelope reach the state machine unopened (H19), or was it skipped behind a damaged header (N8)? */
function losesEnvelope(input: Input, entry: Members, outcome: Members): boolean {
  const body = bytesOf(entry, 'data').subarray(PROPOSAL_HEADER_LENGTH);
  if (entry['type'] !== 'normal' || !looksLikeEnvelope(body)) return false;
  if (outcome['outcome'] === 'apply') return body.equals(bytesOf(outcome, 'payload'));
  const cutover = String(outcome['cutover_after'] ?? input['cutover']);
  return outcome['outcome'] === 'skip' && /^\d+$/.test(cutover) && u64Of(entry, 'index') > BigInt(cutover);
}

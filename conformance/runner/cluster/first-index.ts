/**
 * Supports stores whose log does not begin at index 1. Every index is shifted up in a request, and back down in a
 * reply. So scenarios, checks and invariants always count from 1. Pure.
 */
import type { OperationName } from '../../protocol/operations.js';

/** The paths of the index fields in a message. `*` stands for each item of a list. */
type Paths = readonly string[];

const ADMIN = ['applied_index', 'storage_envelope_cutover_index', 'raft_envelope_cutover_index', 'latest_applied_index', 'leader_latest_applied_index'];
const below = (path: string): Paths => ADMIN.map((name) => `${path}.${name}`);
const CALL: Paths = ['entry.index', 'answer.index'];
const NEXT = below('next.response');
const STATE: Paths = [
  'applied', 'cutover', 'sidecar.index', 'sidecar.cutover', 'sidecar.storage_cutover',
  'log.first', 'log.last', 'log.commit', 'tickets.*.index',
];

const SENT: { readonly [Name in OperationName]?: Paths } = {
  'append': ['entries.*.index'], 'commit': ['to'], 'apply': ['to'], 'snapshot.install': ['index', 'data'],
  'preempt': ['snapshot.index', 'snapshot.data', 'tail.*.index'],
  'admin': below('request'), 'capability': below('report'), 'sidecar.resync': below('response'),
};
const RECEIVED: { readonly [Name in OperationName]?: Paths } = {
  'open': ['results.*.index'], 'append': ['last'], 'apply': ['applied', 'results.*.index'], 'compact': ['through'],
  'state': STATE,
  'snapshot.header': ['header'], 'snapshot.take': ['index', 'data'], 'snapshot.install': ['applied'],
  'role': ['entry.index'], 'admit': ['index'], 'cutover.begin': CALL, 'cutover.step': CALL, 'cutover.poll': CALL, 'cutover.expire': CALL,
  'cutover.drop': CALL, 'race': ['entries.*.index', 'results.*.index', 'halted.index'],
  'preempt': [
    'entries.*.index', 'cutover_indexes.*', 'halted.index', 'lost_entry', 'restart.halted.index',
    'restart.*.applied', 'restart.*.cutover', 'restart.*.sidecar_index', 'restart.*.log_first',
    ...STATE.map((path) => `restart.*.state.${path}`),
  ],
  'admin': NEXT, 'capability': NEXT, 'admin.poll': NEXT, 'admin.expire': NEXT, 'members.add': NEXT,
};
const HALTED: Paths = ['index', 'results.*.index'];

type Fields = Readonly<Record<string, unknown>>;
type Shift = (value: string) => string;

/** Shifts the indexes in the messages of one run. */
export class FirstIndex {
  readonly #offset: bigint;

  /** @param first the index of the first entry of a new log in the store */
  constructor(first: bigint) {
    this.#offset = first - 1n;
  }

  /** Returns the arguments of a request in the store's numbering. */
  sent(op: OperationName, args: Fields): Fields {
    return shifted(args, SENT[op], (value) => this.#toStore(value));
  }

  /** Returns a reply in the scenario's numbering. */
  received(op: OperationName, outcome: Fields): Fields {
    const [kind = '', fields] = Object.entries(outcome)[0] ?? [];
    const paths = kind === 'ok' ? RECEIVED[op] : kind === 'halted' ? HALTED : undefined;
    return { [kind]: shifted(fields as Fields, paths, (value) => this.#toScenario(value)) };
  }

  /** Shifts the indexes in a sidecar's JSON text into the store's numbering. */
  inText(text: string): string {
    return text.replace(/("\w+_index": )(\d+)/g, (_, name: string, value: string) => name + this.#toStore(value));
  }

  /** Index 0 means "none", and is not shifted. */
  #toStore(value: string): string {
    return inHeader(value, (index) => index === 0n ? 0n : index + this.#offset);
  }

  #toScenario(value: string): string {
    return inHeader(value, (index) => index <= this.#offset ? 0n : index - this.#offset);
  }
}

/** The magic of a snapshot header that has a cutover index, and the byte offset of that index. */
const HEADER = Buffer.from('EKVTHLC2').toString('hex');
const CUTOVER_OFFSET = 18;

/** Shifts a decimal index, or the cutover index in a snapshot given as hex. Any other text is returned unchanged. */
export function inHeader(value: string, shift: (index: bigint) => bigint): string {
  if (!value.startsWith(HEADER)) return /^\d{1,20}$/.test(value) ? `${shift(BigInt(value))}` : value;
  const bytes = Buffer.from(value, 'hex');
  if (bytes.length >= CUTOVER_OFFSET + 8) bytes.writeBigUInt64BE(shift(bytes.readBigUInt64BE(CUTOVER_OFFSET)), CUTOVER_OFFSET);
  return bytes.toString('hex');
}

/** Returns a copy of a message, with the indexes at these paths shifted. */
function shifted<Of extends Fields>(message: Of, paths: Paths | undefined, shift: Shift): Of {
  if (paths === undefined) return message;
  const copy = structuredClone(message);
  for (const path of paths) shiftAt(copy, path.split('.'), shift);
  return copy;
}

function shiftAt(value: unknown, [name = '', ...rest]: readonly string[], shift: Shift): void {
  if (typeof value !== 'object' || value === null) return;
  const fields = value as Record<string, unknown>;
  for (const key of name === '*' ? Object.keys(fields) : [name]) {
    const inner = fields[key];
    if (rest.length > 0) shiftAt(inner, rest, shift);
    else if (typeof inner === 'string') fields[key] = shift(inner);
  }
}

/**
 * The log of a node that does not begin at 1: every index is moved on its way to the node, and moved back on its way from it. So scenarios,
 * checks and invariants count from 1, also when the log of the node does not. Pure.
 */
import type { OperationName } from '../../protocol/operations.js';

/** Places of indexes in a message, `*` for each item of a list. */
type Places = readonly string[];

const ADMIN = ['applied_index', 'storage_envelope_cutover_index', 'raft_envelope_cutover_index', 'latest_applied_index', 'leader_latest_applied_index'];
const below = (path: string): Places => ADMIN.map((name) => `${path}.${name}`);
const CALL: Places = ['entry.index', 'answer.index'];
const NEXT = below('next.response');
const STATE: Places = [
  'applied', 'cutover', 'sidecar.index', 'sidecar.cutover', 'sidecar.storage_cutover',
  'log.first', 'log.last', 'log.commit', 'tickets.*.index',
];

const SENT: { readonly [Name in OperationName]?: Places } = {
  'append': ['entries.*.index'], 'commit': ['to'], 'apply': ['to'], 'snapshot.install': ['index', 'data'],
  'preempt': ['snapshot.index', 'snapshot.data', 'tail.*.index'],
  'admin': below('request'), 'capability': below('report'), 'sidecar.resync': below('response'),
};
const RECEIVED: { readonly [Name in OperationName]?: Places } = {
  'open': ['results.*.index'], 'append': ['last'], 'apply': ['applied', 'results.*.index'], 'compact': ['through'],
  'state': STATE,
  'snapshot.header': ['header'], 'snapshot.take': ['index', 'data'], 'snapshot.install': ['applied'],
  'role': ['entry.index'], 'admit': ['index'], 'cutover.begin': CALL, 'cutover.step': CALL, 'cutover.poll': CALL, 'cutover.expire': CALL,
  'cutover.drop': CALL, 'race': ['entries.*.index', 'results.*.index', 'halted.index'],
  'preempt': [
    'entries.*.index', 'cutover_indexes.*', 'halted.index', 'lost_entry', 'restart.halted.index',
    'restart.*.applied', 'restart.*.cutover', 'restart.*.sidecar_index', 'restart.*.log_first',
    ...STATE.map((place) => `restart.*.state.${place}`),
  ],
  'admin': NEXT, 'capability': NEXT, 'admin.poll': NEXT, 'admin.expire': NEXT, 'members.add': NEXT,
};
const HALTED: Places = ['index', 'results.*.index'];

type Members = Readonly<Record<string, unknown>>;
type Move = (value: string) => string;

/** Moves the indexes of one run. */
export class FirstIndex {
  readonly #before: bigint;

  /** @param first the index of the first entry of a new log */
  constructor(first: bigint) {
    this.#before = first - 1n;
  }

  /** The arguments as the node gets them. */
  sent(op: OperationName, args: Members): Members {
    return moved(args, SENT[op], (value) => this.#out(value));
  }

  /** An outcome of the node, as a scenario sees it. */
  received(op: OperationName, outcome: Members): Members {
    const [kind = '', members] = Object.entries(outcome)[0] ?? [];
    const places = kind === 'ok' ? RECEIVED[op] : kind === 'halted' ? HALTED : undefined;
    return { [kind]: moved(members as Members, places, (value) => this.#back(value)) };
  }

  /** An index in the text of a sidecar. */
  inText(text: string): string {
    return text.replace(/("\w+_index": )(\d+)/g, (_, name: string, value: string) => name + this.#out(value));
  }

  /** 0 is none, and stays. */
  #out(value: string): string {
    return inHeader(value, (index) => index === 0n ? 0n : index + this.#before);
  }

  #back(value: string): string {
    return inHeader(value, (index) => index <= this.#before ? 0n : index - this.#before);
  }
}

/** The first eight bytes of a snapshot whose header has a cutover index, and the place of that index. */
const HEADER = Buffer.from('EKVTHLC2').toString('hex');
const AT = 18;

/** An index; or bytes that may begin with the header of a snapshot. */
export function inHeader(value: string, move: (index: bigint) => bigint): string {
  if (!value.startsWith(HEADER)) return /^\d{1,20}$/.test(value) ? `${move(BigInt(value))}` : value;
  const bytes = Buffer.from(value, 'hex');
  if (bytes.length >= AT + 8) bytes.writeBigUInt64BE(move(bytes.readBigUInt64BE(AT)), AT);
  return bytes.toString('hex');
}

/** A message with some of its members moved. */
function moved<Of extends Members>(message: Of, places: Places | undefined, move: Move): Of {
  if (places === undefined) return message;
  const copy = structuredClone(message);
  for (const place of places) at(copy, place.split('.'), move);
  return copy;
}

function at(value: unknown, [name = '', ...rest]: readonly string[], move: Move): void {
  if (typeof value !== 'object' || value === null) return;
  const members = value as Record<string, unknown>;
  for (const key of name === '*' ? Object.keys(members) : [name]) {
    const inner = members[key];
    if (rest.length > 0) at(inner, rest, move);
    else if (typeof inner === 'string') members[key] = move(inner);
  }
}

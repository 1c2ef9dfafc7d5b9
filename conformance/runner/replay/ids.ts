/** A node chooses the ids of its tickets and calls, so a replay gets other ones than its recording. Pure. */
import type { EventOf } from '../../driver/events.js';
import { adminOperations } from '../../protocol/admin-operations.js';

type Request = EventOf<'request'>;
type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

export class ReplayedIds {
  /** The ids of the replay, by `keyOf` the recorded ones. */
  readonly #current = new Map<string, string>();

  /** Pairs the ids that stand at the same place in both answers to a request. */
  learn(request: Request, recorded: unknown, given: unknown, field = ''): void {
    const key = keyOf(request, field, recorded);
    if (key !== undefined && typeof given === 'string') {
      // `state` introduces only the tickets that the store has made by itself.
      if (request.op !== 'state' || !this.#current.has(key)) this.#current.set(key, given);
    }
    if (!isFields(recorded) || !isFields(given)) return;
    if (Array.isArray(recorded) && recorded.length !== given['length']) return;
    for (const [name, inner] of Object.entries(recorded)) this.learn(request, inner, given[name], name);
  }

  /** Does the request name a ticket or a call that the store has not made this time? */
  lacksIdOf(request: Request): boolean {
    const keys = Object.entries(request.args).flatMap(([field, value]) => keyOf(request, field, value) ?? []);
    return keys.some((key) => !this.#current.has(key));
  }

  /** The recorded arguments or answer of a request, with the ids of the replay. */
  translate(request: Request, recorded: Fields): Fields {
    const translated = (field: string, value: unknown): unknown => {
      if (Array.isArray(value)) return value.map((item) => translated('', item));
      if (isFields(value)) return this.translate(request, value);
      return this.#current.get(keyOf(request, field, value) ?? '') ?? value;
    };
    return Object.fromEntries(Object.entries(recorded).map(([field, value]) => [field, translated(field, value)]));
  }
}

/** Undefined if the field holds no id. */
function keyOf({ process, node, op }: Request, field: string, value: unknown): string | undefined {
  const kind = kindOfId(op, field);
  return kind === undefined || typeof value !== 'string' ? undefined : `${process} ${node} ${kind} ${value}`;
}

/** A store may number each kind from 1. */
function kindOfId(op: string, field: string): 'ticket' | 'cutover call' | 'admin call' | undefined {
  if (field === 'ticket') return 'ticket';
  if (field === 'call' && op.startsWith('cutover.')) return 'cutover call';
  if (!Object.hasOwn(adminOperations, op)) return undefined;
  if (field === 'call') return 'admin call';
  return field === 'cutover' ? 'cutover call' : undefined;
}

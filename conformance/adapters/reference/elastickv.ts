/**
 * Imitates the behaviours of elastickv that its `Rules` cannot express, by wrapping the reference's adapter.
 * conformance/README.md lists the checks that each of them fails.
 */
import { Refusal } from '../../../src/base/errors.js';
import { bumpSidecarEpoch } from '../../../src/base/sidecar-epochs.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { designOf, type Design } from '../../../src/node/design.js';
import { Replica } from '../../../src/node/replica.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import type { Rules } from '../../../src/node/rules.js';
import type { Aead } from '../../../src/ports/aead.js';
import type { OperationAnswer } from '../../protocol/operations.js';
import { Refused, type AdapterHandlers, type OperationHandlers } from '../serve.js';
import { referenceAdapter, type ReferenceOptions } from './adapter.js';
import type { OpenReplica } from './nodes.js';

/** The names of these behaviours, as in the headings of that page. */
export type Habit = 'applyCutoverEntry' | 'startReplica' | 'oneCallAtATime' | 'gateLeftClosed';

/** Builds the adapter that imitates elastickv. @param without the behaviours to leave out */
export function elastickvAdapter(aead: Aead, rules: Rules, options: ReferenceOptions, without: readonly string[] = []): AdapterHandlers {
  const has = (habit: Habit): boolean => !without.includes(habit);
  const around = (handlers: OperationHandlers): OperationHandlers => {
    const own = has('gateLeftClosed') ? gateLeftClosed(handlers) : handlers;
    return has('oneCallAtATime') ? oneCallAtATime(own) : own;
  };
  const { open: given = Replica.open } = options;
  const started = has('startReplica') ? raisingEarly(given) : given;
  const { design, open } = has('applyCutoverEntry') ? writingRowsOnce(designOf(rules), started) : { design: designOf(rules), open: started };
  const adapter = referenceAdapter(aead, design, { ...options, open, around: (handlers) => (options.around ?? ((same) => same))(around(handlers)) });
  // elastickv has one cutover per process, and refuses it if there are several Raft groups.
  const hello: AdapterHandlers['hello'] = async (args) => {
    const declared = await adapter.hello(args);
    return { ...declared, caps: declared.caps?.filter((capability) => capability !== 'groups') };
  };
  return { ...adapter, hello };
}

/** `applyCutoverEntry`: replaying a cutover entry that the sidecar already records writes no registry row. */
function writingRowsOnce(own: Design, open: OpenReplica): { readonly design: Design; readonly open: OpenReplica } {
  /** The entry that is being applied is the recorded cutover entry. */
  let isReplay = false;
  return {
    design: designOf(own, {
      openEntry: (entry, dispatch) => {
        isReplay = false;
        return own.openEntry(entry, dispatch);
      },
      cutoverVerdict: (facts) => {
        isReplay = facts.recorded === facts.index;
        return own.cutoverVerdict(facts);
      },
    }),
    open: async (design, ports, options) => {
      const replica = await open(design, ports, options);
      const { rows } = replica.applier;
      const put: typeof rows.put = (key, value) => { if (!isReplay) rows.put(key, value); };
      Object.assign(replica.applier, { rows: { get mark() { return rows.mark; }, get: (key: Uint8Array) => rows.get(key), put } });
      return replica;
    },
  };
}

/** `startReplica`: a node raises its epoch before it checks the log, so a start that is refused still uses one up. */
const raisingEarly = (open: OpenReplica): OpenReplica => async (design, ports, options) => {
  try {
    return await open(design, ports, options);
  } catch (error) {
    if (error instanceof Refusal && error.reason === 'log-unreadable') {
      const path = replicaPaths(options.directory).sidecar;
      const active = sidecarAtPath(ports.files, path).read()?.active;
      if (active !== undefined && active.storage !== 0) bumpSidecarEpoch(ports.files, path, active.storage);
    }
    throw error;
  }
};

/** The sources of proposals that take the node's admin lock. */
const LOCKED: ReadonlySet<string> = new Set(['rotation', 'storage-cutover', 'bootstrap']);

/** The holders of a node's admin lock: a cutover call, or the tickets of key changes. */
interface Lock { cutover: string | null; readonly changes: Set<string> }

const WAITS = 'cutover-in-progress';

/** `oneCallAtATime`: a key change and a cutover exclude each other, until the first one returns or is cancelled. */
function oneCallAtATime(handlers: OperationHandlers): OperationHandlers {
  const locks = new Map<string, Lock>();
  const lockOf = (node: string): Lock => {
    const lock = locks.get(node) ?? { cutover: null, changes: new Set() };
    locks.set(node, lock);
    return lock;
  };
  const waiting = new Set<string>();
  const wait = (): string => {
    const name = `waits-${waiting.size}`;
    waiting.add(name);
    return name;
  };
  const unlockIfAnswered = (node: string, answer: object): void => {
    if ('answer' in answer && answer.answer !== undefined) lockOf(node).cutover = null;
  };
  const wrapped: OperationHandlers = {
    'open': async (args, node) => {
      locks.delete(node);
      return handlerOf(handlers, 'open')(args, node);
    },
    'state': async (args, node) => {
      const state = await handlerOf(handlers, 'state')(args, node);
      const lock = lockOf(node);
      for (const { ticket, state: is } of state.tickets ?? []) if (is !== 'accepted' && is !== 'admitted') lock.changes.delete(ticket);
      return lock.cutover === null || state.gate === undefined ? state : { ...state, gate: { ...state.gate, admins: 'closed' } };
    },
    'propose': async (args, node) => {
      const lock = lockOf(node);
      if (LOCKED.has(args.source) && lock.cutover !== null) return { ticket: wait(), waits: WAITS };
      const answer = await handlerOf(handlers, 'propose')(args, node);
      if (LOCKED.has(args.source) && 'ticket' in answer) lock.changes.add(answer.ticket);
      return answer;
    },
    'cutover.begin': async (args, node) => {
      await handlerOf(wrapped, 'state')({}, node);
      if (lockOf(node).changes.size > 0) return { call: wait(), phase: 'idle', waits: WAITS };
      const answer = await handlerOf(handlers, 'cutover.begin')(args, node);
      if ('call' in answer) lockOf(node).cutover = answer.call;
      unlockIfAnswered(node, answer);
      return answer;
    },
    'cancel': (args, node) => waiting.has(args.ticket) ? {} : handlerOf(handlers, 'cancel')(args, node),
    'role': async (args, node) => {
      const answer = await handlerOf(handlers, 'role')(args, node);
      lockOf(node).cutover = null;
      return answer;
    },
  };
  for (const op of ['cutover.step', 'cutover.poll', 'cutover.expire', 'cutover.drop'] as const) {
    Object.assign(wrapped, { [op]: async (args: { readonly call: string }, node: string): Promise<OperationAnswer<typeof op>> => {
      if (waiting.has(args.call)) return { phase: 'idle', answer: { is: 'not-appended', reasons: ['call-expired'] } };
      const answer = await handlerOf(handlers, op)(args, node);
      unlockIfAnswered(node, answer);
      return answer;
    } });
  }
  return { ...handlers, ...wrapped };
}

/**
 * `gateLeftClosed`: if a cutover is cancelled between the drain and the append, the gate stays closed until a restart.
 */
function gateLeftClosed(handlers: OperationHandlers): OperationHandlers {
  const drained = new Set<string>();
  const closed = new Set<string>();
  return {
    ...handlers,
    'open': (args, node) => {
      closed.delete(node);
      return handlerOf(handlers, 'open')(args, node);
    },
    'cutover.step': async (args, node) => {
      const answer = await handlerOf(handlers, 'cutover.step')(args, node);
      if ('phase' in answer && answer.phase === 'drained') drained.add(args.call);
      else drained.delete(args.call);
      return answer;
    },
    'cutover.drop': (args, node) => {
      drained.delete(args.call);
      return handlerOf(handlers, 'cutover.drop')(args, node);
    },
    'cutover.expire': (args, node) => {
      if (drained.delete(args.call)) closed.add(node);
      return handlerOf(handlers, 'cutover.expire')(args, node);
    },
    'propose': (args, node) => {
      if (closed.has(node)) throw new Refused([WAITS]);
      return handlerOf(handlers, 'propose')(args, node);
    },
  };
}

/** Returns the handler of an operation. @throws Error if there is none */
const handlerOf = <Op extends keyof OperationHandlers>(handlers: OperationHandlers, op: Op): NonNullable<OperationHandlers[Op]> => {
  const handler = handlers[op];
  if (handler === undefined) throw new Error(`the reference does not answer "${op}"`);
  return handler;
};

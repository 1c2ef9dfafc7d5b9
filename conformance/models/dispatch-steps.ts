/** A counterexample of the model `dispatch` as the steps of a scenario: one replica is given a log, applies it, and starts again. */
import { InputError } from '../../spec/common/errors.js';
import type { Expected, Payload, ScenarioEntry } from '../suite/scenarios/schema.js';
import { movesOf, type Move } from './moves.js';
import { bootstrapOf, checkOf, cutoverOf, KEYS, type Made, type ScenarioStep } from './scenario-parts.js';
import type { KeptTrace } from './traces.js';

const sealed = (payload: Payload): ScenarioEntry => ({ sealed: { payload, key: 'raft-1' } });

/** Entries of each form, as the suite writes them. */
const ENTRIES: Readonly<Record<string, (index: number) => ScenarioEntry>> = {
  'empty': () => ({ empty: true }),
  'none': () => ({ raw: '0909' }),
  'plain': (index) => ({ plain: { text: `entry ${index}` } }),
  'wrong': () => ({ plain: { hex: '0201' } }),
  'lease': (index) => ({ plain: { lease: `${index}000` } }),
  'cutover': () => ({ plain: cutoverOf('raft-1') }),
  'stale': () => ({ plain: cutoverOf('raft-2') }),
  'sealed': (index) => sealed({ text: `entry ${index}` }),
  'sealed-cutover': () => sealed(cutoverOf('raft-1')),
  'damaged': (index) => ({ sealed: { payload: { text: `entry ${index}` }, key: 'raft-1', damage: { flip: -1 } } }),
};

/** An entry of the model under the name that it has in the scenario. */
interface Named { readonly name: string; readonly form: string; readonly index: number }

/** @throws InputError for what no step of a scenario does */
export function dispatchSteps(trace: KeptTrace): Made {
  const moves = movesOf(trace);
  const log = moves.flatMap((move): Named[] => move.does !== 'Deliver' ? []
    : [{ name: `${move.entry.f}-${move.entry.index}`, form: move.entry.f, index: move.entry.index }]);
  const entries = Object.fromEntries(log.map(({ name, form, index }) => [name, ENTRIES[form]?.(index) ?? { empty: true } as const]));
  const peer = moves.some(({ does }) => does === 'Install');
  const nodes = peer ? ['n1', 'n2'] as const : ['n1'] as const;
  const at = (index: number): string => log[index - 1]?.name ?? 'boot';
  const body = joined([{ on: peer ? 'n2' : 'n1', op: 'append', entries: ['boot'] }, ...moves.flatMap((move) => stepsOf(move, trace.configuration, nodes, at))]);
  return {
    level: peer ? 'L2' : 'L1', keys: { ...KEYS, ...log.some(({ form }) => form === 'stale') && { 'raft-2': 9 } }, entries: { boot: { plain: bootstrapOf(['n1', 'n2']) }, ...entries },
    ...log.some(({ form }) => form === 'damaged') && { suspends: ['I2'] },
    steps: [
      ...nodes.map((on): ScenarioStep => ({ on, op: 'open' })),
      // A snapshot of entries above the cutover is for a node that has the keys.
      ...peer ? KEYED : [],
      // What is applied twice is seen in the answer to that, and nowhere else.
      ...moves.at(-1)?.is.status === 'twice' ? [...body.slice(0, -1), ONCE] : [...body, ...endOf(trace, moves, log)],
    ],
  };
}

const KEYED: readonly ScenarioStep[] = [{ on: 'n1', op: 'append', entries: ['boot'] }, { on: 'n1', op: 'commit', to: 'boot' }, { on: 'n1', op: 'apply' }];

const ONCE: ScenarioStep = {
  on: 'n1', op: 'apply', checks: [checkOf('I10', 'No applied entry is applied a second time.', { ok: { results: { $none: { outcome: 'apply' } } } })],
};

function stepsOf(move: Move, configuration: string, nodes: readonly ('n1' | 'n2')[], at: (index: number) => string): ScenarioStep[] {
  switch (move.does) {
    case 'Deliver': return nodes.map((on) => ({ on, op: 'append', entries: [at(move.entry.index)] }));
    case 'Apply': {
      const to = at(move.was.applied + 1);
      return [{ on: 'n1', op: 'commit', to }, { on: 'n1', op: 'apply', to, may: ['ok', 'halted'] }];
    }
    // What it had applied it meets again.
    case 'Restart': return [
      { on: 'n1', op: 'close' }, { on: 'n1', op: 'open' }, { on: 'n1', op: 'commit', to: at(move.is.applied) }, { on: 'n1', op: 'apply', may: ['ok', 'halted'] },
    ];
    case 'Install': {
      const to = at(move.is.applied);
      return [
        { on: 'n2', op: 'commit', to }, { on: 'n2', op: 'apply', to }, { on: 'n2', op: 'snapshot.take', snapshot: 'snap' },
        { on: 'n1', op: 'snapshot.install', snapshot: 'snap', may: ['ok', 'refused'] },
      ];
    }
    case 'CrashInApply': throw new InputError(`${configuration}: no step of a scenario can crash a node between two durable writes; "cutcheck run --crash all" does`);
    default: throw new Error(`the model dispatch has no action ${move.does}`);
  }
}

/** Entries that come one after the other come in one step. */
const joined = (steps: readonly ScenarioStep[]): ScenarioStep[] => steps.reduce<ScenarioStep[]>((all, step) => {
  if (!('op' in step) || step.op !== 'append') return [...all, step];
  const since = all.findLastIndex((one) => !('op' in one) || one.op !== 'append') + 1;
  const own = all.findIndex((one, at) => at >= since && one.on === step.on);
  return own === -1 ? [...all, step] : all.map((one, at) => at === own && 'op' in one && one.op === 'append' ? { ...one, entries: [...one.entries, ...step.entries] } : one);
}, []);

const EFFECTLESS: ReadonlySet<string> = new Set(['empty', 'none']);

/** The check, and what it needs. What the model ended in says what is to be seen. */
function endOf({ breaks }: KeptTrace, moves: readonly Move[], log: readonly Named[]): ScenarioStep[] {
  const last = moves.at(-1);
  if (last === undefined) throw new Error('a counterexample without a step');
  const { is } = last;
  const state = (says: string, ok: Extract<Expected, { ok: unknown }>['ok']): ScenarioStep[] => [{ on: 'n1', op: 'state', checks: [checkOf(breaks, says, { ok })] }];
  const due = log.slice(0, is.log.length);
  const damaged = due.find(({ form }) => form === 'damaged');
  const cutover = due.find(({ form, index }) => form === 'cutover' && index <= is.applied);
  const recorded = cutover === undefined ? '0' : { $index: cutover.name };
  switch (is.status) {
    case 'halted': return state('The replica does not halt.', { halted: null });
    case 'fed': case 'lost': {
      const good = due.slice(0, damaged === undefined ? is.applied : damaged.index - 1);
      const chain = ['boot', ...good.filter(({ form }) => !EFFECTLESS.has(form)).map(({ name }) => name)];
      const says = damaged === undefined ? 'The state machine has received every entry as plaintext.' : 'The replica has halted before the damaged entry.';
      return state(says, { applied: { $index: good.at(-1)?.name ?? 'boot' }, chain: { $chain: chain } });
    }
    case 'forgot': return state('The lease is unchanged.', { lease_ms: `${due.findLast(({ form }) => form === 'lease')?.index ?? 0}000` });
    default: break;
  }
  if (breaks === 'I7') {
    const header = { $header: { ceiling: '0', cutover: cutover?.name ?? '0' } };
    return [{ on: 'n1', op: 'snapshot.header', checks: [checkOf(breaks, 'A snapshot names the cutover if and only if it was applied.', { ok: { header } })] }];
  }
  if (breaks === 'I8') return state('After an applied cutover entry the replica wraps.', { wrap: cutover !== undefined });
  return state('The recorded cutover is the first cutover entry that has an effect.', { cutover: recorded });
}

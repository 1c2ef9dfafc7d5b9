/**
 * A run of one's own: what a reader has done, as short words that fit into a link, and the scenario that they make. It is a scenario
 * like any other: the page plays it, and `cutcheck run --scenarios` plays it with any adapter.
 *
 * A word is a letter, the nodes that it is about by their numbers, and an index where there is one: `w1` a write on n1, `r12` the log of
 * n1 for n2, `a123-5` everything up to 5 committed and applied on all.
 */
import { packageVersion } from '../../../spec/common/package-root.js';
import { beginning } from '../../../conformance/suite/scenarios/schema.js';
import { scenario as shape, type Scenario, type ScenarioFile } from '../../../conformance/suite/scenarios/schema.js';
import { BARRIER, type Frame, type Lane } from './frames.js';

type Steps = ScenarioFile['steps'];
type NodeName = 'n1' | 'n2' | 'n3';
const GROUP: readonly NodeName[] = ['n1', 'n2', 'n3'];

/** Three nodes run, n1 leads, and the log has the first keys. */
const BEGINNING: Steps = beginning(GROUP);

/** So many steps come before those of the reader. */
export const BEFORE = BEGINNING.length;

const WORD = /^([a-z])([1-3]{1,3})(?:-([1-9]\d{0,3}))?$/;
const may: ['ok', 'refused'] = ['ok', 'refused'];

/** The steps of a word; `at` is its place, from 1, so that what it makes has a name of its own. `call`: the cutover that this node has begun last; `term`: the next one. */
function stepsOf(letter: string, nodes: readonly NodeName[], index: string | undefined, { at, call, term }: { readonly at: number; readonly call: string | undefined; readonly term: number }): Steps {
  const [on = 'n1', other] = nodes;
  const proposed = (source: 'client-write' | 'lease-renewal', what: string, payload: { text: string } | { lease: string }): Steps => [
    { on, op: 'propose', source, ticket: `t-${at}`, payload, may }, { on, op: 'admit', ticket: `t-${at}`, entry: `${what}-${at}`, if: `t-${at}`, may },
  ];
  switch (letter) {
    case 'w': return proposed('client-write', 'write', { text: `write ${at}` });
    case 'l': return proposed('lease-renewal', 'lease', { lease: '10000' });
    case 'c': return [{ on, op: 'cutover.begin', call: `call-${at}`, may }];
    case 's': return call === undefined ? [] : [{ on, op: 'cutover.step', call, entry: `cutover-${at}`, if: call, may }];
    case 'r': return other === undefined ? [] : [{ on: other, op: 'replicate', from: on, may }];
    case 'a': return index === undefined ? [] : [{ on: [...nodes], op: 'commit', to: index, may }, { on: [...nodes], op: 'apply', may: ['ok', 'refused', 'halted'] }];
    case 'e': return [...other === undefined ? [] : [{ on: other, op: 'role', is: 'follower', may } as const], { on, op: 'role', is: 'leader', entry: `term-${term}`, may }];
    case 'k': return [{ on, op: 'close' }];
    case 'o': return [{ on, op: 'open', may }];
    default: return [];
  }
}

export interface OwnRun {
  readonly words: readonly string[];
  /** By word, the number of its first step. */
  readonly from: readonly number[];
  readonly file: ScenarioFile;
  readonly scenario: Scenario;
}

/** @throws Error for a word that there is not */
export function ownRun(written: string): OwnRun {
  const words = written.split('.').filter((word) => word !== '');
  const steps = [...BEGINNING];
  const from: number[] = [];
  const calls = new Map<NodeName, string>();
  const off = new Set<NodeName>();
  let term = 2;
  for (const [at, word] of words.entries()) {
    const [, letter, digits, index] = WORD.exec(word) ?? [];
    const nodes = [...digits ?? ''].map((digit) => `n${digit}` as NodeName);
    const [node] = nodes;
    if (letter === undefined || node === undefined || !'wlcsraeko'.includes(letter)) throw new Error(`"${word}" is no step of a run`);
    from.push(steps.length + 1);
    if (letter === 'c') calls.set(node, `call-${at + 1}`);
    if (letter === 'k') off.add(node);
    if (letter === 'o') off.delete(node);
    steps.push(...stepsOf(letter, nodes, index, { at: at + 1, call: calls.get(node), term }));
    if (letter === 'e') term += 1;
  }
  const up = GROUP.filter((node) => !off.has(node));
  if (up.length > 0) steps.push({ on: up, op: 'state', checks: [{ check: 'no-replica-halts', clause: 'repair/no-halt', says: 'No replica halts.', expect: { ok: { halted: null } } }] });
  const file: ScenarioFile = { $schema: 'urn:cutcheck:schema:scenario:1', id: 'own/own-run', title: 'A run of my own', level: 'L2', since: packageVersion(), keys: { 'storage-1': 7, 'raft-1': 8 }, steps };
  return { words, from, file, scenario: shape.parse(file) };
}

// ── What can be done next ───────────────────────────────────────────────────────────────────────────────────────

/** Something that a reader can do: a word, and what stands on its button. */
export interface Act { readonly word: string; readonly says: string }

const digit = ({ node }: Lane): string => node.slice(1);
const runs = ({ is }: Lane): boolean => is === 'leader' || is === 'follower';
/** Raft elects a node only where a majority has no later log. */
const notBehind = ({ log: one }: Lane, { log: other }: Lane): boolean => {
  const [a, b] = [one.at(-1), other.at(-1)];
  return (a?.term ?? 0) > (b?.term ?? 0) || ((a?.term ?? 0) === (b?.term ?? 0) && (a?.index ?? 0) >= (b?.index ?? 0));
};

/** By who does it, in the order of the nodes; the leader first has what only a leader does. */
export function actsAt({ lanes, barrier }: Frame): readonly { readonly who: string; readonly acts: readonly Act[] }[] {
  const leader = lanes.find(({ is }) => is === 'leader');
  const majority = Math.floor(lanes.length / 2) + 1;
  const same = (lane: Lane, index: number, entry: string): boolean => lane.log.some((cell) => cell.index === index && cell.entry === entry);
  // An entry of the leader's own term that a majority has, and with it all before it.
  const agreed = leader?.log.findLast(({ index, entry, term }) => term === leader.term && lanes.filter((lane) => same(lane, index, entry)).length >= majority);
  const late = agreed === undefined ? [] : lanes.filter((lane) => runs(lane) && same(lane, agreed.index, agreed.entry) && lane.log.some(({ index, reached }) => index <= agreed.index && (reached === 'appended' || reached === 'committed')));
  return [
    ...leader === undefined ? [] : [{ who: `${leader.node} leads`, acts: [
      { word: `w${digit(leader)}`, says: 'Write' }, { word: `l${digit(leader)}`, says: 'Renew the lease' },
      barrier === null || barrier.node !== leader.node || barrier.done === BARRIER.length ? { word: `c${digit(leader)}`, says: 'Begin the cutover' } : { word: `s${digit(leader)}`, says: 'Next step of the cutover' },
      ...late.length === 0 || agreed === undefined ? [] : [{ word: `a${late.map(digit).join('')}-${agreed.index}`, says: `Commit and apply up to ${agreed.index}` }],
      { word: `k${digit(leader)}`, says: 'Stop it' },
    ] }],
    ...lanes.filter((lane) => lane !== leader).map((lane) => ({ who: lane.node, acts: [
      ...leader !== undefined && runs(lane) && lane.log.map(({ entry }) => entry).join() !== leader.log.map(({ entry }) => entry).join() ? [{ word: `r${digit(leader)}${digit(lane)}`, says: `Send it the log of ${leader.node}` }] : [],
      ...runs(lane) && lanes.filter((other) => runs(other) && notBehind(lane, other)).length >= majority ? [{ word: `e${digit(lane)}${leader === undefined ? '' : digit(leader)}`, says: 'Elect it' }] : [],
      lane.is === 'off' || lane.is === 'refuses' ? { word: `o${digit(lane)}`, says: 'Start it' } : { word: `k${digit(lane)}`, says: 'Stop it' },
    ] })),
  ];
}

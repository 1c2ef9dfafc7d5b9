/** The lint of level L2: who leads, who follows, and what steps of a scenario may have beside what they do. */
import { REMEMBERED } from '../../protocol/leader-operations.js';
import type { Followed } from './follow.js';
import { eventsOf } from '../../protocol/preempt-operations.js';
import { hasRace, leads, subjectOf } from './made-names.js';
import { groupOf, nodeOf } from './payloads.js';
import { isAdminOp, isLeaderOp, type Scenario, type WrittenStep } from './schema.js';

/** What cannot be said in the form of a step alone. */
export function shapeProblems({ level, steps, crashable }: Scenario): string[] {
  if (crashable !== false && hasRace({ steps })) return ['crashable: expected false, since a race cannot be repeated'];
  if (level === 'L1' && leads(steps)) {
    const at = steps.findIndex((step) => leads([step]));
    return [`level: expected "L2", since step ${at + 1} is one of that level, got "${level}"`];
  }
  return [...steps.flatMap((step, at) => stepShape(step).map((problem) => `step ${at + 1}: ${problem}`)), ...memoryProblems(steps)];
}

/** A node may have forgotten what a scenario asks for that gives it more than it has to remember. */
function memoryProblems(steps: readonly WrittenStep[]): string[] {
  const asksForTickets = steps.some((step) =>
    'checks' in step && JSON.stringify(step.checks ?? []).includes('"tickets"'));
  const nodes = new Set(steps.flatMap(({ on }) => on));
  return (['propose', 'cutover.begin'] as const).flatMap((op) => [...nodes].flatMap((node) => {
    const given = steps.filter((step) => 'op' in step && step.op === op && step.on === node).length;
    const mayAsk = op !== 'propose' || asksForTickets;
    if (!mayAsk) return [];
    return given > REMEMBERED ? [`expected at most ${REMEMBERED} steps "${op}" on ${node}, since a node may forget older ones, got ${given}`] : [];
  }));
}

function stepShape(step: WrittenStep): string[] {
  const found: string[] = [];
  if (Array.isArray(step.on)) {
    if (new Set(step.on).size < step.on.length) found.push('on: expected each node once, got one twice');
    if ('save' in step && step.save !== undefined) found.push('save: expected a step on one node, whose answer is saved, got one on several');
  }
  if (!('op' in step)) return found;
  // A check of one profile may forbid a refusal that the other profile allows.
  const strict = 'if' in step && step.if !== undefined && step.if === subjectOf(step) && 'checks' in step ? (step.checks ?? []).filter((check) => check.if === undefined)
    .find(({ profile, expect, any_of: anyOf = [] }) => profile === undefined && ![expect ?? {}, ...anyOf].some((one) => 'refused' in one)) : undefined;
  if (strict !== undefined) found.push(`if: the store may refuse "${'if' in step ? step.if ?? '' : ''}", so the check "${strict.check}" must also accept a refusal`);
  if (step.op === 'role' && step.is === 'leader' && step.entry === undefined) found.push('entry: expected a name for the empty entry of the new leader, got none');
  if (step.op === 'role' && step.is === 'follower' && step.entry !== undefined) found.push(`entry: expected none, since a follower appends nothing, got "${step.entry}"`);
  if (step.op === 'propose' && step.payload === undefined && step.source !== 'registration') found.push(`payload: expected one, since a node makes only a registration by itself, got none for "${step.source}"`);
  if (step.op === 'replicate' && [step.on].flat().includes(step.from)) found.push(`from: expected another node than the receiver, got "${step.from}"`);
  if (step.op === 'replicate' && [step.on].flat().some((on) => groupOf(on) !== groupOf(step.from))) found.push(`from: expected a node of the same Raft group, got "${step.from}"`);
  if (step.op === 'transfer' && step.to === nodeOf(step.on)) found.push(`to: expected another node than the leader, got "${step.to}"`);
  return found;
}

/** Entries go from a node of a term to one that knows of no later one: who has followed or led in a later term takes nothing of an earlier leader. */
export function termProblems(steps: readonly Followed[]): string[] {
  const known = new Map<string, bigint>();
  const of = (node: string): bigint => known.get(node) ?? 0n;
  return steps.flatMap(({ step, number, term }) => {
    if (term !== null && term > of(step.on)) known.set(step.on, term);
    if (!('op' in step) || step.op !== 'replicate') return [];
    const [own, other] = [of(step.on), of(step.from)];
    if (other >= own) known.set(step.on, other);
    return other >= own ? [] : [`step ${number} (${step.on} replicate): expected a leader of term ${own} or later, since ${step.on} knows that term, got ${step.from} of term ${other}`];
  });
}

/** What only a leader does. */
const LEADS: ReadonlySet<string> = new Set(['propose', 'cutover.begin', 'transfer', 'members.add', 'race', 'preempt']);

/** What a node that leads, or follows, cannot be asked where no refusal is expected. */
export function leaderProblems({ step, before, kinds, term }: Followed): string[] {
  if (!('op' in step) || kinds.has('refused') || before.open === 'closed') return [];
  const takes = step.op === 'append' || step.op === 'replicate';
  if (takes && before.role === 'leader') return [`expected ${step.on} to follow, since it gets the entries of another leader, got the leader of term ${before.term}: first add a step "role"`];
  if (!isLeaderOp(step.op) && !isAdminOp(step.op)) return [];
  if (step.op === 'preempt') {
    const rotations = eventsOf(step).filter((event) => event === 'rotation').length;
    if (step.rotations !== undefined && step.rotations.length !== rotations) {
      return [`rotations: expected one payload for each of ${rotations} such events, got ${step.rotations.length}`];
    }
    if (rotations > 0 && step.rotations === undefined && step.rotation === undefined) {
      return ['rotation: expected the payload of the event "rotation", got none'];
    }
    if (step.install !== undefined && step.at === undefined) return ['at: expected "io" for "install", got none'];
    if (step.install !== undefined && step.first !== 'install') {
      return ['install: expected this field together with "first": "install", got only one of them'];
    }
    if (step.install !== undefined) return [];
  }
  if (LEADS.has(step.op) && before.role === 'follower') return [`expected ${step.on} to lead, got a follower: first add a step "role"`];
  if (step.op === 'role' && step.is === 'leader' && term !== null && term <= before.term) return [`term: expected one above ${before.term}, which ${step.on} has led, got ${term}. If this is on purpose, expect a refusal`];
  return [];
}

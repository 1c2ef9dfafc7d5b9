/** A history with what was found in it, as a scenario that every user can run: the reference passes it, and the store fails. */
import { InputError } from '../../../spec/common/errors.js';
import { scenarioText } from '../../suite/scenarios/text.js';
import { expandScenario } from '../../suite/scenarios/expand.js';
import { unnatural } from '../../suite/scenarios/facts.js';
import { needsOf } from '../../suite/scenarios/library.js';
import { readScenario } from '../../suite/scenarios/load.js';
import type { ScenarioCheckSpec, ScenarioFile, Step, WrittenStep } from '../../suite/scenarios/schema.js';
import type { Difference } from './differences.js';
import { FOLDER, scenarioOf } from './drawn.js';
import { asAnswered, checkOf } from './expected.js';
import type { Finding } from './findings.js';
import type { Told } from './player.js';
import { KEYS } from './story.js';

/** @returns the text of the file `explored/<name>.json` */
export function written(name: string, title: string, due: Told, finding: Finding): string {
  const { level, entries: all = {} } = due.history;
  const steps = withCheck(due, finding);
  const entries = Object.fromEntries(Object.entries(all).filter(([entry]) => steps.some((step) => 'op' in step && step.op === 'append' && step.entries.includes(entry))));
  const used = JSON.stringify([steps, entries]);
  const needs = needsOf(scenarioOf(due.history));
  const file: ScenarioFile = {
    $schema: 'urn:cutcheck:schema:scenario:1', id: `${FOLDER}/${name}`, title, level, since: '0.1.0', ...needs.length > 0 && { needs: [...needs] },
    ...due.broken.size > 0 && hasDamage(due) && { suspends: [...due.broken.keys()] },
    ...due.hello.profile === 'proposal' && finding.breaks !== null && { requires: [finding.breaks.invariant] },
    keys: Object.fromEntries(Object.entries(KEYS).filter(([key]) => used.includes(`"${key}"`))), ...Object.keys(entries).length > 0 && { entries }, steps: [...together(steps)],
  };
  return renumbered(scenarioText(file));
}

/** Only damage may suspend an invariant. Under `proposal` the reference also breaks some without it. */
const hasDamage = ({ history }: Told): boolean =>
  unnatural(expandScenario(scenarioOf(history), { kek: Buffer.alloc(32) })).length > 0;

/** Whether the lint takes it. */
export function isSound(due: Told, finding: Finding): boolean {
  try {
    readScenario({ name: 'history.json', bytes: Buffer.from(written('history', 'A history', due, finding)) }, '', `${FOLDER}/`);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** The check stands at the step, or behind it at what the node says of itself. Without a difference the invariants are what fails, which every run watches. */
function withCheck(due: Told, { difference, breaks }: Finding): WrittenStep[] {
  const { history: { steps }, played, wrapped } = due;
  // The profile that found it must require it, even where the clause is a repair.
  const profile = due.hello.profile === 'proposal' && { profile: 'both' } as const;
  const kept = (ticket: string): WrittenStep[] => steps.map((step) => 'op' in step && step.op === 'propose' && step.ticket === ticket ? { ...step, save: ticket } : step);
  if (difference === null) {
    const node = breaks?.node ?? 'n1';
    const on = steps.findLast((step) => step.on === node)?.on ?? 'n1';
    const last = played.moments.filter((moment) => moment.node === on).flatMap(({ states }) => states).at(-1);
    const hasReferenceHalted = (last?.halted ?? null) !== null;
    const check: ScenarioCheckSpec = {
      check: 'has-not-halted', clause: 'repair/no-halt', says: 'The replica has not halted.',
      expect: { ok: { halted: null } }, ...!hasReferenceHalted && profile,
    };
    return [...steps, { on, op: 'state', checks: [check] }];
  }
  const { step: number, on, op, of, path } = difference;
  const log = played.moments.findLast((moment) => moment.step === number && moment.node === on)?.log ?? [];
  const check = checkOf({ ...difference, path: of === 'answer' ? asAnswered(path, op) : path }, { log, wrapped });
  const checks: ScenarioCheckSpec[] = [{ ...check, ...profile }];
  if (of === 'state') return [...(path[0] === 'tickets' ? kept(path[1] ?? '') : steps).slice(0, number), { on, op: 'state', checks }, ...steps.slice(number)];
  return steps.map((step, at): WrittenStep => at === number - 1 ? checked(step, checks, difference.kind) : step);
}

/** A step with `if` may only have checks that accept a refusal. If the reference did not refuse, it needs no `if`. */
function checked(step: WrittenStep, checks: readonly ScenarioCheckSpec[], kind: Difference['kind']): WrittenStep {
  return { ...step, ...kind !== 'refused' && { if: undefined }, checks } as WrittenStep;
}

const ON_SEVERAL: ReadonlySet<string> = new Set(['open', 'close', 'commit', 'apply', 'replicate', 'members']);

/** The same step on one node after the other is one step. */
function together(steps: readonly WrittenStep[]): WrittenStep[] {
  const all: WrittenStep[] = [];
  for (const step of steps) {
    const last = all.at(-1);
    const same = last !== undefined && 'op' in step && ON_SEVERAL.has(step.op) && JSON.stringify({ ...last, on: null }) === JSON.stringify({ ...step, on: null }) && ![last.on].flat().includes(step.on as Step['on']);
    if (same) all.splice(-1, 1, { ...last, on: [...[last.on].flat(), ...[step.on].flat()] } as WrittenStep);
    else all.push(step);
  }
  return all;
}

/** Names get the numbers that they would have if nothing had been left out. */
function renumbered(text: string): string {
  const names = new Map<string, string>();
  const counts = new Map<string, number>();
  return text.replace(/"(t|e|w|cut|call|term|state|copy)-(\d+)(?=["."])/g, (name, kind: string) => {
    const number = (counts.get(kind) ?? 0) + 1;
    if (!names.has(name)) {
      names.set(name, `"${kind}-${number}`);
      counts.set(kind, number);
    }
    return names.get(name) ?? name;
  });
}

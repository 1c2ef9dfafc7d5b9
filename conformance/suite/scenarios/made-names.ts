/** The names of what nodes give and make at level L2: a step that uses one stands behind the step that brings it. */
import { isLeaderOp, type NodeName, type ScenarioEntry, type Step, type WrittenStep } from './schema.js';

/** What is named, and at which node. */
export interface MadeName { readonly what: 'ticket' | 'call' | 'entry' | 'snapshot'; readonly node: NodeName }
export type MadeNames = Map<string, MadeName>;

type Named = Pick<MadeName, 'what'> & { readonly name: string };
/** What a step works with. `anywhere`: any node may have given it. */
interface Used extends Named { readonly anywhere?: true }

/** A call that brings an entry has its ticket too. */
const serves = (given: MadeName, what: MadeName['what']): boolean => given.what === what || (given.what === 'call' && what === 'ticket');

/** What a step brings. */
function makes(step: WrittenStep | Step): Named[] {
  if (!('op' in step)) return [];
  switch (step.op) {
    case 'propose': return [{ what: 'ticket', name: step.ticket }];
    case 'cutover.begin': case 'admin': case 'members.add': return [{ what: 'call', name: step.call }];
    case 'snapshot.take': return [{ what: 'snapshot', name: step.snapshot }];
    case 'role': case 'admit': case 'cutover.step': return step.entry === undefined ? [] : [{ what: 'entry', name: step.entry }];
    default: return [];
  }
}

/** The names of what a step brings. */
export const namesMadeBy = (step: Step): readonly string[] => makes(step).map(({ name }) => name);

/** What a step works with; of tickets and calls those of its node. */
function uses(step: WrittenStep): Used[] {
  if (!('op' in step)) return [];
  switch (step.op) {
    case 'admit': case 'cancel': case 'drop': return [{ what: 'ticket', name: step.ticket }];
    case 'cutover.drop':
    case 'cutover.step': case 'cutover.poll': case 'cutover.expire': case 'capability': case 'admin.poll': case 'admin.expire': return [{ what: 'call', name: step.call }];
    case 'sidecar.resync': return [{ what: 'call', name: step.from, anywhere: true }];
    case 'snapshot.install': return [{ what: 'snapshot', name: step.snapshot, anywhere: true }];
    case 'preempt': return step.install ? [{ what: 'snapshot', name: step.install.snapshot, anywhere: true }] : [];
    default: return [];
  }
}

/** The ticket or call of its own node that a step continues. */
export const subjectOf = (step: WrittenStep): string | undefined => uses(step).find(({ anywhere }) => !anywhere)?.name;

/** What is wrong with the names of a step; what it brings is put to the others. `saved`: the answers that earlier steps have saved. */
export function lintMade(step: WrittenStep, made: MadeNames, entries: Readonly<Record<string, ScenarioEntry>>, saved: ReadonlySet<string>): string[] {
  const found: string[] = [];
  const on = typeof step.on === 'string' ? step.on : null;
  for (const { what, name, anywhere = false } of uses(step)) {
    const given = made.get(name);
    if (given === undefined || !serves(given, what)) found.push(`${what}: expected the name of a ${what} from an earlier step (${namesOf(made, what)}), got "${name}"${given === undefined ? '' : `, which is ${article(given.what)}`}`);
    else if (!anywhere && given.node !== on) found.push(`${what}: expected a ${what} of ${on ?? 'one node'}, got "${name}", which is of ${given.node}`);
  }
  const checks = 'checks' in step ? step.checks ?? [] : [];
  const conditions = [step, ...checks].map((one) => ({ field: 'if', condition: 'if' in one ? one.if : undefined }));
  if ('unless' in step) conditions.push({ field: 'unless', condition: step.unless });
  for (const { field, condition } of conditions) {
    if (condition === undefined) continue;
    if (!made.has(condition) && !saved.has(condition)) found.push(`${field}: expected the name of a ticket, call, entry or snapshot from an earlier step (${[...made.keys(), ...saved].join(', ') || 'there is none'}), got "${condition}"`);
  }
  for (const { what, name } of makes(step)) {
    const given = made.get(name);
    if (name === 'last') found.push(`${what}: expected another name than "last", which is the last entry of a log`);
    else if (Object.hasOwn(entries, name)) found.push(`${what}: expected a new name, got "${name}", which an entry of this scenario has`);
    else if (given !== undefined) found.push(`${what}: expected a new name, got "${name}", which ${article(given.what)} of ${given.node} has`);
    else if (on !== null) made.set(name, { what, node: on });
  }
  return found;
}

const article = (what: MadeName['what']): string => what === 'entry' ? 'an entry' : `a ${what}`;
const namesOf = (made: MadeNames, wanted: MadeName['what']): string => [...made].flatMap(([name, { what }]) => what === wanted ? [name] : []).join(', ') || 'none does';

/** Whether a scenario has a step of level L2. */
export const leads = (steps: readonly WrittenStep[]): boolean => steps.some((step) => 'op' in step && isLeaderOp(step.op));

const RACES: ReadonlySet<string> = new Set(['race', 'preempt']);

/** A race takes another course in each run, so only its own checks judge it, and no invariant does. */
export const hasRace = ({ steps }: { readonly steps: readonly WrittenStep[] }): boolean =>
  steps.some((step) => 'op' in step && RACES.has(step.op));

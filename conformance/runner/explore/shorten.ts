/** Reduces a history to the few steps that show the same finding, and that Raft allows. */
import { shrink, shrinkBudget } from '../../shared/faults/shrink.js';
import type { Step } from '../../suite/scenarios/schema.js';
import { firstIllegalStep } from '../excuses/raft-safety.js';
import { findingOf, type Finding } from './findings.js';
import type { Player, Told } from './player.js';
import { isSound } from './written.js';

/** So many shorter histories are tried: on real processes each takes long. */
const TRIES = 250;

/** A history on the reference, the play of the store that differs from it, and what is found in that. */
export interface Shown { readonly due: Told; readonly came: Told; readonly finding: Finding }

/** @param onShorter gets each shorter history at once, so that a signal loses nothing @throws NotDriven, Interrupted */
export async function shorten(
  first: Shown, reference: Player, tested: Player, slow: number, onShorter: (shown: Shown) => void,
): Promise<Shown> {
  const isOverBudget = shrinkBudget(slow);
  let shortest = first;
  const shows = async (steps: readonly Step[]): Promise<boolean> => {
    if (steps.length === 0 || isOverBudget()) return false;
    const due = await reference.play({ ...first.due.history, steps });
    // A history with rejected entries is wrong from the start, on purpose.
    if (due.played.stopped !== null || firstIllegalStep(due.played) < Infinity || (due.wrong && !first.due.wrong)) return false;
    const came = await tested.play(due.history);
    const finding = findingOf(due, came);
    if (finding?.kind !== first.finding.kind || !isSound(due, finding)) return false;
    shortest = { due, came, finding };
    onShorter(shortest);
    return true;
  };
  const { steps } = first.due.history;
  const end = first.finding.breaks?.step ?? first.finding.difference?.step ?? steps.length;
  await shrink(steps.slice(0, end), shows, TRIES);
  // Of a log that the suite wrote, entry by entry: what stands behind one moves up, unless another took its place.
  for (const name of Object.keys(first.due.history.entries ?? {}).reverse()) {
    const index = shortest.due.followed.flatMap(({ placed }) => placed).find(({ entry }) => entry === name)?.index;
    const now = shortest.due.history.steps;
    if (index !== undefined && !await shows(now.flatMap((step) => without(name, index, step)))) await shows(now.flatMap((step) => without(name, null, step)));
  }
  // Who needs no way out gets none: such a step reads better.
  const found = shortest.due.history.steps;
  if (!await shows([...found.slice(0, -1).map(plain), ...found.slice(-1)])) for (const [at, step] of found.entries()) if ('may' in step) await shows(shortest.due.history.steps.with(at, plain(step)));
  return shortest;
}

/** An append without an entry; one that has no other is gone. */
const without = (name: string, moves: bigint | null, step: Step): readonly Step[] => {
  if (!('op' in step) || step.op !== 'append') return [step];
  const entries = step.entries.filter((entry) => entry !== name);
  const up = moves !== null && step.at !== undefined && BigInt(step.at) > moves ? { at: `${BigInt(step.at) - 1n}` } : {};
  return entries.length === 0 ? [] : [{ ...step, entries, ...up }];
};

function plain(step: Step): Step {
  const { may: _may, if: _if, ...rest } = step as Step & { may?: unknown; if?: unknown };
  return rest as Step;
}

/** Traces against the model: what a mutant does that drops a rule of the models is explained by no behaviour of the design, in a scenario that it claims. */
import test from 'ava';
import { MODELLED, OF_KEYS, OF_MEMBERS, type ModelledRule } from '../../spec/rule-switches.js';
import { rules, type Composition } from '../../spec/rules.js';
import { readRecording, seenIn } from '../../conformance/models/recording.js';
import { verifyTraces, type Seen } from '../../conformance/models/trace.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { known, played } from '../support/recorded.js';
import { withTlc } from '../support/with-tlc.js';

/** Scenarios of the mutants that claim an invariant, which is watched everywhere: one in which it is broken. */
const BROKEN_IN: Partial<Record<ModelledRule, string>> = {
  'leader-waits-applied': 'append/behind-an-unapplied-cutover', 'pend-term-check': 'gate/ends-with-the-term', 'exempt-none-but-cutover': 'append/behind-an-unapplied-cutover',
  'barrier-waits-applied': 'gate/behind-the-log', 'recheck': 'barrier/caller-goes-behind-the-append', 'timeout-keeps-hold': 'append/second-cutover',
  'one-cutover-entry': 'holes/h5', 'sealed-when-applied': 'append/form-not-due', 'snap-carries-cutover': 'holes/h3',
  // What it claims is found by putting older files into the place of newer ones, which no model has a word for.
  'startup-init': 'barrier/restart-when-applied',
};
/** Of these nothing is seen without damage to files, or without a crash inside a request. */
const UNSEEN: readonly ModelledRule[] = ['strict-greater', 'sidecar-before-store', 'sidecar-in-place', 'no-early-index', 'snap-waits-for-cutover', 'snap-refuses-divergence', 'start-compares-snapshot'];

withTlc('what a node does without a rule of the models is explained by none of their behaviours', async (t) => {
  const byDesign = new Map<Composition, Seen[]>();
  // For keys, epochs and members the model of a trace has no words.
  const without: readonly ModelledRule[] = [...UNSEEN, ...OF_KEYS, ...OF_MEMBERS];
  for (const rule of MODELLED.filter((one) => !without.includes(one))) {
    const { base, check } = rules[rule];
    const id = BROKEN_IN[rule] ?? check.id.split('/').slice(0, 2).join('/');
    const { seen: [seen], outside } = seenIn(readRecording(rule, await played(mutantCommand(`without-${rule}`, base), [id], base === 'proposal' ? base : 'repaired')), known);
    if (seen === undefined) t.fail(`${rule}: ${id} is outside the model: ${outside.map(({ why }) => why).join()}`);
    else byDesign.set(base, [...byDesign.get(base) ?? [], { ...seen, scenario: `${rule} in ${id}` }]);
  }
  for (const [design, seen] of byDesign) {
    const { verified, problem } = await verifyTraces(seen, { design });
    t.is(problem, null);
    t.deepEqual(verified.filter(({ refused }) => refused === null).map(({ scenario }) => scenario), [], design);
    t.is(verified.length, seen.length);
  }
});

test('a tick leaves the model only if the drained call then goes on', async (t) => {
  const deadlock = await played(mutantCommand('without-source-exempt', 'base-a'), ['barrier/six-steps']);
  const whyOutside = (text: string) => seenIn(readRecording('events', text), known).outside.map(({ why }) => why);
  t.deepEqual(whyOutside(deadlock), []);
  const backOff = deadlock.replace(/("op":"tick"[^]*?),"waits":"[^"]*"/, '$1');
  t.deepEqual(whyOutside(backOff), ['time passed']);
});

/** I11 holds a leader to its reply that the cutover is complete, and to no more than its clause says. */
import test from 'ava';
import { Refused } from '../../conformance/adapters/serve.js';
import type { Step } from '../../conformance/suite/scenarios/schema.js';
import { delaying } from '../support/alternatives/admin-wrappers.js';
import { elect, may, on, propose, rotation, start, stepDown, sync } from '../support/alternatives/histories.js';
import { playHistory } from '../support/alternatives/variant.js';
import { differing, handled, type Design } from '../support/other-designs.js';

const cutOver: Step[] = [
  ...start, elect('first'), ...sync(), { on, op: 'members', voters: [on] },
  { on, op: 'cutover.begin', call: 'cutover' },
  { on, op: 'cutover.step', call: 'cutover', until: 'proposed', entry: 'cut' },
  ...sync(), { on, op: 'cutover.step', call: 'cutover', until: 'idle' },
];
const join: Step = { on, op: 'members.add', member: 'n2', call: 'join' };
const cancelJoin: Step = { on, op: 'admin.expire', call: 'join' };
const rotate = propose('rotation', rotation);
const appendRotation = rotate.slice(0, 2);
const write: Step = { on, op: 'propose', source: 'client-write', ticket: 'write', payload: { text: 'next' }, may };

const delaysRotations = delaying((source) => source === 'rotation');
const delaysWrites = delaying((source) => source === 'client-write');
const refusesWrites: Design = (adapter) => differing(adapter, {
  propose: (args, node) => {
    if (args.source === 'client-write') throw new Refused(['key-not-loaded']);
    return handled(adapter, 'propose')(args, node);
  },
});

const ROWS = [
  ['a rotation may wait for an RPC', delaysRotations, [join, ...rotate], false],
  ['a rotation must not wait once that RPC has returned', delaysRotations, [join, cancelJoin, ...rotate], true],
  ['a write must not wait for an RPC', delaysWrites, [join, write], true],
  ['a write must not be refused while a rotation is unapplied', refusesWrites, [...appendRotation, write], true],
  ['the promise ends once the leader has applied a rotation', refusesWrites, [...rotate, write], false],
] as const;

for (const [title, wrap, steps, isViolated] of ROWS) {
  test.serial(title, async (t) => {
    const { violations, played } = await playHistory([{ wrap }], [...cutOver, ...steps]);
    t.is(played.stopped, null);
    t.is(violations.some(([invariant]) => invariant === 'I11'), isViolated);
  });
}

test.serial('a late answer to a call of an earlier term promises nothing', async (t) => {
  const knowsItsOutcome: Design = (adapter) => differing(adapter, {
    'cutover.step': async (args, node) => {
      const reply = await handled(adapter, 'cutover.step')(args, node);
      const answer = { is: 'applied', index: '4', already: false } as const;
      return 'answer' in reply && reply.answer ? { ...reply, answer } : reply;
    },
  });
  const steps = [...cutOver.slice(0, -1), stepDown, elect('second'), ...cutOver.slice(-1), write];
  const { violations, played } = await playHistory([{ wrap: knowsItsOutcome }], steps);
  t.true('refused' in (played.moments.at(-1)?.outcome ?? {}));
  t.deepEqual(violations, []);
});

/** `explore` accuses no store for a choice after which its logs or files differ from those of the reference. */
import type { ExecutionContext } from 'ava';
import { differences } from '../../conformance/runner/explore/differences.js';
import { Player } from '../../conformance/runner/explore/player.js';
import { judgeHistory } from '../../conformance/runner/explore/verdict.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import type { AdminRpc } from '../../conformance/protocol/admin-operations.js';
import type { Step } from '../../conformance/suite/scenarios/schema.js';
import {
  bootstrap, elect, entries, may, on, propose, restart, rotation, start, stepDown, sync,
} from '../support/alternatives/histories.js';
import { withGo } from '../support/go-store.js';
import { built, goStore, type Edit } from '../support/stores.js';

const CHOICES: readonly Edit[] = [
  // repair/fresh-epoch, step 4: a leader may count its own rotation as its registration.
  ['repair_fresh_epoch.go', 'c.Does != cutcheck.Registration &&',
    'c.Does != cutcheck.Registration && c.Does != cutcheck.Rotation &&'],
  // repair/sidecar-in-place: the key index answers, so the guard reads no entry.
  ['6e3_guards.go', 'if n.sidecar.Index == 0 ||', 'if n.repaired || n.sidecar.Index == 0 ||'],
  // repair/refuse-before-append: a leader need not refuse a repeated bootstrap that replicas accept.
  ['repair_append_rule.go', 'case payload[0] == opBootstrap &&', 'case false && payload[0] == opBootstrap &&'],
  // The same clause: it may accept a key entry while an earlier one waits for its append.
  ['6e1_admin.go', 'if p.index == 0 &&', 'if false &&'],
  // repair/fresh-epoch, step 2: any higher epoch will do.
  ['repair_fresh_epoch.go', '{forRaft: used}', '{forRaft: used + 5}'],
];

const lead: Step[] = [...start, elect('first'), ...sync(), { on, op: 'members', voters: [on] }];
const register: Step = {
  on, op: 'admin', rpc: 'RegisterEncryptionWriter', call: 'register',
  request: { dek_id: { $key: 'raft-1' }, writers: [{ full_node_id: '5' }] },
};

const rpc = (call: string, name: AdminRpc, request: object): Step[] => [
  { on, op: 'admin', rpc: name, call, request: { ...request } },
  { on, op: 'admit', ticket: call, entry: `of-${call}`, if: call, may }, ...sync(),
];
const proposer = { proposer_node_id: { $node: on } };
const ownRow = { dek_id: { $key: 'storage-1' }, writers: [{ full_node_id: { $node: on }, local_epoch: 3 }] };
const storageRotation =
  { ...proposer, purpose: 1, new_dek_id: { $key: 'storage-2' }, wrapped_new_dek: { $wrapped: 'storage-2' } };

const HISTORIES: Readonly<Record<string, Step[]>> = {
  'its own rotation, and then a re-election': [
    ...start, elect('first'), ...sync(), ...propose('rotation', rotation),
    stepDown, elect('second'), ...sync(), ...propose('registration'),
  ],
  'an RPC behind an accepted key entry': [
    ...lead, { on, op: 'propose', source: 'rotation', ticket: 'first', payload: rotation }, register,
  ],
  'an RPC behind an unapplied cutover entry': [
    ...lead, { on, op: 'admin', rpc: 'EnableRaftEnvelope', request: { proposer_node_id: { $node: on } }, call: 'cut' },
    { on, op: 'cutover.step', call: 'cut', until: 'proposed', entry: 'cutover' }, register,
  ],
  'a join before the no-op': [{ on, op: 'open' }, elect('first'), { on, op: 'members.add', member: on, call: 'join' }],
  'a leader that promotes itself': [...lead, { on, op: 'members.add', member: on, call: 'join' }],
  'a registration with a raised raft epoch': [...lead, ...propose('registration')],
  'a rotation after an operator has raised its storage row': [
    ...lead, ...rpc('row', 'RegisterEncryptionWriter', ownRow), ...rpc('rotate', 'RotateDEK', storageRotation),
  ],
  'a join behind a bootstrap that is not appended yet': [
    { on, op: 'open' }, elect('first'), ...sync(), { on, op: 'members', voters: [on] },
    { on, op: 'propose', source: 'bootstrap', ticket: 'first', payload: bootstrap },
    { on, op: 'members.add', member: 'n2', call: 'join' },
  ],
  'a lagging voter that is added again': [
    ...lead, { on: 'n2', op: 'open' }, { on, op: 'members', voters: [on, 'n2'] },
    { on, op: 'members.add', member: 'n2', call: 'join' }, { on, op: 'capability', call: 'join', of: 'n2' },
  ],
  'a sidecar from before a compaction': [
    ...start, ...restart({ keep: 'old' }), { on, op: 'append', entries: ['two'] }, ...sync(), { on, op: 'compact' },
    ...restart({ restore: 'old' }), { on, op: 'commit', to: '3', may },
  ],
  // The reference appends nothing, so n2 lacks no committed entry there.
  'a repeated bootstrap, and then another leader': [
    ...start, { on: 'n2', op: 'open' }, elect('first'), { on: 'n2', op: 'replicate', from: on }, ...sync(),
    ...propose('bootstrap', bootstrap), stepDown, elect('second', 'n2'),
    { on, op: 'replicate', from: 'n2', may }, ...sync('n2'),
  ],
};

function playersOf(t: ExecutionContext, edits: readonly Edit[], profile: 'repaired' | 'proposal' = 'repaired') {
  const options = { profile, seed: '5e1f02', slow: 10 } as const;
  const inProcess = startsInProcess(servedInProcess);
  const reference = new Player({ ...options, command: baseCommand(profile), start: inProcess });
  const store = new Player({ ...options, command: built(goStore, edits).command });
  t.teardown(() => Promise.all([reference.end(), store.end()]));
  return { reference, store };
}

withGo('a store that makes permitted choices differs, and is not accused', async (t) => {
  const { reference, store } = playersOf(t, CHOICES);
  for (const [name, steps] of Object.entries(HISTORIES)) {
    const history = { level: 'L2', entries, steps } as const;
    const due = await reference.play(history);
    const came = await store.play(history);
    t.false(differences(due, came).next().done, name);
    t.is(judgeHistory(due, came).failure, null, name);
  }
});

const applyOnFailing = (what: 'fsm' | 'sidecar'): Step[] => [
  { on, op: 'commit', to: 'last' }, { on, op: 'disk.fail', what, from: 1 }, { on, op: 'apply', may: ['ok', 'halted'] },
  { on, op: 'disk.heal' },
];

/** The spec leaves no choice in these, so the whole history is compared. */
const WITHOUT_CHOICE: Readonly<Record<string, Step[]>> = {
  'names the new key in a storage cutover that has waited for a rotation': [
    ...start, { on, op: 'append', entries: ['as-storage'] }, elect('first'), { on, op: 'members', voters: [on] },
    { on, op: 'admin', rpc: 'EnableStorageEnvelope', call: 'cut', request: proposer }, ...sync(),
    { on, op: 'admin.poll', call: 'cut' }, { on, op: 'admit', ticket: 'cut', entry: 'cutover' }, ...sync(),
  ],
  'does not write a sidecar that has the replayed rotation': [
    ...start, { on, op: 'append', entries: ['as-raft'] }, ...applyOnFailing('fsm'),
    { on, op: 'close' }, { on, op: 'open' }, ...applyOnFailing('sidecar'),
  ],
};

for (const [name, steps] of Object.entries(WITHOUT_CHOICE)) {
  withGo(`the Go store ${name}`, async (t) => {
    const { reference, store } = playersOf(t, []);
    const history = { level: 'L2', entries, steps } as const;
    const { failure, comparedSteps } = judgeHistory(await reference.play(history), await store.play(history));
    t.deepEqual({ failure, comparedSteps }, { failure: null, comparedSteps: steps.length });
  });
}

const beginCutover = (call: string): Step =>
  ({ on, op: 'admin', rpc: 'EnableStorageEnvelope', call, request: proposer });
const report = (call: string): Step => ({ on, op: 'capability', call, of: 'n2' });
const poll = (call: string): Step => ({ on, op: 'admin.poll', call });
const applyEntryOf = (call: string): Step[] =>
  [poll(call), { on, op: 'admit', ticket: call, entry: `of-${call}` }, ...sync()];

const TWO_STORAGE_CUTOVERS: Step[] = [
  ...lead, { on: 'n2', op: 'open' }, { on: 'n2', op: 'replicate', from: on, apply: true },
  { on, op: 'members', voters: [on, 'n2'] }, beginCutover('fast'), beginCutover('slow'), report('fast'), report('slow'),
  ...applyEntryOf('fast'), ...applyEntryOf('slow'), poll('slow'), poll('fast'),
];

withGo('under proposal, only the slower of two storage cutovers may say that the envelope was active', async (t) => {
  const history = { level: 'L2', entries, steps: TWO_STORAGE_CUTOVERS } as const;
  const { reference, store } = playersOf(t, [], 'proposal');
  const [due, came] = [await reference.play(history), await store.play(history)];
  t.true([...differences(due, came)].some(({ path }) => path.at(-1) === 'was_already_active'));
  t.like(judgeHistory(due, came), { failure: null, comparedSteps: history.steps.length });

  const alwaysSaysSo: Edit = ['6e1_admin.go', 'case n.sidecar.StorageCutover != uint64(', 'case 0 != uint64('];
  const faulty = await playersOf(t, [alwaysSaysSo], 'proposal').store.play(history);
  t.like(judgeHistory(due, faulty).failure, { step: history.steps.length });
});

/** `explore` accuses no store for a choice after which its logs or files differ from those of the reference. */
import { differences } from '../../conformance/runner/explore/differences.js';
import { findingOf } from '../../conformance/runner/explore/findings.js';
import { Player } from '../../conformance/runner/explore/player.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { bootstrapOf } from '../../conformance/suite/scenarios/beginning.js';
import type { Edit as FileEdit, NodeName, Payload, Step } from '../../conformance/suite/scenarios/schema.js';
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
];

const may: ('ok' | 'refused')[] = ['ok', 'refused'];
const on = 'n1';
const bootstrap = bootstrapOf([on]);
const rotation: Payload = { rotation: { key: 'raft-2', purpose: 'raft', proposer: { node: on, epoch: 1 } } };
const entries = { boot: { plain: bootstrap }, one: { plain: { text: 'one' } }, two: { plain: { text: 'two' } } };

const sync = (node: NodeName = on): Step[] => [{ on: node, op: 'commit', to: 'last' }, { on: node, op: 'apply' }];
const elect = (entry: string, node: NodeName = on): Step => ({ on: node, op: 'role', is: 'leader', entry });
const stepDown: Step = { on, op: 'role', is: 'follower' };
const propose = (source: 'rotation' | 'registration' | 'bootstrap', payload?: Payload): Step[] => [
  { on, op: 'propose', source, ticket: `t-${source}`, ...payload && { payload } },
  { on, op: 'admit', ticket: `t-${source}`, entry: source, may },
  ...sync(),
];
const restart = (edit: FileEdit): Step[] =>
  [{ on, op: 'close' }, { on, file: 'sidecar', edit }, { on, op: 'open', may }];
const start: Step[] = [{ on, op: 'open' }, { on, op: 'append', entries: ['boot', 'one'] }, ...sync()];

const HISTORIES: Readonly<Record<string, Step[]>> = {
  'its own rotation, and then a re-election': [
    ...start, elect('first'), ...sync(), ...propose('rotation', rotation),
    stepDown, elect('second'), ...sync(), ...propose('registration'),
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

withGo('a store that makes three permitted choices differs, and is not accused', async (t) => {
  const options = { profile: 'repaired', seed: '5e1f02', slow: 10 } as const;
  const inProcess = startsInProcess(servedInProcess);
  const reference = new Player({ ...options, command: baseCommand('repaired'), start: inProcess });
  const store = new Player({ ...options, command: built(goStore, CHOICES).command });
  t.teardown(() => Promise.all([reference.end(), store.end()]));
  for (const [name, steps] of Object.entries(HISTORIES)) {
    const history = { level: 'L2', entries, steps } as const;
    const due = await reference.play(history);
    const came = await store.play(history);
    t.false(differences(due, came).next().done, name);
    t.is(findingOf(due, came), null, name);
  }
});

/** Small scenarios of level L1, and their run with the puppet. */
import type { RunOptions } from '../../conformance/runner/run.js';
import { INVARIANTS, type ScenarioFile } from '../../conformance/suite/scenarios/schema.js';
import { judged, replica, suiteOf, type Small } from './puppet-run.js';

export const keys = { 'storage-1': 7, 'raft-1': 8 };
/** The first keys. */
export const boot: ScenarioFile['entries'] = { boot: { plain: { bootstrap: { storage: 'storage-1', raft: 'raft-1', writers: [{ key: 'raft-1', node: 'n1', epoch: 0 }] } } } };
export const entries: ScenarioFile['entries'] = {
  ...boot,
  a: { plain: { text: 'a canary' } },
  cut: { plain: { cutover: { key: 'raft-1', proposer: { node: 'n1', epoch: 0 } } } },
};
export const begin: ScenarioFile['steps'] = [
  { on: 'n1', op: 'open' },
  { on: 'n1', op: 'append', entries: ['boot', 'a', 'cut'] },
  { on: 'n1', op: 'commit', to: 'last' },
];
/** The last entry does not open, so the node halts at it. */
export const unopenable = {
  keys, entries: { ...entries, a: { sealed: { payload: { text: 'x' }, key: 'raft-1', damage: { behind: '00' } } } },
  begin: [{ on: 'n1', op: 'open' }, { on: 'n1', op: 'append', entries: ['boot', 'cut', 'a'] }, { on: 'n1', op: 'commit', to: 'last' }],
} as const satisfies Omit<Small, 'id' | 'steps'> & { readonly begin: Small['steps'] };

/** Three entries are applied, and stay. */
export const one: Small = {
  id: 'toy/one', crashable: true, hole: ['H1'], keys, entries,
  steps: [
    ...begin,
    {
      on: 'n1', op: 'apply', save: 'all',
      checks: [{ check: 'applies-all', clause: 'base/applied-index', says: 'All three are applied.', expect: { ok: { applied: { $index: 'cut' }, results: { $count: 3 } } } }],
    },
    {
      on: 'n1', op: 'state',
      checks: [
        { check: 'chain', clause: 'base/applied-index', says: 'They were handed over.', expect: { ok: { chain: { $chain: ['boot', 'a', 'cut'] } } } },
        { check: 'recorded', clause: '6E-1/cutover-recorded', says: 'The cutover is in the sidecar.', expect: { ok: { sidecar: { cutover: { $index: 'cut' } } } } },
        { check: 'epoch', clause: 'repair/fresh-epoch-at-start', says: 'The epoch of the first load.', expect: { ok: { epochs: { raft: 1 } } } },
      ],
    },
    { on: 'n1', op: 'close' },
    { on: 'n1', op: 'open' },
    { on: 'n1', op: 'state', checks: [{ check: 'stays', clause: 'base/applied-index', says: 'It stays.', expect: { ok: { applied: { $saved: 'all.applied' } } } }] },
  ],
};
/** Nothing is applied: what goes wrong with an apply does not reach here. */
export const still: Small = {
  id: 'toy/still', keys, entries, suspends: [],
  steps: [...begin, { on: 'n1', op: 'state', checks: [{ check: 'nothing-yet', clause: 'base/applied-index', says: 'Nothing is applied.', expect: { ok: { applied: '0' } } }] }],
};

/** The invariants that need a leader. */
export const ofLeaders = { what: 'level L2', checks: Object.values(INVARIANTS).filter(({ level }) => level === 'L2').length };

/** What is not about time has enough of it on a busy machine too. */
export const run = (faults: string, scenarios: readonly Small[], { declared, ...more }: Partial<RunOptions> & { readonly declared?: object } = {}) =>
  judged(replica(faults, declared), suiteOf(...scenarios), { slow: 4, ...more });
/** What nodes declare that have one kind of disk. */
export const DISKS = { dir: { caps: ['disk.dir', 'crash.points'] }, virtual: { caps: ['disk.virtual', 'crash.points'] } } as const;

/** Stores that go on using an old value: the key of a wrapped entry (I21), and what older lists make of that. */
import test from 'ava';
import { request } from '../../conformance/suite/oracle/entries.js';
import { nonce, proposal, sealed } from '../../conformance/suite/oracle/envelope.js';
import { dataKey } from '../../conformance/suite/oracle/keys.js';
import type { StepFile } from '../../conformance/suite/scenarios/schema.js';
import { allCells } from '../../conformance/suite/tables/cells.js';
import { suiteOf } from '../support/puppet-run.js';
import { runReference } from '../support/reference-run.js';
import { failedIn, filtered, type Fault } from '../support/reply-filter.js';

const KEYS = { 'storage-1': 7, 'raft-1': 8, 'raft-2': 9 };
type Key = keyof typeof KEYS;

const on = 'n1';
const COMMIT: StepFile = { on, op: 'commit', to: 'last' };
const APPLY: StepFile = { on, op: 'apply' };
const CUTOVER: StepFile[] = [
  { on, op: 'cutover.begin', call: 'call' },
  { on, op: 'cutover.step', call: 'call', until: 'proposed', entry: 'cut' }, COMMIT, APPLY,
  { on, op: 'cutover.step', call: 'call', until: 'idle' },
];
const rotation = { key: 'raft-2', purpose: 'raft', proposer: { node: on, epoch: 0 } } as const;
const ROTATE: StepFile[] = [
  { on, op: 'propose', source: 'rotation', ticket: 't-rotation', payload: { rotation } },
  { on, op: 'admit', ticket: 't-rotation', entry: 'rotation' }, COMMIT,
];
const ACCEPT: StepFile = { on, op: 'propose', source: 'client-write', ticket: 't-write', payload: { text: 'write' } };

/** The keys that I21 allows for the write, which is appended after the cutover and these steps. */
async function allowedKeys(...between: StepFile[]): Promise<Key[]> {
  const expect = { ok: { key: { $oneOf: Object.keys(KEYS).map((key) => ({ $key: key })) } } };
  const check = { check: 'wrapped', clause: '6E-2/wrap-switch', says: 'The write is wrapped.', expect } as const;
  const admit: StepFile = { on, op: 'admit', ticket: 't-write', entry: 'write', checks: [check] };
  const steps = [...CUTOVER, ...between, admit];
  const library = suiteOf({ id: 'toy/keys', level: 'L2', keys: KEYS, begins: { nodes: [on] }, steps });
  const allowed: Key[] = [];
  for (const key of Object.keys(KEYS) as Key[]) {
    const { tallied } = await runReference([], { library, start: filtered(wrapsUnder(key)) });
    const { verdict } = tallied.checks.find(({ check }) => check.id === 'invariants/i21-wrap-switch') ?? {};
    if (verdict === 'passed') allowed.push(key);
  }
  return allowed;
}

/** The store accepts and appends the write, whatever the reference does. */
function wrapsUnder(key: Key): Fault {
  const envelope = sealed({ key: dataKey(key), keyId: KEYS[key], nonce: nonce(1, 9, 1n), payload: request('write') });
  let last = { index: 0, term: '' };
  return ({ op, args }, ok) => {
    const entry = (ok['entry'] ?? ok) as { index?: string; term?: string };
    if (op === 'propose' && args?.['source'] === 'client-write') return { ok: { ticket: 'write' } };
    if (op === 'admit' && args?.['ticket'] === 'write') {
      return { ok: { index: `${last.index + 1}`, term: last.term, data: proposal(99n, envelope).toString('hex') } };
    }
    if (entry.index !== undefined && entry.term !== undefined) last = { index: Number(entry.index), term: entry.term };
    return undefined;
  };
}

test.serial('a write has a Raft key that was active between its request and its append', async (t) => {
  t.deepEqual(await allowedKeys(ACCEPT), ['raft-1']);
  t.deepEqual(await allowedKeys(...ROTATE, ACCEPT), ['raft-1'], 'the rotation is committed, and not applied');
  t.deepEqual(await allowedKeys(...ROTATE, ACCEPT, APPLY), ['raft-1', 'raft-2']);
  t.deepEqual(await allowedKeys(...ROTATE, APPLY, ACCEPT), ['raft-2']);
});

test.serial('a restart excuses no retired key, and an edited file does', async (t) => {
  const restart = (...edits: StepFile[]): StepFile[] =>
    [{ on, op: 'close' }, ...edits, { on, op: 'open' }, { on, op: 'role', is: 'leader', entry: 'term-2' }, COMMIT, APPLY];
  const keep: StepFile = { on, file: 'sidecar', edit: { keep: 'copy' } };
  const restore: StepFile = { on, file: 'sidecar', edit: { restore: 'copy' } };
  t.deepEqual(await allowedKeys(...ROTATE, APPLY, ...restart(keep), ACCEPT), ['raft-2']);
  t.deepEqual(await allowedKeys(...ROTATE, APPLY, ...restart(keep, restore), ACCEPT), Object.keys(KEYS));
});

test.serial('proposal requires the active key too, and an older list sees the failure as new', async (t) => {
  const baseline = { file: 'known.txt', version: '0.11.0', known: [] };
  const { report } = await runReference(['--mutant', 'published-design-keeps-the-key-of-its-start'], {
    profile: 'proposal', run: ['keys/rotated-in-a-later-run/**'], baseline,
  });
  t.true(failedIn(report).includes('required-wrap-switch'));
  t.deepEqual(report.baseline?.differing.map(({ check, is, since }) => [check, is, since]),
    [['invariants/i22-writer-registered', 'new', '0.14.0'], ['invariants/required-wrap-switch', 'new', '0.12.0']]);
});

test('a default run restarts after each kind of completed change, and older lists see those cells as new', (t) => {
  const added = allCells().filter(({ isDefault, since }) => isDefault && since === '0.12.0');
  t.deepEqual(added.map(({ path }) => path.join('/')),
    ['raft-key', 'cutover', 'install-cutover', 'members'].map((change) => `pairs/${change}/restart`));
});

/**
 * The table of the fields of `state` says what the runner does, and the TypeScript kit's list agrees with the schema.
 * kit-replies.test.ts checks the Python kit's list, and the Go kit's is generated.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import { stateReply, type StateMessage } from '../../conformance/protocol/operations.js';
import { STATE_FIELDS, stateFieldsWith, type StateField } from '../../conformance/protocol/state-fields.js';
import { NO_LEEWAY, stateDifference, type Twin } from '../../conformance/runner/audit/differences.js';
import { normalizeState } from '../../conformance/runner/explore/normalize.js';
import { packageRoot } from '../../spec/common/package-root.js';

const template = (path: string) => readFileSync(join(packageRoot(), 'conformance/adapters/templates', path), 'utf8');

const sidecar = { index: '1', cutover: '0', storage: false, storage_cutover: '0' };

/** Two values of each field that has code of its own. Any two texts do for the others. */
const PAIRS: { [Field in StateField]?: [StateMessage[Field], StateMessage[Field]] } = {
  wrap: [false, true],
  halted: [null, ['raft-unwrap-failed']],
  sidecar: [sidecar, { ...sidecar, cutover: '1' }],
  log: [{ first: '1', last: '1', commit: '1' }, { first: '1', last: '2', commit: '1' }],
  keys: [[], [{ id: 1, purpose: 'raft', epoch: 0, loaded: true, active: true }]],
  registry: [[], [{ dek_id: 1, full_node_id: '1', first_seen: 0, last_seen: 0 }]],
  tickets: [[{ ticket: 't', state: 'accepted' }], [{ ticket: 't', state: 'done' }]],
};

/** The fields for which two states that differ only there are told apart. */
function comparedBy(differ: (one: StateMessage, other: StateMessage) => boolean): StateField[] {
  return (Object.keys(STATE_FIELDS) as StateField[]).filter((field) => {
    const [one, other] = PAIRS[field] ?? ['1', '2'];
    return differ({ applied: '1', [field]: one }, { applied: '1', [field]: other });
  }).sort();
}

test('explore compares the fields that the table says, and no other', (t) => {
  const seen = (state: StateMessage) => normalizeState(state, new Map([['t', 't']]));
  t.deepEqual(comparedBy((one, other) => !isDeepStrictEqual(seen(one), seen(other))),
    [...stateFieldsWith('explore', 'whole'), ...stateFieldsWith('explore', 'custom')].sort());
});

test('the audit compares the fields that the table says, and no other', (t) => {
  const keys = { brought: new Map(), active: new Map() } as Twin['keys'];
  const audited = (awaitsReplay: boolean) =>
    comparedBy((state, other) => stateDifference(other, { state, keys }, { ...NO_LEEWAY, awaitsReplay }) !== null);
  const [whole, later] = [stateFieldsWith('audit', 'whole'), stateFieldsWith('audit', 'after-replay')];
  t.deepEqual(audited(false), [...whole, ...later, ...stateFieldsWith('audit', 'custom')].sort());
  t.deepEqual(audited(true).filter((field) => STATE_FIELDS[field].audit !== 'custom'), whole.sort());
});

test("the TypeScript kit's State has each field of the schema that the kit does not fill itself", (t) => {
  const [declaration = ''] = /^export interface State \{[^]*?^\}/m.exec(template('typescript/cutcheck/state.ts')) ?? [];
  const declared = [...declaration.matchAll(/^ {2}readonly (\w+)\??:/gm)].map(([, name]) => name);
  // The kit is the Raft core, and makes `log` from `first` and `last`.
  const [byKit, ofLog] = [['log', 'role', 'tickets', 'chain_by_kit'], ['first', 'last']];
  const byStore = Object.keys(stateReply.shape).filter((name) => !byKit.includes(name));
  t.deepEqual(declared.sort(), [...byStore, ...ofLog].sort());
});

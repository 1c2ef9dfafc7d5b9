/** Stores that encrypt always, by configuration or below Raft, and rolling upgrades, under the profile `safety`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { transformSync } from 'esbuild';
import { safetyReference } from '../../conformance/adapters/reference/safety.js';
import type { NodeAdapter, NodeContext } from '../../conformance/index.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { byTag } from '../support/safety-designs.js';
import { alwaysEncrypted, belowRaft, byConfiguration } from '../support/safety-kinds.js';
import { ringstore, withNewMasterKey, withReleases } from '../support/safety-ringstore.js';
import { gapsOf, outcomeOf, runCases, runMost, unreachedIn } from '../support/safety-run.js';

for (const adapter of [alwaysEncrypted(), byConfiguration(), belowRaft('', 'by-configuration')]) {
  test.serial(`a correct store passes, and its search has a positive control: ${adapter.name}`, async (t) => {
    const report = await runMost(adapter);
    t.deepEqual([outcomeOf(report), unreachedIn(report), report.counts?.cutovers], ['conformant', [], 0]);
    const untested = report.properties.filter(({ verdict }) => verdict !== 'held').map(({ property }) => property);
    t.deepEqual(untested, adapter.encryptsBelowRaft ? ['integrity'] : []);
    t.regex(gapsOf(report), /^a cutover call: encryption is /m);
    t.is(/^integrity: below Raft/m.test(gapsOf(report)), adapter.encryptsBelowRaft === true);
  });
}

test.serial('a store that always encrypts is tested for plaintext only if it does not compress', async (t) => {
  for (const adapter of [alwaysEncrypted(), belowRaft()]) {
    t.notRegex((await runCases(adapter, 'keys/wrong-master-key')).headline, /no plaintext/);
  }
  const report = await runCases(alwaysEncrypted('compresses'), 'restart/all');
  t.regex(report.headline, /no plaintext, integrity: not tested$/);
  t.regex(gapsOf(report), /^plaintext in entries: a constant value added too few incompressible bytes/m);
});

for (const [adapter, id, failure] of [
  [alwaysEncrypted('is plaintext until it has a data key'), 'leader/change', /^no-plaintext: entry 2 of n1/],
  [alwaysEncrypted('fixed nonce'), 'leader/change', /^no-plaintext: .* reuse a key stream/],
  [alwaysEncrypted('forgets the old key'), 'rotation/second-overtakes-a-write', /^no-halt: /],
  [alwaysEncrypted('snapshot without keys'), 'rotation/missed', /^no-halt: n3 /],
  [byConfiguration('switches in one step'), 'upgrade-0/rolling', /^no-halt: .* it has no key \(n1 runs /],
  [byConfiguration('cannot read plaintext'), 'upgrade-1/rolling', /^no-halt: n2 halts at its start/],
  [byConfiguration('keeps the format of its old file'), 'upgrade-0/rolling', /^no-plaintext: the file state/],
  [belowRaft('continues a reopened log in plaintext'), 'restart/follower', /^no-plaintext: the file wal/],
  [belowRaft('saves a received snapshot as it is'), 'snapshot/overwritten', /^no-plaintext: the file state of n3/],
  [belowRaft('rewrites the tail of its log in plaintext'), 'snapshot/with-a-log-tail', /^no-plaintext: the file wal/],
  [belowRaft('key file without the master key'), 'keys/wrong-master-key', /^no-plaintext: .* another master key/],
] as const) {
  test.serial(`a faulty store fails: ${adapter.name}`, async (t) => {
    t.regex(outcomeOf(await runCases(adapter, id)), failure);
  });
}

test.serial('plaintext in every entry and in no file suggests the declaration, and a plain bug does not', async (t) => {
  const undeclared = { ...belowRaft(), encryptsBelowRaft: false };
  t.regex(outcomeOf(await runCases(undeclared, 'leader/change')), /declare encryptsBelowRaft/);
  t.notRegex(outcomeOf(await runCases(byTag('new-leader-does-not-wait'), 'leader/unapplied')), /conformant|BelowRaft/);
});

test.serial('a contradictory declaration is refused, with both fields', async (t) => {
  const off = { name: 'off', open: byTag().open };
  for (const [adapter, message] of [
    [{ ...belowRaft(), encryptsState: false }, /encryptsBelowRaft .* encryptsState/],
    [{ ...byTag(), encryptsBelowRaft: true }, /encryptsBelowRaft .* onAppend/],
    [{ ...byTag(), encryption: 'by-configuration' }, /encryption .* earlierGenerations/],
    [{ ...byTag(), earlierGenerations: [{ ...off, encrypts: true }] }, /encryption .* encrypts in earlierGenerations/],
    [{ ...byConfiguration(), earlierGenerations: [off, { ...off, encrypts: true }, off] }, /1.encrypts .* all later/],
    [{ ...byTag(), earlierGenerations: Array(5).fill(off) }, /expected at most 4, got 5/],
    [{ ...alwaysEncrypted(), encryption: 'by-call' }, /enableEncryption.* adapter.encryption/],
  ] as const) {
    t.regex((await runCases(adapter, 'restart/all')).problem ?? '', message);
  }
});

test.serial('the keyring store passes with three releases, and with a change of its master key', async (t) => {
  for (const adapter of [withReleases(), withNewMasterKey()]) {
    const report = await runCases(adapter, 'upgrade-*/*', 'random/seed-{1,3,5,7}');
    t.deepEqual([outcomeOf(report), unreachedIn(report), report.summary.passed], ['conformant', [], 38]);
    t.true(report.counts!.upgrades > 100);
  }
  const report = await runCases(ringstore(), '{retirement,keys}/*');
  t.deepEqual([outcomeOf(report), report.cases.filter(({ id }) => id.includes('/upgrade-'))], ['conformant', []]);
});

for (const [adapter, id, failure] of [
  [withReleases('restore-stops-at-old-section'), 'upgrade-1/own-snapshot', /^no-(divergence|halt): /],
  [withReleases('keyring-entry-among-old-members'), 'upgrade-0/cutover-at-a-new-leader', /unknown kind 3/],
  [withNewMasterKey('previous-master-not-tried'), 'upgrade-1/rolling', /^no-halt: n\d halts at its start/],
] as const) {
  test.serial(`a fault of the keyring store fails ${id}, and the counterexample names the generations`, async (t) => {
    const report = await runCases(adapter, id);
    t.regex(outcomeOf(report), failure);
    t.regex(outcomeOf(report), /\(n1 runs the .*, n2 runs the .*, n3 runs the .*\)$/);
    t.regex(report.failures[0]?.steps.join(' ') ?? '', /^All nodes start in the generation ".*restarts in the /);
  });
}

test.serial('the reference upgrades, and fails as finding H15 says if it cuts over among old nodes', async (t) => {
  const aead = await aeadProvider('node');
  const report = await runCases(safetyReference(aead, 'repaired'), 'upgrade-0/{cutover-*,lagging-snapshot}');
  t.deepEqual([outcomeOf(report), unreachedIn(report), report.summary.passed], ['conformant', [], 4]);
  // The old nodes of another adapter are unknown to this one.
  const { earlierGenerations = [] } = safetyReference(aead, 'repaired');
  const unaware = { ...safetyReference(aead, 'repaired'), earlierGenerations };
  t.regex(outcomeOf(await runCases(unaware, 'upgrade-0/cutover-at-a-new-leader')), /^no-divergence: .* has no value/);
});

test.serial('the examples of docs/store-kinds.md pass', async (t) => {
  const page = readFileSync(join(packageRoot(), 'docs/store-kinds.md'), 'utf8');
  const source = [...page.matchAll(/```ts\n([^]*?)```/g)].map(([, block]) => block).join('');
  const { code } = transformSync(source, { loader: 'ts' });
  const [decrypting] = byConfiguration().earlierGenerations!.slice(1);
  type Options = { encrypts?: boolean; onlyFiles?: boolean; release?: number; mayEnable?: () => boolean };
  const openStore = async (context: NodeContext, { encrypts, onlyFiles, release, mayEnable }: Options) => {
    if (release === undefined) {
      return (onlyFiles ? belowRaft() : encrypts ? byConfiguration() : decrypting!).open(context);
    }
    const node = await byTag().open(context);
    const enableEncryption = (signal: AbortSignal) =>
      mayEnable!() ? node.enableEncryption(signal) : Promise.reject(new Error('not all nodes are upgraded'));
    const apply = (index: number, data: Uint8Array) =>
      release < 2 && data[0] === 1 ? Promise.reject(new Error('unknown format')) : node.apply(index, data);
    return { ...node, enableEncryption, apply };
  };
  const examples: NodeAdapter[] =
    new Function('openStore', `${code}; return [always, byConfiguration, belowRaft, upgraded];`)(openStore);
  for (const adapter of examples) {
    const report = await runCases(adapter, 'restart/all', 'upgrade-0/{rolling,cutover-at-a-new-leader}');
    t.is(outcomeOf(report), 'conformant');
    t.notRegex(report.headline, /no plaintext/);
  }
});

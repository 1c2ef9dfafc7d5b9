/** The adapter of the TypeScript template passes without a stale write, and fails as its guide says. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { transformSync } from 'esbuild';
import { runSuite, type NodeAdapter, type SafetyReport } from '../../conformance/index.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { blocksOf } from '../support/page-blocks.js';

const TEMPLATE = 'conformance/adapters/safety/templates/typescript/store.ts';
const template = readFileSync(join(packageRoot(), TEMPLATE), 'utf8');
const [helpers = ''] = template.split('export const adapter');
const source = template.slice(helpers.length);

/** Runs an adapter in the place of the template's, whose `encode` and `decode` it uses. */
async function judged(adapterSource: string, ...run: string[]): Promise<SafetyReport> {
  const { code } = transformSync(helpers + adapterSource, { loader: 'ts' });
  const { adapter } = await import(`data:text/javascript,${encodeURIComponent(code)}`) as { adapter: NodeAdapter };
  return runSuite({ adapter, run });
}

/** The adapter of the README at 25f217b. It encodes after the read barrier, and does not check the term. */
const RELEASED = `export const adapter: NodeAdapter = {
  name: 'my-store',
  proposalsOutliveTerm: true,
  open({ masterKey, raft }) {
    const state: State = { encrypted: false, values: {} };
    return {
      apply(_index, data) {
        const command = decode(masterKey, data) as Command;
        if (command === 'cutover') state.encrypted = true;
        else state.values[command.key] = command.value;
      },
      onLeadership() {},
      async write(key, value) {
        await raft.barrier();
        await raft.propose(encode(state.encrypted ? masterKey : null, { key, value }));
      },
      read: (key) => state.values[key],
      enableEncryption: () => raft.propose(encode(null, 'cutover')),
    };
  },
};`;

const STALE_WRITES = 'safety/leader/stale-write*';
const topicsOf = (report: SafetyReport): string[] => (report.case_notes ?? []).map(({ topic }) => topic);

test('the adapter of the template commits no stale write, in changes of leader and in schedules', async (t) => {
  const report = await judged(source, 'safety/leader/*', 'safety/random/seed-[1-3]');
  t.is(report.verdict, 'conformant');
  t.deepEqual(topicsOf(report), []);
  const stale = report.cases.filter(({ id }) => id.startsWith('safety/leader/stale-write'));
  t.deepEqual(stale.map(({ verdict, reached }) => verdict === 'passed' && reached !== false), [true, true]);
});

test('without its check of the term, the adapter of the template gets the note on a stale write', async (t) => {
  const report = await judged(source.replace('term !== termAtStart', 'false'), STALE_WRITES);
  t.deepEqual(topicsOf(report), ['stale-plaintext']);
});

test('the adapter of the README of 25f217b passes, with the note on a stale write', async (t) => {
  const report = await judged(RELEASED, STALE_WRITES);
  t.is(report.verdict, 'conformant');
  t.deepEqual(topicsOf(report), ['stale-plaintext']);
});

test('without its read barrier, it leaks the value that the guide names', async (t) => {
  const report = await judged(source.replace('await raft.barrier();', ''), 'safety/leader/unapplied');
  const [, violation = 'no violation is shown'] = /Violated "no plaintext": (.+)/
    .exec(blocksOf('docs/walk-through.md').map(({ text }) => text).join('')) ?? [];
  t.is(report.verdict, 'nonconformant');
  t.true(JSON.stringify(report).includes(violation), violation);
});

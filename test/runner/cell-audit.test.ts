/** The audit of a cell: what it finds, what it allows, and that it changes no older verdict. */
import test from 'ava';
import { allCells, idOf } from '../../conformance/suite/tables/cells.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import { runReference } from '../support/reference-run.js';
import { changing, failedIn, filtered, nameOf, type Fault, type Fields } from '../support/reply-filter.js';
import { suiteOf } from '../tools/tables/find-flaws.js';

const cells = allCells();
const OLD = 'tables/last-entry/lease/plaintext/restart';
const PAIR = 'tables/pairs/tail/overwrite';

/** Plays one cell on the reference, behind a filter of its replies. */
const play = (cell: string, fault: Fault, options: Partial<RunOptions> = {}, flags: string[] = []) =>
  runReference(flags, {
    start: filtered(fault), library: suiteOf(cells.filter((one) => idOf(one) === cell)), ...options,
  });

const SURPLUS_KEY = { id: 99, purpose: 'raft', epoch: 0, loaded: true, active: false };
const withCeiling = (hex: unknown): string => `${String(hex).slice(0, 16)}${'0'.repeat(16)}${String(hex).slice(32)}`;

const FINDINGS: Record<string, [Fault, RegExp]> = {
  'lease ceiling': [changing('n1', 'state', (ok) => ok['lease_ms'] = '0'), /^lease_ms: on n1, the lease ceiling is 0/],
  'registry': [changing('n1', 'state', (ok) => (ok['registry'] as unknown[]).pop()), /^registry: on n1, .* lacks/],
  'surplus key': [changing('n1', 'state', (ok) => (ok['keys'] as unknown[]).push(SURPLUS_KEY)), /also has key 99/],
  'term': [changing('n1', 'snapshot.take', (ok) => ok['term'] = '9'), /^term: on n1, the snapshot has the term 9/],
  'header': [changing('n1', 'snapshot.header', (ok) => ok['header'] = withCeiling(ok['header'])), /^header: on n1/],
  "peer's chain": [changing('n8', 'state', (ok) => ok['chain'] = '00'), /^chain: on the peer n8, which gets n1's/],
  'relayed ceiling': [changing('n8', 'snapshot.take', (ok) => ok['data'] = withCeiling(ok['data'])), /^header: on the/],
  "second peer's cutover": [changing('n9', 'state', (ok) => ok['cutover'] = '2'), /^cutover: on the peer n9, to which/],
};

for (const [what, [fault, words]] of Object.entries(FINDINGS)) {
  test.serial(`the audit names the field and the node: ${what}`, async (t) => {
    const { report } = await play(OLD, fault);
    t.regex(report.failures.find(({ check }) => /as-found|peer/.test(check))?.got ?? '', words);
  });
}

test.serial("fields that the twin omits, an omitted chain, own epochs and longer headers are no difference", async (t) => {
  const { report } = await play('tables/last-entry/lease/encrypted/restart', ({ op, node }, ok) => {
    if (op === 'state' && node === 'n7') for (const field of ['chain', 'lease_ms']) delete ok[field];
    if (op === 'state' && node === 'n8') {
      delete ok['chain'];
      Object.assign(ok, { epochs: { raft: 9, storage: 9 }, sidecar: { ...ok['sidecar'] as Fields, index: '1' } });
    }
    if (op === 'snapshot.header' && node === 'n1') ok['header'] = `${String(ok['header']).replace('0010', '0011')}00`;
  });
  t.deepEqual([report.failures, report.not_run], [[], undefined]);
});

for (const field of ['registry', 'keys', 'lease_ms', 'cutover', 'sidecar']) {
  test.serial(`a node may omit "${field}" only if its twin's is empty`, async (t) => {
    const omit = (on: string): Fault => changing(on, 'state', (ok) => delete ok[field]);
    const { report } = await play('tables/last-entry/lease/encrypted/restart', omit('n8'));
    t.deepEqual(failedIn(report), ['peer']);
    t.regex(report.failures[0]?.got ?? '', new RegExp(`on the peer n8.*the state omits "${field}"`));
    t.deepEqual(failedIn((await play('tables/last-entry/write/keyless/restart', omit('n8'))).report), []);
  });
}

test.serial('an omitted chain skips only itself', async (t) => {
  const { report } = await play(OLD, changing('n8', 'state', (ok) => {
    delete ok['chain'];
    ok['lease_ms'] = '1';
  }));
  t.deepEqual(failedIn(report), ['peer']);
});

const AT_A_SNAPSHOT: Record<string, Fields | 'exit'> = {
  'a refusal': { refused: { reasons: ['store-failure'] } },
  'a fault': { fault: { message: 'broken' } },
  'a crash': 'exit',
};

for (const [what, reply] of Object.entries(AT_A_SNAPSHOT)) {
  test.serial(`${what} in the audit fails no older check`, async (t) => {
    const { report, tallied } = await play(OLD, ({ op }) => op === 'snapshot.take' ? reply : undefined);
    t.deepEqual(failedIn(report), ['as-found', 'peer', 'as-leader', 'restarted']);
    const passed = tallied.checks.filter(({ verdict }) => verdict === 'passed').map(({ check }) => nameOf(check.id));
    for (const name of ['same-state', 'writes', 'i2-no-halt', 'required-no-halt']) t.true(passed.includes(name), name);
  });
}

test.serial('if a snapshot damages the node, the audit fails, and not the older check that notices', async (t) => {
  const { report } = await play(OLD, ({ op }, ok, earlier) => {
    if (op === 'state' && earlier.some((one) => one.op === 'snapshot.take')) ok['tickets'] = [];
  });
  t.deepEqual(failedIn(report), ['as-found']);
  t.regex(report.failures[0]?.got ?? '', /^the scenario fails only if the audit has read the node/);
});

test.serial('a halt behind a refusal breaks I2, and is new to a list of 0.9.0', async (t) => {
  const baseline = { file: 'known.txt', known: [], version: '0.9.0' };
  const flags = ['--mutant', 'halts-at-a-repeated-snapshot'];
  for (const cell of [OLD, 'tables/pairs/install/install-again']) {
    const { report } = await play(cell, () => {}, { baseline }, flags);
    t.regex(report.failures.find(({ check }) => check.endsWith('i2-no-halt'))?.got ?? '', /a halt \(snapshot-old\)/);
    const failing = report.baseline?.differing.filter(({ now }) => now !== 'not-run');
    t.deepEqual([...new Set(failing?.map(({ since }) => since))], ['0.10.0']);
  }
});

test.serial('an older check that fails in an audited cell is not marked as new', async (t) => {
  const baseline = { file: 'known.txt', known: [], version: '0.9.0' };
  const { report } = await play(OLD, changing('n1', 'state', (ok) => ok['wrap'] = false), { baseline });
  t.deepEqual(report.baseline?.differing.map(({ check, since }) => [nameOf(check), since]),
    [['writes', undefined], ['i8-applied-means-sealing', undefined], ['i11-ok-means-writable', undefined]]);
});

test.serial('an adapter without snapshots and the RPC gets the other steps, and no request for them', async (t) => {
  const asked = new Set<string>();
  const { report, tallied } = await play(PAIR, ({ op }, ok) => {
    asked.add(op);
    if (op === 'hello') ok['caps'] = ['disk.virtual'];
  });
  t.deepEqual([report.failures, report.not_run], [[], undefined]);
  t.deepEqual([...asked].filter((op) => /snapshot|admin|capability|members/.test(op)), []);
  const undeclared = tallied.checks.filter(({ check }) => check.lacks !== undefined);
  t.deepEqual(undeclared.map(({ check }) => nameOf(check.id)), ['peer', 'evidence', 'members', 'i19-snapshot-point']);
});

test.serial('an adapter with room for one node keeps its older checks', async (t) => {
  const { report } = await play(OLD, ({ op }, ok) => {
    if (op === 'hello') ok['limits'] = { ...ok['limits'] as Fields, maxNodes: 1 };
  });
  t.deepEqual(report.failures, []);
  t.deepEqual(report.not_run?.map(({ check }) => nameOf(check)), ['as-found', 'peer', 'as-leader', 'restarted']);
});

for (const cell of ['above/earlier/election', '65534/active/start']) {
  test.serial(`a leader that wraps nothing passes only near the last epoch: ${cell}`, async (t) => {
    const refusal = { refused: { reasons: ['local-epoch-exhausted'] } };
    const { report } = await play(`tables/epochs/${cell}`, ({ op }) => op === 'propose' ? refusal : undefined);
    t.deepEqual(failedIn(report), cell.startsWith('above') ? ['fresh-epoch'] : []);
  });
}

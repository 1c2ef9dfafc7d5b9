/** A list of known failures is green for an unchanged store and red for a new bug, and a leak is never just "held". */
import { randomBytes, randomInt } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import test from 'ava';
import { runSuite, type SafetyReport } from '../../conformance/index.js';
import { judgeAdapter } from '../../conformance/run-suite.js';
import { Findings } from '../../conformance/safety/oracle/findings.js';
import { patternOf } from '../../conformance/safety/oracle/properties.js';
import { safetyJunit } from '../../conformance/safety/report/page.js';
import { propertyRow, safetyExitCode } from '../../conformance/safety/report/report.js';
import { counted, fresh, sealed, store, zeros, type Adapter } from '../support/safety-ciphers.js';
import { byTag, open, seal } from '../support/safety-designs.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-lists-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

function listFor(name: string, ...ids: string[]) {
  const baseline = join(home, name);
  const run = async (adapter: Adapter, record = false) => await judgeAdapter({
    adapter, run: ids.map((id) => `safety/${id}`), baseline, slow: 10, signal: new AbortController().signal,
  }, { record }) as SafetyReport;
  return {
    run,
    code: async (adapter: Adapter) => safetyExitCode(await run(adapter)),
    write: (text: string) => writeFileSync(baseline, text),
    async record(adapter: Adapter) {
      await run(adapter, true);
      return readFileSync(baseline, 'utf8');
    },
  };
}

const letters = () => [...randomBytes(8)].map((byte) => String.fromCharCode(0x67 + byte % 16)).join('');
const failsToRestore = (error: () => string) => sealed(fresh, {}, () => ({ restore() { throw new Error(error()); } }));

test.serial('a wildcard keeps the words that all plays share', async (t) => {
  const list = listFor('words', 'snapshot/own');
  const known = failsToRestore(() => `bad snapshot header "${letters()}"`);
  t.regex(await list.record(known), /halts at its start: bad snapshot header \*$/m);
  t.is(await list.code(known), 0);
  t.is(await list.code(failsToRestore(() => 'the keyring is gone')), 1);
});

const spills = (...names: (() => string)[]) => store({}, ({ directory, masterKey }) => ({
  seal(text, place) {
    for (const name of place === 'snapshot' ? names : []) writeFileSync(join(directory, name()), text);
    return seal(masterKey, text);
  },
  unseal: (bytes) => open(masterKey, bytes),
}));

test.serial('a random file name gets a wildcard, which hides no other file', async (t) => {
  const list = listFor('names', 'snapshot/own');
  const temporary = () => `snapshot-${letters()}.tmp`;
  const text = await list.record(spills(temporary));
  t.regex(text, /the file snapshot-\{\*\}\.tmp of n# has/);
  t.notRegex(text, /nondeterministic/);
  t.is(await list.code(spills(temporary)), 0);
  t.is(await list.code(spills()), 3);

  const both = await list.run(spills(temporary, () => 'trace'));
  t.is(safetyExitCode(both), 1);
  t.notRegex(both.headline, /not deterministic/);
  t.regex(both.failures.find(({ known }) => known !== true)?.got ?? '', /^the file trace /);
});

test('a path in a URI does not depend on the machine, also in an earlier list', (t) => {
  const patterns = ['/tmp/cutcheck-aB3xYz/run-00007', '/var/my-data/run-00012', '/tmp/DIR/run-#']
    .map((root) => patternOf(`unable to open file:${root}/n1/state.db`));
  t.deepEqual([...new Set(patterns)], ['unable to open file:DIR/n#/state.db']);
});

const REUSE = 'the snapshot of n# and a later one reuse a key stream: without any key, the XOR of the two ciphertexts '
  + 'is the XOR of their plaintexts';
const listed = (id: string, message: string, property = 'no-plaintext') =>
  `safety/${id}/${property} answer\n#message safety/${id}/${property} ${message}\n`;

test.serial('a listed reuse is required, and confined to its case, only with long values', async (t) => {
  const [short, long] = [listFor('reuse', 'snapshot/own'), listFor('reuse', 'key-stream/snapshots')];
  short.write(listed('snapshot/own', REUSE) + listed('key-stream/snapshots', REUSE));
  t.is(await short.code(sealed(fresh)), 0);
  t.true((await short.record(sealed(fresh))).includes(listed('snapshot/own', REUSE)));
  t.is(await long.code(sealed(fresh)), 3);

  // Its snapshots are long even if the values are short.
  const reuses = store({}, ({ masterKey }) => ({
    seal: (text, place) => place === 'entry' ? seal(masterKey, text) : seal(masterKey, Buffer.concat([
      text, Buffer.from(Array.from({ length: 4_096 }, () => ' \t\n\r'[randomInt(4)]).join('')),
    ]), zeros().subarray(0, 12)),
    unseal: (bytes) => open(masterKey, bytes),
  }));
  t.notRegex(await long.record(reuses), /nondeterministic/);
  const elsewhere = (await long.record(reuses)).replaceAll('key-stream/snapshots', 'key-stream/restart');
  long.write(elsewhere);
  t.is(await long.code(reuses), 1);
});

test.serial('a check that was not reached does not pass now, and stays in the list', async (t) => {
  const list = listFor('unreached', 'snapshot/own');
  const entry = listed('snapshot/own', 'n# lacks the acknowledged write of k#', 'no-lost-write');
  list.write(entry);
  const haltsFirst = failsToRestore(() => 'no restore');
  t.deepEqual((await list.run(haltsFirst)).baseline?.differing.map(({ is }) => is), ['new']);
  const takesNoSnapshot = sealed(fresh, {}, () => ({ snapshot: () => null }));
  t.like((await list.run(takesNoSnapshot)).baseline, { differing: [], untested: 1 });
  t.is(await list.code(sealed(fresh)), 3);
  t.true((await list.record(haltsFirst)).includes(entry));
});

const strictly = (adapter: Adapter, id: string, strict = true) =>
  runSuite({ adapter, run: [`safety/${id}`], strict, slow: 10 });

test.serial('a note of a leak is in the headline and beside its property, and fails with --strict', async (t) => {
  const repeatsAfterRestore = sealed((context, _, place) => place === 'entry' ? counted(context) : fresh());
  const report = await strictly(repeatsAfterRestore, 'key-stream/restore');
  t.regex(report.headline, /^conformant: .*; 1 note of a leak(;|$)/);
  t.regex(report.properties.map(propertyRow).join('\n'), /^no plaintext,held in 1 scenario, but see 1 note below,/m);
  t.is(safetyExitCode(report), 1);
  t.regex(safetyJunit(report), /<failure [^>]*shows a leak/);
  t.is(safetyExitCode(await strictly(repeatsAfterRestore, 'key-stream/restore', false)), 0);
  t.is(safetyExitCode(await strictly(sealed(fresh), 'key-stream/restore')), 0);
});

test.serial('--strict accepts plaintext from before the cutover, and no untested search', async (t) => {
  const keepsOldValues: Adapter = {
    ...byTag(), encryptsState: true,
    async open(context) {
      const node = await byTag().open(context);
      const write: typeof node.write = (key, value, signal) => {
        if (key === 'k01') writeFileSync(join(context.directory, 'first'), value);
        return node.write(key, value, signal);
      };
      return { ...node, write };
    },
  };
  const old = await strictly(keepsOldValues, 'keys/old-plaintext');
  t.regex(old.headline, /; 1 note(;|$)/);
  t.is(safetyExitCode(old), 0);

  const compresses = sealed(fresh, { inner: [(bytes) => deflateRawSync(bytes), (bytes) => inflateRawSync(bytes)] });
  const blind = await strictly(compresses, 'snapshot/own');
  t.deepEqual([blind.strict_failures, safetyExitCode(blind)], [['"no plaintext" was not tested'], 1]);
  await t.throwsAsync(runSuite({ strict: true }), { message: /^strict: expected the profile "safety"/ });
});

test('a note on entries does not hide one on files', (t) => {
  const findings = new Findings(() => true);
  for (const place of [undefined, 'files', 'files'] as const) findings.note('key-stream-after-restore', '', place);
  t.is(findings.notes.length, 2);
});

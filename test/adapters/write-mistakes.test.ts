/** The default cells of `tables/writes` reach each sidecar write, and catch mistakes in what follows a failed one. */
import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test from 'ava';
import type { Report } from '../../conformance/index.js';
import { allCells, idOf } from '../../conformance/suite/tables/cells.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { editFile } from '../support/example-project.js';
import { before } from '../support/go-races.js';
import { STATE_IN_MEMORY } from '../support/go-silent-damage.js';
import { failuresOf, FIXED, judge } from '../support/judge.js';
import { json } from '../support/released-files.js';
import { exampleOf, goStoreOf } from '../support/released-kits.js';
import { built, goStore, program, type Edit, type Store } from '../support/stores.js';
import { withGo } from '../support/with-go.js';
import { withProgram } from '../support/with-program.js';

const defaultCells = (prefix = ''): string[] => allCells().filter(({ isDefault }) => isDefault)
  .map((cell) => `${idOf(cell)}/*`).filter((pattern) => pattern.startsWith(`tables/writes/${prefix}`));

const failedChecks = ({ failures }: Report): string[] =>
  failures.filter(({ required }) => required).map(({ check }) => check);

/** The matching lines of the sources in a folder, each as `/FILE:LINE`. */
function linesWith(call: RegExp, folder: string, extension: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith(extension));
  return files.flatMap((name) => readFileSync(join(folder, name), 'utf8').split('\n')
    .flatMap((line, at) => call.test(line) ? `/${name}:${at + 1}` : []));
}

/** Those of the places that are in no stack of a failed write. */
function unreached(places: readonly string[], folder: string): string[] {
  const stacks = readFileSync(join(folder, 'stacks'), 'utf8');
  return places.filter((place) => !new RegExp(`${place}\\b`).test(stacks));
}

// ── The reference ───────────────────────────────────────────────────────────────────────────────────────────

/** A copy of the compiled reference. A mutant would not do, since the self-test plays no cells. */
const reference: Store = {
  profile: 'repaired',
  build(folder, edits) {
    for (const name of ['package.json', 'dist/src', 'dist/spec', 'dist/conformance']) {
      const filter = (path: string): boolean => !/\.(map|ts)$/.test(path);
      cpSync(join(packageRoot(), name), join(folder, name), { recursive: true, filter });
    }
    symlinkSync(join(packageRoot(), 'node_modules'), join(folder, 'node_modules'));
    for (const [file, old, text] of edits) editFile(join(folder, 'dist', file), old ?? '', text);
    return [process.execPath, '--stack-trace-limit=30', 'dist/conformance/adapters/reference/main.js'];
  },
};

test.serial('a write fails at each place where the reference writes its sidecar', async (t) => {
  const edits = [before('conformance/adapters/reference/failing-writes.js', 'this.#failed += 1;',
    "process.getBuiltinModule('fs').appendFileSync('stacks', new Error().stack);")];
  t.deepEqual(failuresOf(await judge(reference, edits, defaultCells())), []);
  const { folder } = built(reference, edits);
  const call = /(?<!function )\b(sidecar(File)?\.write|recordSidecar|writeSidecarFile)\(/;
  const places = linesWith(call, join(folder, 'dist/src'), '.js');
  t.true(places.length > 10);
  // The trial of an entry writes only to a copy in memory.
  t.deepEqual(unreached(places, folder).filter((place) => !place.includes('replicated-view')), []);
});

test.serial('a node that loads the keys of a resync before it writes them loses one', async (t) => {
  const loadsFirst: Edit = ['src/repair/keys-first.js', 'if (keys.ids().includes(id))', ''];
  t.regex(failuresOf(await judge(reference, [loadsFirst], defaultCells('resync/'))).join(), /i16-.*the keys 7, 8/);
});

// ── The Go store ────────────────────────────────────────────────────────────────────────────────────────────

const MISTAKES: readonly Edit[] = [
  ['mistake.go', null, `package main
    import ("os"; "runtime/debug"; "strings")
    func mistake(name string) bool { return os.Getenv("MISTAKE") == name }
    var finishedAtStart bool
    func ignoresError() bool {
      stack := string(debug.Stack())
      file, _ := os.OpenFile("stacks", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
      defer file.Close()
      file.WriteString(stack)
      caller, ignores := strings.CutPrefix(os.Getenv("MISTAKE"), "ignores the error in ")
      return ignores && strings.Contains(stack, ")."+caller+"(")
    }`],
  ['base_disk.go', 'd.writing(name); err != nil {', 'd.writing(name); err != nil { if ignoresError() { return nil }'],
  ['base_snapshot.go', 'if *err != nil {', 'if *err != nil && !mistake("goes on") {'],
  before('6e3_guards.go', '\t\tn.finishInstall,',
    'func() error { finishedAtStart = n.state.Installing != nil; return nil },'),
  ['6e2_wrap.go', 'n.wrap = ', 'n.wrap = !(finishedAtStart && mistake("leaves its switch off")) && '],
  ['6e2_apply_hook.go', 'n.saveState(next); err', `func() error {
    if mistake("none, with leases in memory") && isLease(payload) { n.state = next; return nil }
    if mistake("ignores a lease's error") && isLease(payload) { n.saveState(next); n.state = next; return nil }
    return n.saveState(next) }(); err`],
];

const withoutCount: Edit = ['../go-kit/disk_errors.go', 'reply["failed"] = d.failed[node]', ''];

const judgeWith = (mistake: string, run: readonly string[]): Promise<Report> =>
  judge(goStore, MISTAKES, run, { env: { MISTAKE: mistake } });

withGo('a write fails at each place where the Go store writes its sidecar, and a lease needs none', async (t) => {
  const report = await judgeWith('none, with leases in memory', [...defaultCells(), 'disk/writes-that-fail/*']);
  t.deepEqual(failuresOf(report), []);
  const { folder } = built(goStore, MISTAKES);
  const places = linesWith(/n\.saveSidecar\(/, folder, '.go').map((place) => `/${basename(place)}`);
  t.true(places.length > 5);
  t.deepEqual(unreached(places, folder), []);
});

const CAUGHT: readonly (readonly [mistake: string, cell: string, check: string])[] = [
  ['ignores the error in applyEncryptionEntry', 'bootstrap/sidecar-1', 'answered'],
  ['ignores the error in saveState', 'registration/fsm-1', 'answered'],
  ['ignores the error in raiseFreshEpochs', 'start/sidecar-1', 'answered'],
  ['ignores the error in createIdentity', 'start-new-log/sidecar-1', 'restarted'],
  ['ignores the error in claimEpoch', 'raised-epoch/sidecar-1', 'fresh-epoch'],
  ['ignores the error in capability', 'report/sidecar-1', 'answered'],
  ...['sidecar-1', 'fsm-1', 'log-1'].flatMap((write) => [
    ['ignores the error in compact', `compaction/${write}`, 'answered'] as const,
    ['ignores the error in installSnapshot', `install/${write}`, 'answered'] as const,
  ]),
  ['goes on', 'install/sidecar-1', 'halts'],
  ['leaves its switch off', 'install/sidecar-1', 'i8-applied-means-sealing'],
];

for (const [mistake, cell, check] of CAUGHT) {
  withGo(`a store that ${mistake} fails ${check} in ${cell}`, async (t) => {
    const run = defaultCells(cell);
    t.is(run.length, 1);
    t.regex(failedChecks(await judgeWith(mistake, run)).join(), new RegExp(`/${check}\\b`));
  });
}

withGo('without a count of failed writes, a restart tells a lease in memory from an ignored error', async (t) => {
  const failedWith = async (MISTAKE: string) =>
    failedChecks(await judge(goStore, [...MISTAKES, withoutCount], ['disk/writes-that-fail/*'], { env: { MISTAKE } }));
  t.deepEqual(await failedWith('none, with leases in memory'), []);
  t.deepEqual(await failedWith("ignores a lease's error"), ['disk/writes-that-fail/lease-not-raised']);
});

withGo('a store with its state machine in memory passes the fixed selection', async (t) => {
  t.deepEqual(failuresOf(await judge(goStore, STATE_IN_MEMORY, FIXED)), []);
});

withGo('it passes the failing writes of the state machine, even if its kit does not count them', async (t) => {
  const cells = ['write/', 'start'].flatMap((prefix) => defaultCells(prefix));
  for (const edits of [STATE_IN_MEMORY, [...STATE_IN_MEMORY, withoutCount]]) {
    t.deepEqual(failuresOf(await judge(goStore, edits, ['disk/writes-that-fail/*', ...cells])), []);
  }
});

// ── Released stores ─────────────────────────────────────────────────────────────────────────────────────────

/** The real bugs of the released examples. No kit before 0.13.0 can fail a write. */
const KNOWN_FAULTS = [
  // After a start has finished an install that activates an older key, the store repeats an epoch.
  // So it does if that key has the last epoch.
  {
    store: goStoreOf('ef697f3'),
    fails: [
      'snapshot/last-epoch/refused', 'tables/writes/install-rotation/sidecar-1/goes-on/fresh-epoch',
      'invariants/i32-fresh-epoch',
    ],
  },
  // It goes on after a failed install. Only `repaired` requires the halt.
  { store: exampleOf('ef697f3'), fails: [], goesOn: true },
];

for (const { store, fails, goesOn = false } of KNOWN_FAULTS) {
  withProgram(store.needs, `${store.title} fails only for its known faults`, async (t) => {
    const run = [...defaultCells(), 'disk/writes-that-fail/*', 'snapshot/last-epoch/*'];
    const report = await judge(program(...store.build(false)), [], run, { profile: store.profile });
    t.deepEqual(failedChecks(report), fails);
    t.is(report.failures.some(({ check }) => check === 'tables/writes/install/sidecar-1/goes-on/halts'), goesOn);

    const schema = json('ef697f3/stage-6e/report.schema.json') as object;
    const asReleased = new Ajv2020({ removeAdditional: true, strict: false }).compile(schema);
    t.true(report.excused?.some(({ damage }) => damage === 'failed-write'));
    t.true(asReleased(report), JSON.stringify(asReleased.errors));
  });
}

/**
 * The Go store and the TypeScript example, prepared for variants.
 *
 * A variant calls `taken(path)` where it uses its permission, so that a test sees whether the suite has led it there.
 */
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withCellsFor } from '../../../conformance/suite/tables/cells.js';
import { ACCEPT, before, CUTOVER } from '../go-races.js';
import { judge } from '../judge.js';
import { suite } from '../reference-run.js';
import { atStart, example, goStore, home, type Edit } from '../stores.js';
import type { KitVariant } from './kit-variant.js';

export const KITS = ['go', 'typescript'] as const;
export type Kit = typeof KITS[number];

/** A place in a store. It turns statements into the edit that inserts them there. */
const at = (file: string, text: string) => (code: string): Edit => before(file, text, code);

/** The edits of all Go variants. They share one build, in which a variable switches each on. */
const goInsertions: Edit[] = [];

/** Call the result at the top level of a file, so that the first test builds everything. */
const inGo = (file: string, text: string) => (code: string): Edit => {
  const edit = before(file, text, `if isOn(${goInsertions.length}) {\n${code}\n}`);
  goInsertions.push(edit);
  return edit;
};

export const GO = {
  serve: inGo('main.go', 'serve(cutcheck.Adapter{'),
  stateReport: inGo('main.go', 's.InFlight ='),
  start: inGo('base_node.go', 'n.lease = n.state.Snapshot.Lease'),
  identityCheck: inGo('repair_start_up.go', 'identity, err := os.ReadFile('),
  propose: inGo('6e2_intake.go', 'if n.halted {'),
  accept: inGo('6e2_intake.go', ACCEPT),
  submit: inGo('6e2_intake.go', 'if err := n.submit(wait, p); err != nil {'),
  appended: inGo('6e2_intake.go', 'return n.awaitResult(ctx, p)'),
  raftReturned: inGo('base_leader.go', 'p.index = index'),
  cutover: inGo('6e1_enable.go', CUTOVER),
  rpc: inGo('6e1_enable.go', 'switch {\n\tcase n.halted:\n\t\treturn response'),
  beforeAsking: inGo('6e1_enable.go', 'if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 { // 3'),
  afterAsking: inGo('6e1_enable.go', 'if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 { // an'),
  execute: inGo('6e2_apply_hook.go', 'if result, err = n.execute('),
  barrier: inGo('6e2_barrier.go', '// 1. Block users.'),
  drained: inGo('6e2_barrier.go', 'reached(ctx, "drained")'),
  drain: inGo('6e2_barrier.go', '// 2. Drain.'),
  cutoverNotAppended: inGo('6e2_barrier.go', 'delete(l.pending, p.id)\n\t\treturn nil, err'),
  cutoverAppended: inGo('6e2_barrier.go', '// From here on'),
  callerLeft: inGo('6e2_barrier.go', 'return 0, because(cutcheck.ErrUnknown, cause)'),
  apply: inGo('6e2_apply_hook.go', 'if n.halted {\n\t\treturn errHalted\n\t}\n\te :='),
  applied: inGo('6e2_apply_hook.go', 'if p := n.proposalOf(e); p != nil {'),
  halt: inGo('6e2_apply_hook.go', 'n.halted = true'),
  damageCheck: inGo('repair_log_decides.go', 'switch {\n\tcase !looksLikeEnvelope'),
  compact: inGo('base_snapshot.go', 'defer n.haltIfFailed(&err)\n\tif err := n.raiseWatermark'),
  haltAtFailure: inGo('base_snapshot.go', 'n.diskFailed = true'),
  save: inGo('base_disk.go', 'data, err := json.Marshal(value)'),
};

const GO_HELPERS: readonly Edit[] = [
  before('base_node.go', '// As on disk.', `rpcMutex sync.Mutex
    isInRPC bool
    haltCause error
    deposed map[*proposal]uint64`),
  ['variants.go', null, `package main
    import ("context"; "fmt"; "os"; "strings"; cutcheck "cutcheck/adapters/go-kit")
    var switches = os.Getenv("SWITCHES")
    func isOn(edit int) bool { return strings.Contains(switches, fmt.Sprint("<", edit, ">")) }
    func taken(path string) { _ = os.WriteFile(os.Getenv("PATHS")+"/"+path, nil, 0o600) }
    func unknown(err error) error { return because(cutcheck.ErrUnknown, err) }
    func (c *cutoverCall) path() string { if c.asked == nil { return "cutover.begin" }; return "admin" }
    func (n *node) isOpen() bool { return n.gateOpen(sourceUser) }
    func (n *node) waitUntil(ctx context.Context, path string, condition func() bool) error {
      if n.leader == nil || condition() { return nil }
      taken(path)
      ctx, stop := n.leader.during(ctx)
      defer stop()
      return n.await(ctx, condition)
    }`],
];

export const TS = {
  options: at('adapter.js', 'reasons: reasonsOf,'),
  store: at('store.js', 'return store;'),
  start: at('base/node.js', 'const { installed } = this.fsm.state;'),
  accept: at('6E-2/wrap-on-propose.js', 'return this.gate.pass('),
  submit: at('6E-2/wrap-on-propose.js', 'const proposal = await engine.propose(body, signal);'),
  appended: at('6E-2/wrap-on-propose.js', 'return proposal.applied(signal);'),
  beforeAsking: at('6E-1/enable-raft-envelope.js', 'const capabilitySummary ='),
  /** The RPC gets here too, after its capability check. */
  cutover: at('6E-1/enable-raft-envelope.js', 'if (!this.needsCutover()) {'),
  barrier: at('6E-2/barrier.js', 'gate.close();'),
  drain: at('6E-2/barrier.js', 'await engine.whileLeading(gate.drained(), signal);'),
  drained: at('6E-2/barrier.js', "const proposal = await gate.pass('encryption_admin'"),
  cutoverAppended: at('6E-2/barrier.js', 'const cutoverIndex = await awaitCutover(node, proposal);'),
  switched: at('6E-2/barrier.js', 'return cutoverIndex;'),
  decode: at('6E-2/apply-hook.js', 'if (proposal === null)'),
  applied: at('base/replica.js', 'engine.resolveProposal(entry, response);'),
  compact: at('base/snapshots.js', 'fsm.save({ ...fsm.state, snapshot: currentHeader(node) });'),
  cutLog: at('base/snapshots.js', 'log.compact(fsm.applied, log.termAt(fsm.applied));'),
};

const TS_HELPERS: readonly Edit[] = [
  atStart(`import * as fs from 'node:fs';
    import { Forward } from '#kit/leader';
    import { Halted, Unknown } from '#kit/serve';
    import { decodeRecord, encodeRecord } from './base/disk.js';
    import { StoreError } from './base/errors.js';
    const waiting = [];
    Object.assign(globalThis, {
      fs, Forward, Halted, Unknown, StoreError, decodeRecord, encodeRecord,
      taken: (path) => fs.writeFileSync(process.env.PATHS + '/' + path, ''),
      pathOf: (call) => 'askMember' in call ? 'admin' : 'cutover.begin',
      isReady: ({ log, fsm, engine }) => log.termAt(fsm.applied) === engine.checkLeads().term,
      wake: () => waiting.splice(0).forEach((resolve) => resolve()),
      sleep: ({ engine, place }, signal) =>
        engine.whileLeading(new Promise((resolve) => place.timeout(100).addEventListener('abort', resolve)), signal),
      nextChange({ engine }, signal, path) {
        taken(path);
        return engine.whileLeading(new Promise((resolve) => waiting.push(resolve)), signal);
      },
      around(object, name, wrapper) {
        const method = object[name].bind(object);
        object[name] = (...args) => wrapper(() => method(...args), ...args);
      },
    });`),
  ['store.js', 'return {', 'node.coordinator = coordinator;\nconst store = {'],
  ['store.js', 'admin,\n    };', 'admin };\nreturn store;'],
  ['6E-2/barrier.js', '{ signal, reached }) {', 'call) {\nconst { signal, reached } = call;'],
  before('6E-2/intake-gate.js', 'this.isClosed = false;', 'wake();'),
  TS.applied('wake();'),
];

type Selection = Pick<KitVariant, 'run' | 'cell' | 'profile'>;

/** @returns the report, and the paths that the variant has taken */
export async function judgeOnKit(kit: Kit, edits: readonly Edit[], selection: Selection) {
  const { cell, profile } = selection;
  const run = cell === undefined ? selection.run : [...selection.run, `${cell}/*`, 'extra/**'];
  const PATHS = mkdtempSync(join(home, 'paths-'));
  const SWITCHES = edits.map((edit) => `<${goInsertions.indexOf(edit)}>`).join('');
  const options = { env: { PATHS, SWITCHES }, ...profile && { profile }, ...cell && { scenarios: withRpc(cell) } };
  const report = kit === 'go'
    ? await judge(goStore, [...GO_HELPERS, ...goInsertions], run, options)
    : await judge(example, [...TS_HELPERS, ...edits], run, options);
  return { report, paths: readdirSync(PATHS) };
}

/** Writes a copy of a cell whose first cutover call is an RPC. @returns its folder */
function withRpc(id: string): string {
  const cell = withCellsFor(id, suite).scenarios.find(({ scenario }) => scenario.id === id)?.scenario;
  const first = cell?.steps.find((step) => 'op' in step && step.op === 'cutover.begin');
  if (cell === undefined || first === undefined) throw new Error(`${id}: expected a cell with a cutover call`);
  const request = { proposer_node_id: { $node: 'n1' }, proposer_local_epoch: 0 };
  const rpc = [
    { on: 'n1', op: 'members', voters: ['n1'] },
    { on: 'n1', op: 'admin', rpc: 'EnableRaftEnvelope', request, call: first.call },
  ];
  const steps = cell.steps.flatMap<object>((step) => step === first ? rpc : step);
  const folder = mkdtempSync(join(home, 'scenarios-'));
  mkdirSync(join(folder, 'rpc'));
  writeFileSync(join(folder, 'rpc/cell.json'), JSON.stringify({ ...cell, id: 'rpc/cell', steps }));
  return folder;
}

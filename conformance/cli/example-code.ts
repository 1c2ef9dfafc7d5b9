/** Where the example store implements each clause, for `explain` and the book. The book's build verifies the names. */
import type { ClauseId } from '../../spec/clauses.js';

/** A function, or a method as `Class.method`. The path is from the root. */
export interface ExampleSymbol { readonly file: string; readonly symbol: string }

export const EXAMPLE_FOLDER = 'conformance/adapters/typescript-store';

const inFile = (file: string) => (symbol: string): ExampleSymbol => ({ file: `${EXAMPLE_FOLDER}/${file}.ts`, symbol });
const capability = inFile('6E-1/capability-check');
const entry = inFile('6E-1/cutover-entry');
const admin = inFile('6E-1/enable-raft-envelope');
const hook = inFile('6E-2/apply-hook');
const barrier = inFile('6E-2/barrier')('runBarrier');
const gate = inFile('6E-2/intake-gate');
const wrap = inFile('6E-2/wrap-on-propose');
const guard = inFile('6E-3/guards');
const applyLoop = inFile('base/replica')('replicaOf');
const engine = inFile('base/engine');
const fsm = inFile('base/state-machine');
const encryption = inFile('base/encryption');
const log = inFile('base/log');
const snapshots = inFile('base/snapshots');
const openStore = inFile('store')('openStore');

/** The most specific symbol comes first. The example imports the byte formats, so their clauses are not here. */
const SYMBOLS: Readonly<Partial<Record<ClauseId, readonly ExampleSymbol[]>>> = {
  '6E-1/cutover-recorded': [entry('applyCutoverEntry')],
  '6E-1/first-cutover-wins': [entry('applyCutoverEntry')],
  '6E-1/stale-key-no-op': [entry('applyCutoverEntry'), entry('awaitCutover')],
  '6E-1/not-bootstrapped': [admin('EncryptionAdmin.needsCutover')],
  '6E-1/already-active': [admin('EncryptionAdmin.cutover'), admin('EncryptionAdmin.needsCutover')],
  '6E-1/follower-call': [admin('EncryptionAdmin.enableRaftEnvelope'), engine('Engine.checkLeads')],
  '6E-1/capability-check': [capability('checkCapabilities'), capability('checkReport')],
  '6E-1/epoch-in-range': [capability('checkReport'), admin('readProposer')],
  '6E-1/single-group': [admin('EncryptionAdmin.needsCutover'), guard('checkSingleGroup')],
  '6E-1/enable-answer': [admin('EncryptionAdmin.enableRaftEnvelope'), admin('EncryptionAdmin.cutover')],
  '6E-1/admin-checks': [admin('EncryptionAdmin.enableRaftEnvelope')],
  '6E-1/admin-requests': [admin('readProposer')],
  '6E-1/admin-entries': [entry('cutoverEntry')],
  '6E-1/admin-codes': [inFile('base/errors')('grpcCodeOf')],
  '6E-1/sidecar-reports': [capability('getCapability')],
  '6E-2/decode-first': [hook('applyNormalEntry')],
  '6E-2/undecodable-entry-skipped': [hook('applyNormalEntry')],
  '6E-2/dispatch-is-strict': [hook('isAfterCutover')],
  '6E-2/unset-cutover-is-infinity': [hook('isAfterCutover')],
  '6E-2/unwrap-failure-halts': [hook('unwrap')],
  '6E-2/membership-entry-plain': [applyLoop],
  '6E-2/ordinary-error-advances': [fsm('StateMachine.dispatch'), applyLoop],
  '6E-2/replay-from-applied': [applyLoop],
  '6E-2/intake': [gate('IntakeGate.pass'), wrap('Coordinator.propose')],
  '6E-2/caller-classes': [gate('sourceTagOf'), gate('USERS')],
  '6E-2/proposal-resolved-once': [engine('Engine.resolveProposal'), engine('Engine.propose')],
  '6E-2/barrier-1-block': [barrier, gate('IntakeGate.close'), gate('IntakeGate.pass')],
  '6E-2/barrier-2-drain': [barrier, gate('IntakeGate.drained')],
  '6E-2/liveness': [gate('IntakeGate.drained'), engine('Engine.resolveProposal')],
  '6E-2/barrier-3-propose': [barrier],
  '6E-2/barrier-4-wait': [barrier, entry('awaitCutover')],
  '6E-2/barrier-5-switch': [barrier],
  '6E-2/barrier-6-open': [barrier],
  '6E-2/admin-exempt': [gate('IntakeGate.admits')],
  '6E-2/wrap-switch': [wrap('Coordinator.propose')],
  '6E-2/start-up-sets-switch': [wrap('Coordinator.constructor'), wrap('checkCutoverHasKey')],
  '6E-2/writer-registered': [wrap('Coordinator.wrap')],
  '6E-3/start-up-order': [guard('checkBeforeStart'), guard('checkAfterStart'), openStore],
  '6E-3/start-up-remedy': [guard('staleSidecar')],
  '6E-3/cutover-divergence': [guard('checkCutoverDivergence')],
  '6E-3/flag-and-sidecar': [guard('checkFlagAndSidecar')],
  '6E-3/kek-mismatch': [guard('checkKekMatches')],
  '6E-3/local-epoch-exhausted': [guard('checkEpochsLeft')],
  '6E-3/node-id-collision': [guard('checkNodeIds')],
  '6E-3/local-epoch-rollback': [guard('checkStorageEpoch'), guard('checkRaftEpoch')],
  '6E-3/sidecar-behind-log': [guard('checkSidecarNotBehindLog')],
  'base/start': [openStore, inFile('base/node')('Node.constructor')],
  'base/start-raises-epochs': [encryption('Encryption.start'), encryption('Encryption.raiseEpoch')],
  'base/nonce-counter': [encryption('Encryption.wrap')],
  'base/log-append': [log('Log.append')],
  'base/applied-index': [fsm('StateMachine.setApplied')],
  'base/compaction': [snapshots('compact'), log('Log.compact')],
  'base/snapshot-restore': [snapshots('installSnapshot')],
  'base/leader-role': [engine('Engine.lead'), engine('Engine.follow'), engine('Engine.checkLeads')],
};

export const exampleSymbolsOf = (clause: ClauseId): readonly ExampleSymbol[] => SYMBOLS[clause] ?? [];

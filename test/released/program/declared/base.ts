/** Declared by commit 7e8c764: `cutcheck/base/*`. */
import type { Envelope } from 'cutcheck/base/aead-envelope';
import type { Applied, ApplierParts, RegistryRows, SidecarAtPath, StorageView, WrapInstaller } from 'cutcheck/base/applier';
import type { FoundRow } from 'cutcheck/base/apply-registration';
import type { Open, Seal } from 'cutcheck/base/cipher';
import type { ConfChangeContext } from 'cutcheck/base/contexts';
import type { Refusal, RefusalDetail } from 'cutcheck/base/errors';
import type { Dispatched, EntryHandlers, PayloadClass, PayloadHandlers } from 'cutcheck/base/fsm-dispatch';
import type { Bootstrap, Rotation, WriterRow } from 'cutcheck/base/fsm-entries';
import type { FullNodeId, KeyId, LocalEpoch, Millis, NodeId16, ProposalId, RaftIndex, WriteCount } from 'cutcheck/base/ids';
import type { Kek } from 'cutcheck/base/kek';
import type { KeyStore } from 'cutcheck/base/key-store';
import type { LogEntry } from 'cutcheck/base/log-entry';
import type { NonceFactory, NoncePin } from 'cutcheck/base/nonce';
import type { PeekableSource } from 'cutcheck/base/peekable-source';
import type { MembershipParts } from 'cutcheck/base/pre-registration';
import type { Proposal } from 'cutcheck/base/proposal-envelope';
import type { LogPoint, ReplicaLog } from 'cutcheck/base/replica-log';
import type { ReplicatedKeys } from 'cutcheck/base/replicated-keys';
import type { Purpose, SidecarEntry, SidecarState } from 'cutcheck/base/sidecar';
import type { KeySink } from 'cutcheck/base/sidecar-hydrate';
import type { SnapshotBody, StoredRow } from 'cutcheck/base/snapshot-body';
import type { SnapshotToken } from 'cutcheck/base/snapshot-container';
import type { RememberedCutover, SnapshotHeader } from 'cutcheck/base/snapshot-header';
import type { AuthenticatedFields, PlainValue, StorageAad, StoredValue, ValueHeader } from 'cutcheck/base/storage-envelope';
import type { Read, ReadResult } from 'cutcheck/base/storage-read';
import type { JsonDocument } from 'cutcheck/base/strict-json';
import type { WriteCircumstances, WriteDecision, WriteSite } from 'cutcheck/base/write-decision';
import type { Registration, RegistryKey, RegistryValue } from 'cutcheck/base/writer-registry';
import type { Operations } from 'cutcheck/node/compose';
import type { Aead, AeadKey } from 'cutcheck/ports/aead';
import type { ByteSource } from 'cutcheck/ports/byte-source';
import type { Clock } from 'cutcheck/ports/clock';
import type { Files, WriteHandle } from 'cutcheck/ports/files';
import type { RandomBytes } from 'cutcheck/ports/random';
import type { Store, StoreChange } from 'cutcheck/ports/store';
import type { ClauseId } from 'cutcheck/spec/clauses';
import type { Reason } from 'cutcheck/spec/reasons';
import { as, built, may, members, module, takes } from './held.js';

await module(import('cutcheck/base/aead-envelope'), {
  ENVELOPE_HEAD_LENGTH: as<18>, ENVELOPE_OVERHEAD: as<number>, ENVELOPE_VERSION: as<1>,
  decodeEnvelope: as<(ops: Operations, envelope: Uint8Array) => Envelope>, encodeEnvelope: as<(ops: Operations, envelope: Envelope) => Uint8Array>,
  envelopeHead: as<(version: number, flag: number, keyId: KeyId, nonce: Uint8Array) => Uint8Array>,
  headerAad: as<(version: number, flag: number, keyId: KeyId) => Uint8Array>, viewEnvelope: as<(envelope: Uint8Array) => Envelope>,
});
built(as<Envelope>, { version: as<number>, flag: as<number>, keyId: as<KeyId>, nonce: as<Uint8Array>, body: as<Uint8Array> });
await module(import('cutcheck/base/applied-index'), { durableOrder: as<() => 'sidecar-first'>, movesApplied: as<() => boolean> });
await module(import('cutcheck/base/applier'), {
  APPLIED: as<Applied>, appliedBefore: as<(ops: Operations, index: RaftIndex, mark: RaftIndex) => boolean>,
  checkProposerKey: as<(parts: { readonly dekId: KeyId; readonly proposer: WriterRow; }, clause: ClauseId) => void>,
  checkPurpose: as<(parts: { readonly purpose: number; }, expected: number, clause: ClauseId) => void>,
  checkWrapsNothing: as<(parts: { readonly wrapped: Uint8Array; }, clause: ClauseId) => void>, createdText: as<(clock: Clock) => string>,
  neededParts: as<(applierParts: ApplierParts, clause: ClauseId) => { readonly kek: Kek; readonly keys: KeyStore; readonly sidecar: SidecarAtPath; }>,
  raiseAppliedIndex: as<(before: RaftIndex, index: RaftIndex) => RaftIndex>,
  readNeeded: as<(sidecar: SidecarAtPath, clause: ClauseId) => SidecarState>,
  recordSidecar: as<(ops: Operations, parts: Pick<ApplierParts, 'keepView'>, sidecar: SidecarAtPath, state: SidecarState, index: RaftIndex) => void>,
  storageView: as<(sidecar: Pick<SidecarState, 'active' | 'storageEnvelopeActive'> | null) => StorageView>,
});
built(as<RegistryRows>, {
  get: as<(key: Uint8Array) => Uint8Array | null>, put: as<(key: Uint8Array, value: Uint8Array) => void>, mark: as<RaftIndex>,
});
built(as<SidecarAtPath>, { read: as<() => SidecarState | null>, write: as<(state: SidecarState) => void> });
takes(as<WrapInstaller>, as<(cutover: RaftIndex, raftKey: KeyId) => void>);
built(as<StorageView>, { storageKey: as<KeyId | null>, storageActive: as<boolean> });
built(as<ApplierParts>, {
  kek: as<Kek | null>, keys: as<KeyStore | null>, sidecar: as<SidecarAtPath | null>, rows: as<RegistryRows>, replicatedRaftKey: may<() => KeyId>,
  epochs: as<Readonly<Record<Purpose, LocalEpoch>>>, clock: as<Clock>, installer: as<WrapInstaller | null>,
  keepView: as<(view: StorageView) => void>,
});
built(as<Applied>, { cutover: as<RaftIndex | null> });
await module(import('cutcheck/base/apply-bootstrap'), {
  NO_SIDECAR: as<SidecarState>, applyBootstrap: as<(ops: Operations, parts: ApplierParts, entry: Bootstrap, index: RaftIndex) => Applied>,
  checkSecondBootstrap: as<(parts: Pick<SidecarState, 'keys' | 'active'>, entry: Bootstrap) => void>, epochZero: as<() => LocalEpoch>,
});
await module(import('cutcheck/base/apply-entries'), { entryHandlers: as<(ops: Operations, parts: ApplierParts) => EntryHandlers<Applied>> });
await module(import('cutcheck/base/apply-registration'), {
  applyRegistration: as<(ops: Operations, parts1: Pick<ApplierParts, 'rows'>, entry: WriterRow, index: RaftIndex) => Applied>,
  findRow: as<(ops: Operations, rows: Pick<RegistryRows, 'get'>, parts2: Omit<WriterRow, 'localEpoch'>) => FoundRow>,
  registerWriter: as<(ops: Operations, rows: Omit<RegistryRows, 'mark'>, writer: WriterRow) => boolean>,
});
members(as<FoundRow>, { key: as<Uint8Array>, row: as<RegistryValue | null> });
await module(import('cutcheck/base/apply-rotation'), {
  applyRotation: as<(ops: Operations, parts: ApplierParts, entry: Rotation, index: RaftIndex) => Applied>,
});
await module(import('cutcheck/base/apply-storage-cutover'), {
  applyStorageCutover: as<(ops: Operations, parts: ApplierParts, entry: Rotation, index: RaftIndex) => Applied>,
});
await module(import('cutcheck/base/bytes'), {
  concat: as<(...parts: readonly Uint8Array[]) => Uint8Array>, equal: as<(a: Uint8Array, b: Uint8Array) => boolean>,
  hex: as<(bytes: Uint8Array) => string>, hexByte: as<(byte: number | undefined) => string>, join: as<(parts: readonly Uint8Array[]) => Uint8Array>,
  putU32: as<(into: Uint8Array, at: number, value: number) => void>, u16be: as<(value: number) => Uint8Array>,
  u32be: as<(value: number) => Uint8Array>, u64be: as<(value: bigint) => Uint8Array>, u64le: as<(value: bigint) => Uint8Array>,
  view: as<(bytes: Uint8Array) => DataView<ArrayBufferLike>>,
});
await module(import('cutcheck/base/cipher'), {
  cipherKey: as<(keys: KeyStore, keyId: KeyId, nonce: Uint8Array) => AeadKey>,
  open: as<(ops: Operations, keys: KeyStore, keyId: KeyId, nonce: Uint8Array, aad: Uint8Array, body: Uint8Array) => Uint8Array>,
  seal: as<(ops: Operations, keys: KeyStore, keyId: KeyId, nonce: Uint8Array, aad: Uint8Array, plaintext: Uint8Array, head?: Uint8Array) =>
    Uint8Array>,
});
takes(as<Seal>, as<(keys: KeyStore, keyId: KeyId, nonce: Uint8Array, aad: Uint8Array, plaintext: Uint8Array, head?: Uint8Array) => Uint8Array>);
takes(as<Open>, as<(keys: KeyStore, keyId: KeyId, nonce: Uint8Array, aad: Uint8Array, body: Uint8Array) => Uint8Array>);
await module(import('cutcheck/base/contexts'), {
  decodeConfChangeContext: as<(context: Uint8Array) => ConfChangeContext>, decodeReadContext: as<(context: Uint8Array) => ProposalId>,
  encodeConfChangeContext: as<(change: ConfChangeContext) => Uint8Array>, encodeReadContext: as<(requestId: ProposalId) => Uint8Array>,
});
built(as<ConfChangeContext>, { requestId: as<ProposalId>, peerNodeId: as<FullNodeId>, peerId: as<string>, peerAddress: as<string> });
await module(import('cutcheck/base/crc32c'), { crc32c: as<(bytes: Uint8Array) => number> });
await module(import('cutcheck/base/errors'), {
  Refusal: as<new (reason: Reason, detail: RefusalDetail, marks?: readonly (Reason)[]) => Refusal>, quietly: as<(step: () => void) => void>,
  refusalIn: as<(error: unknown) => Refusal>, refuse: as<(reason: Reason, detail: RefusalDetail) => never>,
  refusingSystem: as<<T>(step: () => T, refusalOf: (code: string) => Refusal) => T>,
  refusingSystemLater: as<<T>(step: () => Promise<T>, refusalOf: (code: string) => Refusal) => Promise<T>>,
  systemCode: as<(error: unknown) => string | null>, unlessRefused: as<<T>(step: () => T) => T | null>,
});
members(as<Refusal>, {
  name: as<'Refusal'>, reason: as<Reason>, marks: as<readonly (Reason)[]>, clause: as<ClauseId>, field: as<string>, expected: as<string>,
  got: as<string>, remedy: may<string>, reasons: as<readonly (Reason)[]>, marked: as<(mark: Reason) => Refusal>,
  remediedBy: as<(remedy: string) => Refusal>,
});
built(as<RefusalDetail>, { clause: as<ClauseId>, field: as<string>, expected: as<string>, got: as<string>, remedy: may<string> });
await module(import('cutcheck/base/filesystem-probe'), { probeFilesystem: as<(files: Files, sidecarPath: string, random: RandomBytes) => void> });
await module(import('cutcheck/base/fsm-dispatch'), {
  classifyPayload: as<(payload: Uint8Array) => PayloadClass>,
  dispatchPayload: as<<Answer>(ops: Operations, handlers: PayloadHandlers<Answer>, payload: Uint8Array, index: RaftIndex) => Dispatched<Answer>>,
  isVolatilePayload: as<(ops: Operations, payload: Uint8Array) => boolean>,
});
takes(as<PayloadClass>, as<'lease' | 'registration' | 'bootstrap' | 'rotation' | 'empty' | 'request' | 'reserved'>);
await module(import('cutcheck/base/fsm-entries'), {
  OPCODE: as<{ readonly registration: 3; readonly bootstrap: 4; readonly rotation: 5; }>, PURPOSE: as<{ readonly storage: 1; readonly raft: 2; }>,
  SUB_TAG: as<{ readonly rotateDek: 1; readonly enableStorageEnvelope: 4; readonly enableRaftEnvelope: 5; }>,
  decodeBootstrap: as<(ops: Operations, body: Uint8Array) => Bootstrap>, decodeRegistration: as<(ops: Operations, body: Uint8Array) => WriterRow>,
  decodeRotation: as<(ops: Operations, body: Uint8Array) => Rotation>, decodeWriterRow: as<(bytes: Uint8Array) => WriterRow>,
  encodeBootstrap: as<(ops: Operations, entry: Bootstrap) => Uint8Array>, encodeRegistration: as<(ops: Operations, row: WriterRow) => Uint8Array>,
  encodeRotation: as<(ops: Operations, entry: Rotation) => Uint8Array>, encodeWriterRow: as<(writerRow: WriterRow) => Uint8Array>,
  registrationPayload: as<(ops: Operations, row: WriterRow) => Uint8Array>,
});
built(as<WriterRow>, { dekId: as<KeyId>, fullNodeId: as<FullNodeId>, localEpoch: as<LocalEpoch> });
built(as<Bootstrap>, {
  storageDekId: as<KeyId>, wrappedStorage: as<Uint8Array>, raftDekId: as<KeyId>, wrappedRaft: as<Uint8Array>, rows: as<readonly WriterRow[]>,
});
built(as<Rotation>, { subTag: as<number>, dekId: as<KeyId>, purpose: as<number>, wrapped: as<Uint8Array>, proposer: as<WriterRow> });
await module(import('cutcheck/base/ids'), {
  deriveNodeId: as<(raftId: string) => FullNodeId>, fullNodeId: as<(value: bigint) => FullNodeId>,
  greater: as<<T extends number | bigint>(one: T, other: T) => T>, keyId: as<(value: number) => KeyId>,
  localEpoch: as<(value: number) => LocalEpoch>, millis: as<(value: bigint) => Millis>, narrowNodeId: as<(id: FullNodeId) => NodeId16>,
  nodeId16: as<(value: number) => NodeId16>, proposalId: as<(value: bigint) => ProposalId>, raftIndex: as<(value: bigint) => RaftIndex>,
  writeCount: as<(value: bigint) => WriteCount>,
});
await module(import('cutcheck/base/kek-file'), { readKekFile: as<(ops: Operations, files: Pick<Files, 'openToRead'>, path: string) => Kek> });
await module(import('cutcheck/base/kek'), {
  importKek: as<(ops: Operations, provider: string, bytes: Uint8Array) => Kek>,
  kekUnwrap: as<(ops: Operations, kek: Kek, wrapped: Uint8Array) => Uint8Array>,
  kekWrap: as<(ops: Operations, kek: Kek, dek: Uint8Array, random: RandomBytes) => Uint8Array>,
});
built(as<Kek>, { provider: as<string>, key: as<AeadKey> });
await module(import('cutcheck/base/key-store'), { KeyStore: as<new (aead: Aead) => KeyStore>, keyStore: as<(ops: Operations) => KeyStore> });
members(as<KeyStore>, {
  set: as<(id: KeyId, bytes: Uint8Array) => void>, get: as<(id: KeyId) => Uint8Array | null>, aeadKey: as<(id: KeyId) => AeadKey | null>,
  delete: as<(id: KeyId) => void>, ids: as<() => readonly KeyId[]>,
});
await module(import('cutcheck/base/leader-role'), {
  checkLeads: as<(leads: boolean, clause?: '6E-1/follower-call' | 'base/leader-role') => asserts leads>,
  checkReady: as<(may: boolean, clause: 'repair/append-rule' | 'repair/fresh-epoch' | 'repair/refuse-before-append') => void>,
  checkTerm: as<(term: bigint, seen: bigint, inLog: bigint) => void>,
});
await module(import('cutcheck/base/lease'), {
  decodeLease: as<(body: Uint8Array) => bigint>, encodeLease: as<(ceiling: bigint) => Uint8Array>,
  raiseCeiling: as<(ceiling: Millis, asked: bigint) => Millis>,
});
built(as<LogEntry>, { index: as<RaftIndex>, term: as<bigint>, type: as<'conf-change' | 'normal'>, data: as<Uint8Array> });
await module(import('cutcheck/base/nonce'), {
  NonceFactory: as<new (ops: Operations, pin: NoncePin, consumed: WriteCount) => NonceFactory>,
  encodeNonce: as<(noncePin: NoncePin, writeCount: WriteCount) => Uint8Array>,
  nonceFactory: as<(ops: Operations, pin: NoncePin, consumed?: WriteCount) => NonceFactory>, noneUsed: as<() => WriteCount>,
});
members(as<NonceFactory>, { next: as<() => Uint8Array> });
built(as<NoncePin>, { nodeId16: as<NodeId16>, localEpoch: as<LocalEpoch> });
await module(import('cutcheck/base/peekable-source'), { PeekableSource: as<new (source: ByteSource) => PeekableSource> });
members(as<PeekableSource>, {
  consumed: as<number>, peek: as<(length: number) => Uint8Array>, take: as<(length: number) => Uint8Array>, read: as<(max: number) => Uint8Array>,
});
await module(import('cutcheck/base/pre-registration'), {
  preRegistrations: as<(ops: Operations, membershipParts: MembershipParts, member: FullNodeId) => Generator<WriterRow, void, unknown>>,
});
built(as<MembershipParts>, { storageKey: as<KeyId | null>, sidecar: as<Pick<SidecarAtPath, 'read'> | null>, rows: as<Pick<RegistryRows, 'get'>> });
await module(import('cutcheck/base/proposal-envelope'), {
  decodeProposal: as<(data: Uint8Array) => Proposal>, encodeProposal: as<(proposal: Proposal) => Uint8Array>,
});
built(as<Proposal>, { id: as<ProposalId>, payload: as<Uint8Array> });
await module(import('cutcheck/base/raft-envelope'), {
  raftAad: as<(version: number, keyId: KeyId) => Uint8Array>, raftUnwrap: as<(ops: Operations, keys: KeyStore, envelope: Uint8Array) => Uint8Array>,
  raftWrap: as<(ops: Operations, keys: KeyStore, keyId: KeyId, nonce: Uint8Array, payload: Uint8Array) => Uint8Array>,
});
await module(import('cutcheck/base/replica-log'), { ReplicaLog: as<unknown> });
members(as<typeof import('cutcheck/base/replica-log').ReplicaLog>, { open: as<(store: Store) => Promise<ReplicaLog>> });
members(as<ReplicaLog>, {
  base: as<LogPoint>, first: as<RaftIndex>, last: as<RaftIndex>, termAt: as<(index: RaftIndex) => bigint | null>,
  append: as<(entries: readonly LogEntry[], fixed: RaftIndex, sync: boolean, beside?: readonly StoreChange[]) => Promise<RaftIndex>>,
  beside: as<(key: Uint8Array) => Uint8Array | null>, behind: as<(point: LogPoint) => { readonly last: RaftIndex; readonly keepsTail: boolean; }>,
  cut: as<(point: LogPoint, sync: boolean) => Promise<unknown>>, compactFiles: as<() => Promise<unknown>>,
  entries: as<(from: RaftIndex, to: RaftIndex, atATime?: bigint) => AsyncGenerator<readonly LogEntry[], unknown, unknown>>,
});
built(as<LogPoint>, { index: as<RaftIndex>, term: as<bigint> });
await module(import('cutcheck/base/replicated-keys'), {
  NO_KEYS: as<ReplicatedKeys>, REPLICATED_KEYS_LENGTH: as<16>, decodeReplicatedKeys: as<(bytes: Uint8Array) => ReplicatedKeys>,
  encodeReplicatedKeys: as<(replicatedKeys: ReplicatedKeys) => Uint8Array>,
  keysAfter: as<(ops: Operations, before: ReplicatedKeys, payload: Uint8Array, index: RaftIndex) => ReplicatedKeys>,
});
built(as<ReplicatedKeys>, { active: as<Readonly<Record<Purpose, KeyId>>>, storageCutover: as<RaftIndex> });
await module(import('cutcheck/base/sidecar-epochs'), {
  bumpSidecarEpoch: as<(ops: Operations, files: Files, path: string, id: KeyId) => LocalEpoch>,
  epochAbove: as<(epoch: LocalEpoch, name: string, clause: ClauseId) => LocalEpoch>,
});
await module(import('cutcheck/base/sidecar-file'), {
  readSidecarFile: as<(ops: Operations, files: Pick<Files, 'openToRead'>, path: string) => SidecarState>,
  rememberedSidecar: as<(file: SidecarAtPath) => SidecarAtPath>, sidecarAtPath: as<(ops: Operations, files: Files, path: string) => SidecarAtPath>,
  sidecarThere: as<(files: Pick<Files, 'openToRead'>, path: string) => boolean>,
});
await module(import('cutcheck/base/sidecar-hydrate'), {
  hydrateKeyStore: as<(ops: Operations, store: KeySink, kek: Kek, parts3: Pick<SidecarState, 'keys'>) => void>,
});
built(as<KeySink>, { set: as<(id: KeyId, bytes: Uint8Array) => void> });
await module(import('cutcheck/base/sidecar-json'), { parseSidecarJson: as<(file: Uint8Array) => SidecarState> });
await module(import('cutcheck/base/sidecar-text'), {
  serialiseSidecar: as<(ops: Operations, state: SidecarState) => string>, sidecarString: as<(text: string) => string>,
});
await module(import('cutcheck/base/sidecar-write'), {
  clearTemporary: as<(files: Files, temporary: string) => void>,
  createTemporary: as<(files: Files, temporary: string, permissions?: number) => WriteHandle>,
  replaceSidecar: as<(files: Files, temporary: string, path: string) => void>, sidecarTemporary: as<(path: string) => string>,
  syncSidecarDirectory: as<(files: Files, directory: string) => void>, syncTemporary: as<(file: WriteHandle) => void>,
  writeSidecarFile: as<(ops: Operations, files: Files, path: string, state: SidecarState) => void>,
  writeTemporary: as<(ops: Operations, files: Files, temporary: string, bytes: Uint8Array) => void>,
});
await module(import('cutcheck/base/sidecar'), {
  SIDECAR_VERSIONS: as<{ readonly first: 1; readonly last: 2; }>, checkSidecarActive: as<(parts: Pick<SidecarState, 'keys' | 'active'>) => void>,
  checkSidecarEntries: as<(ops: Operations, keys: ReadonlyMap<string, SidecarEntry> | null) => void>,
  checkSidecarPurpose: as<(purpose: string) => void>, checkSidecarVersion: as<(version: number) => void>,
  readSidecar: as<(ops: Operations, file: Uint8Array) => SidecarState>, sidecarKeyId: as<(name: string) => KeyId>,
});
built(as<SidecarEntry>, { purpose: as<string>, wrapped: as<Uint8Array | null>, created: as<string>, localEpoch: as<LocalEpoch> });
takes(as<Purpose>, as<'storage' | 'raft'>);
built(as<SidecarState>, {
  version: as<number>, raftAppliedIndex: as<RaftIndex>, storageEnvelopeActive: as<boolean>, storageEnvelopeCutover: as<RaftIndex>,
  raftEnvelopeCutover: as<RaftIndex>, active: as<Readonly<Record<Purpose, KeyId>>>, keys: as<ReadonlyMap<string, SidecarEntry> | null>,
});
await module(import('cutcheck/base/snapshot-body'), {
  decodeSnapshotBody: as<(ops: Operations, body: Uint8Array) => SnapshotBody>, encodeSnapshotBody: as<(snapshotBody: SnapshotBody) => Uint8Array>,
});
built(as<StoredRow>, { key: as<Uint8Array>, value: as<Uint8Array> });
built(as<SnapshotBody>, {
  applied: as<RaftIndex>, term: as<bigint>, chain: as<Uint8Array>, rowsMark: as<RaftIndex>, sidecarMark: as<RaftIndex>, keys: as<ReplicatedKeys>,
  rows: as<readonly StoredRow[]>,
});
await module(import('cutcheck/base/snapshot-container'), {
  decodeSnapshotToken: as<(ops: Operations, data: Uint8Array) => SnapshotToken>,
  encodeSnapshotToken: as<(snapshotToken: SnapshotToken) => Uint8Array>, isSnapshotToken: as<(data: Uint8Array) => boolean>,
  openPayloadFile: as<(ops: Operations, file: Uint8Array, token: number | null) => Uint8Array>, payloadFileName: as<(index: RaftIndex) => string>,
  sealPayloadFile: as<(ops: Operations, payload: Uint8Array) => Uint8Array>,
});
built(as<SnapshotToken>, { index: as<RaftIndex>, checksum: as<number> });
await module(import('cutcheck/base/snapshot-header'), {
  cutoverAsRecorded: as<(recorded: RaftIndex) => RaftIndex>, encodeSnapshotHeaderV1: as<(ceiling: Millis) => Uint8Array>,
  encodeSnapshotHeaderV2: as<(snapshotHeader: SnapshotHeader) => Uint8Array>, readSnapshotHeader: as<(stream: PeekableSource) => SnapshotHeader>,
  restoreSnapshotHeader: as<(ops: Operations, before: SnapshotHeader, header: SnapshotHeader) => SnapshotHeader>,
  writeSnapshotHeader: as<(ops: Operations, remembered: RaftIndex, current: RaftIndex, ceiling: Millis) => { readonly remembered: RememberedCutover;
    readonly header: Uint8Array; }>,
});
built(as<SnapshotHeader>, { ceiling: as<Millis>, cutover: as<RaftIndex> });
await module(import('cutcheck/base/storage-envelope'), {
  VALUE_HEADER_LENGTH: as<9>, VALUE_SIZE_LIMIT: as<number>, VALUE_STATE: as<{ readonly clear: 0; readonly sealed: 1; }>,
  checkValueSize: as<(length: number) => void>, clearValue: as<(ops: Operations, plainValue: PlainValue) => Uint8Array>,
  decodeValue: as<(stored: Uint8Array) => StoredValue>, deletion: as<(ops: Operations) => Uint8Array>,
  encodeValue: as<(ops: Operations, storedValue: StoredValue) => Uint8Array>, encodeValueHeader: as<(valueHeader: ValueHeader) => Uint8Array>,
  sealValue: as<(ops: Operations, keys: KeyStore, keyId: KeyId, nonce: Uint8Array, key: Uint8Array, plainValue: PlainValue) => Uint8Array>,
  storageAad: as<(ops: Operations, authenticatedFields: AuthenticatedFields, header: Uint8Array, key: Uint8Array) => Uint8Array>,
  storeKey: as<(userKey: Uint8Array, commitTs: Millis) => Uint8Array>,
});
built(as<ValueHeader>, { tombstone: as<boolean>, state: as<number>, expireAt: as<Millis> });
built(as<StoredValue>, { body: as<Uint8Array>, tombstone: as<boolean>, state: as<number>, expireAt: as<Millis> });
built(as<PlainValue>, { value: as<Uint8Array>, expireAt: as<Millis> });
built(as<AuthenticatedFields>, { version: as<number>, flag: as<number>, keyId: as<KeyId> });
takes(as<StorageAad>, as<(fields: AuthenticatedFields, header: Uint8Array, key: Uint8Array) => Uint8Array>);
await module(import('cutcheck/base/storage-read'), {
  guardRebadged: as<(ops: Operations, keys: KeyStore | null, key: Uint8Array, storedValue: StoredValue) => void>,
  isVisible: as<(storedValue: StoredValue, at: Millis) => boolean>,
  openValue: as<(ops: Operations, keys: KeyStore | null, key: Uint8Array, stored: Uint8Array, body: Uint8Array) => Uint8Array>,
  readValue: as<(ops: Operations, keys: KeyStore | null, read: Read) => ReadResult>,
});
built(as<Read>, { userKey: as<Uint8Array>, commitTs: as<Millis>, stored: as<Uint8Array>, readTs: as<Millis> });
takes(as<ReadResult>, as<{ readonly found: true; readonly value: Uint8Array; } | { readonly found: false; }>);
await module(import('cutcheck/base/strict-json'), { nameOf: as<(parts: never) => string>, parseStrictJson: as<(file: Uint8Array) => JsonDocument> });
members(as<JsonDocument>, { text: as<string>, root: as<unknown> });
await module(import('cutcheck/base/write-decision'), {
  decideWrite: as<(writeCircumstances: WriteCircumstances) => WriteDecision>,
  writeValue: as<(ops: Operations, writeSite: WriteSite, key: Uint8Array, value: PlainValue) => Uint8Array>,
});
built(as<WriteCircumstances>, {
  hasCipher: as<boolean>, activeKey: as<KeyId | null>, cutoverGate: as<boolean | null>, registrationGate: as<boolean | null>,
  path: as<'direct' | 'replicated'>,
});
takes(as<WriteDecision>, as<{ readonly sealed: true; readonly keyId: KeyId; } | { readonly sealed: false; }>);
built(as<WriteSite>, {
  keys: as<KeyStore | null>, nonces: as<Pick<NonceFactory, 'next'>>, path: as<'direct' | 'replicated'>, activeKey: as<KeyId | null>,
  cutoverGate: as<boolean | null>, registrationGate: as<boolean | null>,
});
await module(import('cutcheck/base/writer-registry'), {
  decideRegistration: as<(row: RegistryValue | null, writerRow: WriterRow) => Registration>,
  decodeRegistryKey: as<(key: Uint8Array) => RegistryKey>, decodeRegistryValue: as<(value: Uint8Array) => RegistryValue>,
  encodeRegistryKey: as<(ops: Operations, registryKey: RegistryKey) => Uint8Array>,
  encodeRegistryValue: as<(registryValue: RegistryValue) => Uint8Array>, registryPrefix: as<(dekId: KeyId) => Uint8Array>,
});
built(as<RegistryKey>, { dekId: as<KeyId>, nodeId16: as<NodeId16> });
built(as<RegistryValue>, { fullNodeId: as<FullNodeId>, firstSeen: as<LocalEpoch>, lastSeen: as<LocalEpoch> });
takes(as<Registration>, as<{ readonly effect: 'insert' | 'raise'; readonly row: RegistryValue; } | { readonly effect: 'done'; }>);

/**
 * Messages of the admin service, for the calls of an operator and of the members among themselves. One table has the fields of every
 * message, with number and type. The TypeScript types follow from this table, and so does the code that encodes messages as bytes or text.
 *
 * Implements 6E-1/admin-messages (spec/6E-1/admin-service.md). The service is `EncryptionAdmin`, in no package, and all its calls are
 * unary. Names are those of the proto file in lowerCamelCase. Fields from 100 on belong to this project. If a program does not
 * know them, it leaves them out, and they read as 0, false or empty.
 *
 * Sources: Design document §3.1.
 *
 * @clause 6E-1/enable-answer
 */

/** Types of fields, as proto3 writes them. */
type Scalar = 'bool' | 'uint32' | 'uint64' | 'string' | 'bytes' | 'Purpose';
type FieldType = Scalar | `map<uint32, ${'bytes' | 'uint32'}>` | `repeated ${'WriterRegistryEntry' | 'CapabilityVerdict'}`;

/**
 * Every message by name: its fields, each with number and type.
 *
 * @main 6E-1/admin-messages
 */
export const ADMIN_MESSAGES = {
  Empty: {},
  CapabilityReport: {
    encryptionCapable: [1, 'bool'],
    buildSha: [2, 'string'],
    sidecarPresent: [3, 'bool'],
    fullNodeId: [4, 'uint64'],
    /** The epoch in which the member would wrap as leader. If it has none left, this is above 65535. */
    localEpoch: [5, 'uint32'],
    /** The version of the cutover protocol that the member knows. This spec is version 1. */
    protocolVersion: [100, 'uint32'],
    kekOpened: [101, 'bool'],
    /** Its active raft key is in memory. */
    raftDekLoaded: [102, 'bool'],
    groupCount: [103, 'uint32'],
    appliedIndex: [104, 'uint64'],
    /** The check value of its KEK. Absent or empty if it is unknown. */
    kekCheck: [105, 'bytes'],
  },
  SidecarStateReport: {
    wrappedDeksById: [1, 'map<uint32, bytes>'],
    activeStorageId: [2, 'uint32'],
    activeRaftId: [3, 'uint32'],
    storageEnvelopeActive: [4, 'bool'],
    raftEnvelopeCutoverIndex: [5, 'uint64'],
    latestAppliedIndex: [6, 'uint64'],
    /** By key id the last epoch of the node that answers. */
    writerRegistryForCaller: [7, 'map<uint32, uint32>'],
  },
  WriterRegistryEntry: { fullNodeId: [1, 'uint64'], localEpoch: [2, 'uint32'] },
  BootstrapEncryptionRequest: {
    wrappedStorageDek: [1, 'bytes'],
    wrappedRaftDek: [2, 'bytes'],
    storageDekId: [3, 'uint32'],
    raftDekId: [4, 'uint32'],
    writerBatch: [5, 'repeated WriterRegistryEntry'],
  },
  BootstrapEncryptionResponse: { appliedIndex: [1, 'uint64'], wasAlreadyActive: [100, 'bool'] },
  RotateDEKRequest: {
    purpose: [1, 'Purpose'],
    wrappedNewDek: [2, 'bytes'],
    newDekId: [3, 'uint32'],
    proposerNodeId: [4, 'uint64'],
    proposerLocalEpoch: [5, 'uint32'],
  },
  RotateDEKResponse: { appliedIndex: [1, 'uint64'] },
  RegisterEncryptionWriterRequest: { dekId: [1, 'uint32'], writers: [2, 'repeated WriterRegistryEntry'] },
  RegisterEncryptionWriterResponse: { appliedIndex: [1, 'uint64'] },
  ResyncSidecarRequest: { callerFullNodeId: [1, 'uint64'] },
  ResyncSidecarResponse: {
    wrappedDeksById: [1, 'map<uint32, bytes>'],
    activeStorageId: [2, 'uint32'],
    activeRaftId: [3, 'uint32'],
    leaderLatestAppliedIndex: [4, 'uint64'],
    /** By key id the last epoch of the node that asks. */
    writerRegistryForCaller: [5, 'map<uint32, uint32>'],
    storageEnvelopeActive: [100, 'bool'],
    storageEnvelopeCutoverIndex: [101, 'uint64'],
    raftEnvelopeCutoverIndex: [102, 'uint64'],
    /** By key id its purpose, by the numbers of the enum. */
    purposesById: [103, 'map<uint32, uint32>'],
  },
  EnableStorageEnvelopeRequest: { proposerNodeId: [1, 'uint64'], proposerLocalEpoch: [2, 'uint32'] },
  EnableStorageEnvelopeResponse: {
    appliedIndex: [1, 'uint64'],
    capabilitySummary: [2, 'repeated CapabilityVerdict'],
    cutoverIndexUnknown: [3, 'bool'],
    wasAlreadyActive: [4, 'bool'],
  },
  EnableRaftEnvelopeRequest: { proposerNodeId: [1, 'uint64'], proposerLocalEpoch: [2, 'uint32'] },
  EnableRaftEnvelopeResponse: {
    appliedIndex: [1, 'uint64'],
    capabilitySummary: [2, 'repeated CapabilityVerdict'],
    /** Another number than in the answer for the storage envelope. */
    wasAlreadyActive: [3, 'bool'],
  },
  CapabilityVerdict: { fullNodeId: [1, 'uint64'], encryptionCapable: [2, 'bool'], buildSha: [3, 'string'], sidecarPresent: [4, 'bool'] },
} as const satisfies Readonly<Record<string, Readonly<Record<string, readonly [number, FieldType]>>>>;

/** The name of a message. */
export type AdminMessageName = keyof typeof ADMIN_MESSAGES;

/** What a field of a type holds: u64 is bigint, and an enum the number that came, known or not. */
type FieldValue<Type> =
  Type extends 'bool' ? boolean : Type extends 'uint32' | 'Purpose' ? number : Type extends 'uint64' ? bigint : Type extends 'string' ? string : Type extends 'bytes' ? Uint8Array
    : Type extends `map<uint32, ${infer Of}>` ? ReadonlyMap<number, FieldValue<Of>>
      : Type extends `repeated ${infer Of extends AdminMessageName}` ? readonly AdminMessage<Of>[] : never;

/** A message with all its fields. Only `kekCheck` may be absent. */
export type AdminMessage<Name extends AdminMessageName> = {
  readonly [Field in keyof typeof ADMIN_MESSAGES[Name] as Exclude<Field, 'kekCheck'>]:
    (typeof ADMIN_MESSAGES)[Name][Field] extends readonly [number, infer Type] ? FieldValue<Type> : never;
} & (Name extends 'CapabilityReport' ? { readonly kekCheck?: Uint8Array } : unknown);

/** The enum `RotateDEKRequest.Purpose`. The numbers other than 0 are those of a rotation entry. @clause 6E-1/admin-messages */
export const ADMIN_PURPOSE = { PURPOSE_UNSPECIFIED: 0, PURPOSE_STORAGE: 1, PURPOSE_RAFT: 2 } as const;

/**
 * The calls, each with its messages, and whether only a leader answers it.
 *
 * @clause 6E-1/admin-messages
 */
export const ADMIN_RPCS = {
  GetCapability: { request: 'Empty', response: 'CapabilityReport', leader: false },
  GetSidecarState: { request: 'Empty', response: 'SidecarStateReport', leader: false },
  BootstrapEncryption: { request: 'BootstrapEncryptionRequest', response: 'BootstrapEncryptionResponse', leader: true },
  RotateDEK: { request: 'RotateDEKRequest', response: 'RotateDEKResponse', leader: true },
  RegisterEncryptionWriter: { request: 'RegisterEncryptionWriterRequest', response: 'RegisterEncryptionWriterResponse', leader: true },
  ResyncSidecar: { request: 'ResyncSidecarRequest', response: 'ResyncSidecarResponse', leader: true },
  EnableStorageEnvelope: { request: 'EnableStorageEnvelopeRequest', response: 'EnableStorageEnvelopeResponse', leader: true },
  EnableRaftEnvelope: { request: 'EnableRaftEnvelopeRequest', response: 'EnableRaftEnvelopeResponse', leader: true },
} as const satisfies Readonly<Record<string, { readonly request: AdminMessageName; readonly response: AdminMessageName; readonly leader: boolean }>>;

/** The name of a call. */
export type AdminRpc = keyof typeof ADMIN_RPCS;
export type AdminRequest<Rpc extends AdminRpc = AdminRpc> = AdminMessage<(typeof ADMIN_RPCS)[Rpc]['request']>;
export type AdminResponse<Rpc extends AdminRpc = AdminRpc> = AdminMessage<(typeof ADMIN_RPCS)[Rpc]['response']>;

const ABSENT: Readonly<Record<Scalar, unknown>> = { bool: false, uint32: 0, uint64: 0n, string: '', bytes: new Uint8Array(), Purpose: 0 };

/** What a field holds that is left out, as proto3 has it. */
const absent = (type: FieldType): unknown => type.startsWith('map<') ? new Map() : type.startsWith('repeated ') ? [] : ABSENT[type as Scalar];

/**
 * A message from the fields that are given: those that are left out are as proto3 has them.
 *
 * @clause 6E-1/admin-messages
 */
export const adminMessage = <Name extends AdminMessageName>(name: Name, given: Partial<AdminMessage<Name>> = {}): AdminMessage<Name> => ({
  ...Object.fromEntries(Object.entries(ADMIN_MESSAGES[name]).map(([field, [, type]]: [string, readonly [number, FieldType]]) => [field, absent(type)])), ...given,
}) as AdminMessage<Name>;

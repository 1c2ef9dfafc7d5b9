/**
 * The services of a node, from the proto files beside them: what a server registers and a client calls, with the types of this project.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import { fromJSON, loadSync, type PackageDefinition } from '@grpc/proto-loader';
import { protoPath as healthProto } from 'grpc-health-check';
import protobuf from 'protobufjs';
import { packageRoot } from '../../spec/common/package-root.js';
import { ADMIN_MESSAGES, ADMIN_RPCS, type AdminRequest, type AdminResponse, type AdminRpc } from '../6E-1/admin-messages.js';
import { FIRST_GROUP } from './groups.js';
import { fromWire, toWire, type MessageTable } from './wire.js';

/** Request and response of each call of a service. */
export type Calls = { readonly [Name in string]: { readonly request: object; readonly response: object } };

/** A service whose messages have the types of its calls. */
export interface Service<Of extends Calls> {
  readonly definition: { readonly [Name in keyof Of]: MethodDefinition<Of[Name]['request'], Of[Name]['response']> };
}

/** Where the proto files lie. */
export const protoFile = (name: string): string => join(packageRoot(), 'src', 'server', 'proto', name);

/** Names in lowerCamelCase; u64 as text, since a number would lose some; every field there. */
const READING = { keepCase: false, longs: String, enums: Number, defaults: true, arrays: true, objects: true } as const;

/**
 * A service of a proto file.
 *
 * @param table the messages of the file
 * @param calls name of the request and of the response of each call
 */
function serviceOf<Of extends Calls>(
  file: string, name: string, table: MessageTable, calls: { readonly [Name in keyof Of]: { readonly request: string; readonly response: string } },
): Service<Of> {
  const loaded = loadSync(protoFile(file), READING)[name] as ServiceDefinition;
  return {
    definition: Object.fromEntries(Object.entries(calls).map(([call, { request, response }]) => {
      const method = loaded[call] as MethodDefinition<object, object>;
      return [call, {
        ...method,
        requestSerialize: (value: object) => method.requestSerialize(toWire(table, request, value as Record<string, unknown>)),
        requestDeserialize: (bytes: Buffer) => fromWire(table, request, method.requestDeserialize(bytes) as Record<string, unknown>),
        responseSerialize: (value: object) => method.responseSerialize(toWire(table, response, value as Record<string, unknown>)),
        responseDeserialize: (bytes: Buffer) => fromWire(table, response, method.responseDeserialize(bytes) as Record<string, unknown>),
      }];
    })) as unknown as Service<Of>['definition'],
  };
}

/** Calls of the admin service. */
export type AdminCalls = { readonly [Rpc in AdminRpc]: { readonly request: AdminRequest<Rpc>; readonly response: AdminResponse<Rpc> } };

/** The operator's calls. */
export const adminService = serviceOf<AdminCalls>('encryption_admin.proto', 'EncryptionAdmin', ADMIN_MESSAGES, ADMIN_RPCS);

/** Messages of the key-value service. */
export const KEY_VALUE_MESSAGES = {
  PutRequest: { key: [1, 'bytes'], value: [2, 'bytes'] },
  PutResponse: { appliedIndex: [1, 'uint64'] },
  GetRequest: { key: [1, 'bytes'] },
  GetResponse: { found: [1, 'bool'], value: [2, 'bytes'] },
  CompactRequest: {},
  CompactResponse: { damagedCopies: [1, 'repeated string'] },
} as const satisfies MessageTable;

/** Calls of the key-value service. */
export type KeyValueCalls = {
  readonly Put: { readonly request: { readonly key: Uint8Array; readonly value: Uint8Array }; readonly response: { readonly appliedIndex: bigint } };
  readonly Get: { readonly request: { readonly key: Uint8Array }; readonly response: { readonly found: boolean; readonly value: Uint8Array } };
  readonly Compact: { readonly request: object; readonly response: { readonly damagedCopies: readonly string[] } };
};

/** Put, get and compact. */
export const keyValueService = serviceOf<KeyValueCalls>('key_value.proto', 'cutcheck.KeyValue', KEY_VALUE_MESSAGES, {
  Put: { request: 'PutRequest', response: 'PutResponse' },
  Get: { request: 'GetRequest', response: 'GetResponse' },
  Compact: { request: 'CompactRequest', response: 'CompactResponse' },
});

/** Messages between the members of a group. */
export const GROUP_MESSAGES = {
  RaftMessages: {
    from: [1, 'string'], to: [2, 'string'], addresses: [3, 'repeated string'], parts: [4, 'repeated bytes'], continues: [5, 'bool'], unfinished: [6, 'bool'],
    digestIndex: [7, 'uint64'], digest: [8, 'bytes'], number: [9, 'uint64'], groupId: [10, 'string'],
  },
  SnapshotPart: { from: [1, 'string'], to: [2, 'string'], offset: [3, 'uint64'], data: [4, 'bytes'], message: [5, 'bytes'] },
  Taken: { taken: [1, 'bool'], outsider: [2, 'bool'] },
  StopNotice: { from: [1, 'string'], to: [2, 'string'], why: [3, 'string'] },
  ForwardedCall: { call: [1, 'string'], request: [2, 'bytes'] },
  ForwardedAnswer: { code: [1, 'string'], message: [2, 'string'], response: [3, 'bytes'], outcome: [4, 'string'], proposer: [5, 'string'] },
  Member: { id: [1, 'string'], address: [2, 'string'], role: [3, 'string'], leads: [4, 'bool'], reach: [5, 'string'], has: [6, 'uint64'], installs: [7, 'bool'], why: [8, 'string'], stopped: [9, 'string'], stalled: [10, 'bool'] },
  MembersRequest: {},
  MembersResponse: { members: [1, 'repeated Member'], index: [2, 'uint64'], kept: [3, 'bytes'], self: [4, 'string'], applied: [5, 'uint64'], term: [6, 'uint64'], standing: [7, 'string'], groups: [8, 'repeated string'], groupId: [9, 'string'] },
  ChangeMembersRequest: { change: [1, 'Change'], id: [2, 'string'], address: [3, 'string'] },
  ChangeMembersResponse: { appliedIndex: [1, 'uint64'] },
} as const satisfies MessageTable;

/** How members are changed, as the proto file numbers it. */
export const CHANGE = { add: 1, promote: 2, remove: 3, transfer: 4 } as const;

/** A member as another one sees it. What a node of an earlier version does not say is empty or 0. */
export interface MemberLine {
  readonly id: string;
  readonly address: string;
  readonly role: string;
  readonly leads: boolean;
  /** Empty: this one has not called it. */
  readonly reach: '' | 'reached' | 'unreached';
  /** Up to here it has the log, as its leader knows. */
  readonly has: bigint;
  readonly installs: boolean;
  /** Why it was not reached. */
  readonly why: string;
  /** Why it has stopped for good; empty: it has not. Left out: an earlier version. */
  readonly stopped?: string;
  /** It lacks entries and makes no progress, as its leader knows. */
  readonly stalled?: boolean;
}

/** What a node says of its group. */
export interface GroupView {
  readonly members: readonly MemberLine[];
  readonly index: bigint;
  readonly kept: Uint8Array;
  /** The node that says it. */
  readonly self: string;
  readonly applied: bigint;
  readonly term: bigint;
  /** Empty from a node of an earlier version. */
  readonly standing: '' | 'member' | 'joining' | 'removed';
  /** All groups of the node that says it, where it has several and this is the first; left out: an earlier version. */
  readonly groups?: readonly string[];
  /** The group id of the node that says it; empty or left out: it has none. */
  readonly groupId?: string;
}

/** Calls between the members of a group, and those of its operator about them. */
export type GroupCalls = {
  readonly Send: {
    readonly request: {
      readonly from: string; readonly to: string; readonly addresses: readonly string[]; readonly parts: readonly Uint8Array[]; readonly continues: boolean; readonly unfinished: boolean;
      readonly digestIndex: bigint; readonly digest: Uint8Array; readonly number: bigint; readonly groupId?: string;
    };
    readonly response: { readonly taken: boolean; readonly outsider: boolean };
  };
  readonly Snapshot: {
    readonly request: { readonly from: string; readonly to: string; readonly offset: bigint; readonly data: Uint8Array; readonly message: Uint8Array };
    readonly response: { readonly taken: boolean; readonly outsider: boolean };
  };
  readonly Forward: {
    readonly request: { readonly call: string; readonly request: Uint8Array };
    readonly response: { readonly code: string; readonly message: string; readonly response: Uint8Array; readonly outcome: string; readonly proposer: string };
  };
  readonly Stops: { readonly request: { readonly from: string; readonly to: string; readonly why: string }; readonly response: { readonly taken: boolean; readonly outsider: boolean } };
  readonly Members: { readonly request: object; readonly response: GroupView };
  readonly ChangeMembers: { readonly request: { readonly change: number; readonly id: string; readonly address: string }; readonly response: { readonly appliedIndex: bigint } };
};

/** The group as its members speak to each other. */
export const groupService = serviceOf<GroupCalls>('group.proto', 'cutcheck.Group', GROUP_MESSAGES, {
  Send: { request: 'RaftMessages', response: 'Taken' },
  Snapshot: { request: 'SnapshotPart', response: 'Taken' },
  Forward: { request: 'ForwardedCall', response: 'ForwardedAnswer' },
  Stops: { request: 'StopNotice', response: 'Taken' },
  Members: { request: 'MembersRequest', response: 'MembersResponse' },
  ChangeMembers: { request: 'ChangeMembersRequest', response: 'ChangeMembersResponse' },
});

/** What a proto file says, for the test that holds it against the tables. */
export const loadedProto = (file: string): PackageDefinition => loadSync(protoFile(file), READING);

const OWN = ['encryption_admin.proto', 'key_value.proto', 'group.proto'].map(protoFile);
const AS_WRITTEN = { ...READING, keepCase: true };

/** The proto files of all services, that of the health checks among them, with the names that stand in them. */
export const describedServices: PackageDefinition = Object.fromEntries([...OWN, healthProto].flatMap((file) => Object.entries(loadSync(file, AS_WRITTEN))));

/** The same for a further group: its name stands before each package. */
const describedIn = (group: string): PackageDefinition => Object.fromEntries(OWN.flatMap((file) => {
  const text = readFileSync(file, 'utf8');
  const named = /^package /m.test(text) ? text.replace(/^package /m, `package ${group}.`) : text.replace(/^syntax .*$/m, `$&\npackage ${group};`);
  return Object.entries(fromJSON(protobuf.parse(named, AS_WRITTEN).root.toJSON(), AS_WRITTEN));
}));

/** For all groups of a node. */
export const describedFor = (groups: readonly string[]): PackageDefinition =>
  Object.fromEntries(groups.flatMap((group) => Object.entries(group === FIRST_GROUP ? describedServices : describedIn(group))));

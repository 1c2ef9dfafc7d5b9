/**
 * Answers the operations of the capability `admin` with the admin service of a node. The messages of the service are put into the JSON of the protocol, and
 * out of it, by the one table that they are defined in.
 */
import { ADMIN_MESSAGES, ADMIN_RPCS, adminMessage, type AdminMessage, type AdminMessageName, type AdminRequest, type AdminResponse, type AdminRpc } from '../../../src/6E-1/admin-messages.js';
import type { AdminNext } from '../../../src/6E-1/admin-answers.js';
import type { Member } from '../../../src/6E-1/admin-node.js';
import { hex } from '../../../src/base/bytes.js';
import { deriveNodeId, raftIndex } from '../../../src/base/ids.js';
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { OperationHandlers } from '../serve.js';
import { bytes } from './handlers.js';
import { answered, lived, type OpenNode } from './node.js';

type Handlers = Required<Pick<OperationHandlers, 'admin' | 'capability' | 'admin.poll' | 'admin.expire' | 'members' | 'members.add' | 'sidecar.resync'>>;
type Json = Readonly<Record<string, unknown>>;
interface Field { readonly field: string; readonly type: string; readonly key: string }

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────

/** `wrappedDeksById` is `wrapped_deks_by_id`. */
const snake = (name: string): string => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
/** The protocol has no `kek_check`: the suite demands it of no store. */
const FIELDS = new Map(Object.entries(ADMIN_MESSAGES).map(([name, fields]) => [
  name,
  Object.entries<readonly [number, string]>(fields).filter(([field]) => field !== 'kekCheck')
    .map(([field, [, type]]) => ({ field, type, key: snake(field) })),
]));
const fieldsOf = (name: AdminMessageName): readonly Field[] => FIELDS.get(name) ?? [];

/** The members of a map or a list by their type, and of a message its name. */
const inside = (type: string): { readonly map: string } | { readonly list: AdminMessageName } | null =>
  type.startsWith('map<uint32, ') ? { map: type.slice(12, -1) } : type.startsWith('repeated ') ? { list: type.slice(9) as AdminMessageName } : null;

function fromValue(type: string, value: unknown): unknown {
  const of = inside(type);
  if (of !== null && 'map' in of) return new Map(Object.entries(value as Json).map(([key, item]) => [Number(key), fromValue(of.map, item)]));
  if (of !== null) return (value as readonly Json[]).map((item) => fromJson(of.list, item));
  return type === 'uint64' ? BigInt(value as string) : type === 'bytes' ? bytes(value as string) : value;
}

function toValue(type: string, value: unknown): unknown {
  const of = inside(type);
  if (of !== null && 'map' in of) return Object.fromEntries([...value as ReadonlyMap<number, unknown>].map(([key, item]) => [`${key}`, toValue(of.map, item)]));
  if (of !== null) return (value as readonly Json[]).map((item) => toJson(of.list, item));
  return type === 'uint64' ? `${value as bigint}` : type === 'bytes' ? hex(value as Uint8Array) : value;
}

const fromJson = (name: AdminMessageName, json: Json): Json => adminMessage(name, Object.fromEntries(fieldsOf(name)
  .filter(({ key }) => json[key] !== undefined).map(({ field, type, key }) => [field, fromValue(type, json[key])])));
const toJson = (name: AdminMessageName, message: Json): Json =>
  Object.fromEntries(fieldsOf(name).map(({ field, type, key }) => [key, toValue(type, message[field])]));

function nextMessage(rpc: AdminRpc | null, next: AdminNext): AdminNextMessage {
  switch (next.is) {
    case 'probes': return { is: 'probes', members: next.members.map(({ raftId }) => raftId) };
    case 'ticket': case 'forward': return next;
    case 'waits': return { is: 'waits', for: next.for, ...(next.cutover !== null && { cutover: next.cutover }) };
    case 'answer': {
      const { answer } = next;
      const { 'cutcheck-outcome': outcome, 'cutcheck-proposer': proposer } = answer.trailers;
      const [id, epoch] = proposer?.split('/') ?? [];
      return {
        is: 'answer', code: answer.code, outcome, ...(id !== undefined && { proposer: { full_node_id: id, local_epoch: Number(epoch) } }),
        ...(answer.is === 'response' && { response: toJson(rpc === null ? 'Empty' : ADMIN_RPCS[rpc].response, answer.response) }),
        ...(answer.is === 'refusal' && answer.refusal !== null && { reasons: [...answer.refusal.reasons] }),
      };
    }
  }
}

// ── Operations ──────────────────────────────────────────────────────────────────────────────────────────────

const memberOf = ({ node, learner }: { readonly node: string; readonly learner: boolean }): Member => ({ raftId: node, fullNodeId: deriveNodeId(node), learner });

/** The handlers; `open` gives the node that an operation needs, or throws. */
export function adminHandlers(open: (op: string, id: string) => OpenNode): Handlers {
  /** An operation on the way of which its machine may die. */
  const serving = <Args, Ok extends object>(op: string, step: (node: OpenNode, args: Args) => Promise<Ok>) =>
    (args: Args, id: string): Promise<Ok | { crashed: string }> => {
      const node = open(op, id);
      return lived(node.node, () => step(node, args));
    };
  /** The calls that were given, and what they are: an answer has the members of its own response. */
  const rpcs = new WeakMap<object, Map<string, AdminRpc>>();
  const rpcOf = ({ admin }: OpenNode, call: string): AdminRpc | null => rpcs.get(admin)?.get(call) ?? null;
  return {
    'admin': serving('admin', async (node, { rpc, request, forwarded = false }) => {
      const { call, next } = await node.admin.service.call(rpc, fromJson(ADMIN_RPCS[rpc].request, request) as AdminRequest, { forwarded });
      const given = rpcs.get(node.admin) ?? new Map<string, AdminRpc>();
      rpcs.set(node.admin, given.set(call, rpc));
      return { call, next: nextMessage(rpc, next) };
    }),
    'capability': serving('capability', async (node, { call, member, report }) => {
      const said = report && fromJson('CapabilityReport', report) as unknown as AdminMessage<'CapabilityReport'>;
      return { next: nextMessage(rpcOf(node, call), await node.admin.service.capability(call, member, said)) };
    }),
    'admin.poll': serving('admin.poll', async (node, { call }) => ({ next: nextMessage(rpcOf(node, call), await node.admin.service.poll(call)) })),
    'admin.expire': serving('admin.expire', async (node, { call }) => ({ next: nextMessage(rpcOf(node, call), await node.admin.service.expire(call)) })),
    'members': ({ index, members, pending, groups }, id) => answered(() => {
      open('members', id).admin.configured({ index: raftIndex(BigInt(index)), members: members.map(memberOf), pending, groups });
      return {};
    }),
    'members.add': serving('members.add', async (node, member) => {
      const { call, next } = await node.admin.service.join(memberOf(member));
      return { call, next: nextMessage(null, next) };
    }),
    'sidecar.resync': serving('sidecar.resync', async ({ admin }, { response }) => {
      admin.resync(fromJson('ResyncSidecarResponse', response) as unknown as AdminResponse<'ResyncSidecar'>);
      return {};
    }),
  };
}

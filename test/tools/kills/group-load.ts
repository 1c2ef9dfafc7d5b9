/** The clients of a group that is killed: they write to the leader, and read from any member. */
import { status } from '@grpc/grpc-js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { GroupClient } from '../../../src/server/group-client.js';
import type { Member } from '../../../conformance/rehearse/cluster/cluster.js';
import type { Store } from '../../../conformance/rehearse/clients/store-calls.js';
import { keyValueService } from '../../../src/server/services.js';

/** A client waits so long for a member that does not answer. */
const CALL_MS = 5_000;
const WRITERS = 4;

/** How a call may end whose node is killed, frozen, cut off or no leader any more. */
const EXPECTED: ReadonlySet<status> = new Set([status.UNAVAILABLE, status.CANCELLED, status.DEADLINE_EXCEEDED, status.FAILED_PRECONDITION, status.UNKNOWN]);

/** Runs a call that faults may end; null: they did. @param wrong told of an answer that no client should get */
export async function unlessFaulted<T>(call: () => Promise<T>, wrong: (what: string) => void): Promise<T | null> {
  try {
    return await call();
  } catch (error) {
    if (!(error instanceof CallFailed)) throw error;
    if (!EXPECTED.has(error.code)) wrong(`${error.call} was answered ${status[error.code]}: ${error.message}`);
    return null;
  }
}

export class GroupLoad implements Pick<Store, 'write' | 'read'> {
  /** For the operator. */
  readonly group: GroupClient;
  readonly #writers: readonly GroupClient[];
  readonly #members: ReadonlyMap<Member, NodeClient>;
  readonly #wrong: (what: string) => void;
  #calls = 0;

  constructor(members: readonly Member[], wrong: (what: string) => void) {
    const addresses = members.map(({ ports: [port = 0] }) => ({ host: '127.0.0.1', port }));
    const [first, ...others] = addresses;
    if (first === undefined) throw new Error('a group has members');
    this.#writers = Array.from({ length: WRITERS }, () => new GroupClient([first, ...others], { timeoutMs: CALL_MS }));
    this.group = new GroupClient([first, ...others], { timeoutMs: 4 * CALL_MS });
    this.#members = new Map(members.map((member, at) => [member, new NodeClient(addresses[at] ?? first, { timeoutMs: CALL_MS })]));
    this.#wrong = wrong;
  }

  async write(key: string, value: string): Promise<boolean> {
    const writer = this.#writers[(this.#calls += 1) % WRITERS] ?? this.group;
    return await unlessFaulted(() => writer.call(keyValueService, 'Put', { key: Buffer.from(key), value: Buffer.from(value) }), this.#wrong) !== null;
  }

  async read(key: string): Promise<string | null | undefined> {
    const clients = [...this.#members.values()];
    return await this.readBy(clients[(this.#calls += 1) % clients.length] ?? this.group, key);
  }

  async readBy(client: Pick<NodeClient, 'call'>, key: string): Promise<string | null | undefined> {
    const answer = await unlessFaulted(() => client.call(keyValueService, 'Get', { key: Buffer.from(key) }), this.#wrong);
    return answer === null ? undefined : answer.response.found ? Buffer.from(answer.response.value).toString() : null;
  }

  at(member: Member): NodeClient {
    const client = this.#members.get(member);
    if (client === undefined) throw new Error(`there is no ${member.id}`);
    return client;
  }

  close(): void {
    for (const client of [this.group, ...this.#writers, ...this.#members.values()]) client.close();
  }
}

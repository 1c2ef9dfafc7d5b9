/** A client of a group. It sends each call to the leader, and follows the redirects of the other members. */
import { setTimeout as after } from 'node:timers/promises';
import { CallFailed, NodeClient, type ClientOptions } from './client.js';
import { addressOf, addressText, type Address } from './listen.js';
import type { Answered } from './server.js';
import type { Calls, Service } from './services.js';

/** A `NodeClient` or a `GroupClient`. */
export type Caller = Pick<NodeClient, 'call'>;

const RETRY_MS = 50;

/** It finds the leader from any of its addresses, even if the leader's own is not among them. */
export class GroupClient implements Caller {
  /** The addresses that it was given. */
  readonly addresses: readonly Address[];
  readonly #clients = new Map<string, NodeClient>();
  readonly #options: ClientOptions;
  #target: Address;

  constructor(addresses: readonly [Address, ...Address[]], options: ClientOptions) {
    this.addresses = addresses;
    // The server may be another implementation, which may not accept frequent pings.
    this.#options = { pings: false, ...options };
    this.#target = addresses[0];
  }

  /** The same addresses, with the current target first. */
  get nearest(): readonly [Address, ...Address[]] {
    return [this.#target, ...this.addresses.filter((address) => address !== this.#target)];
  }

  /**
   * Waits until any node answers.
   * @returns null on success; otherwise the first node's reason, which is empty if no server was reached
   */
  async unreached(): Promise<string | null> {
    const asked = this.addresses.map(async (address) => {
      const why = await this.node(address).unreached();
      if (why !== null) throw new Error(why);
      return address;
    });
    try {
      this.#target = await Promise.any(asked);
      return null;
    } catch (error) {
      return ((error as AggregateError).errors[0] as Error).message;
    }
  }

  /** @throws CallFailed */
  async call<Of extends Calls, Name extends keyof Of & string>(
    service: Service<Of>, name: Name, request: Of[Name]['request'], gone?: AbortSignal,
  ): Promise<Required<Answered<Of[Name]['response']>>> {
    const deadline = performance.now() + this.#options.timeoutMs;
    /** The nodes that do not have the group. Another member may have it. */
    const lacking = new Set<Address>();
    for (;;) {
      const at = this.#target;
      try {
        return await this.node(at).call(service, name, request, gone);
      } catch (error) {
        if (!(error instanceof CallFailed)) throw error;
        const [first, ...others] = this.addresses;
        if (error.lacksGroup) {
          lacking.add(at);
          const other = this.addresses.find((address) => !lacking.has(address));
          if (other === undefined) throw error;
          this.#target = other;
          continue;
        }
        if (error.leader) this.#target = addressOf('address of the leader', error.leader);
        // The node knows no leader, or does not answer. Move on to the next node, even if this call cannot be retried.
        else if (this.#target === at && (error.leader === '' || !error.told)) this.#target = this.addresses[(this.addresses.indexOf(at) + 1) % this.addresses.length] ?? at;
        const canRetry = error.leader !== null || (error.unsent && (others.length > 0 || at !== first));
        if (!canRetry || performance.now() >= deadline) throw error;
        if (!error.leader) await after(RETRY_MS);
      }
    }
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  /** The client of one node, leader or not. */
  node(address: Address): NodeClient {
    const text = addressText(address);
    const client = this.#clients.get(text) ?? new NodeClient(address, this.#options);
    this.#clients.set(text, client);
    return client;
  }
}

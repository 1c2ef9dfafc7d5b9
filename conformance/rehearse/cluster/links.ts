/**
 * Injects network faults between nodes. Each node sits behind a relay, which has a separate `Way` for each calling
 * node. Connections of clients pass unaffected.
 */
import { Relay, Way } from '../../../src/server/relay.js';
import { callerOf, connectionsBetween } from './callers.js';

export interface Linked { readonly id: string; readonly ports: readonly number[] }

export class Links {
  /** By node, one relay for each of its ports. */
  readonly #relays = new Map<string, readonly Relay[]>();
  /** The links, keyed by caller and callee. */
  readonly #ways = new Map<string, Way>();
  readonly #processes: () => ReadonlyMap<number, string>;
  /** The nodes by their real ports, behind the relays. */
  readonly #direct = new Map<number, string>();

  /** @param processes returns the running nodes by pid */
  constructor(processes: () => ReadonlyMap<number, string>) {
    this.#processes = processes;
  }

  /** Puts a relay in front of each port of a node. */
  async add({ id, ports }: Linked): Promise<void> {
    this.#relays.set(id, await Promise.all(ports.map(async (port) => {
      this.#direct.set(port, id);
      const relay = await Relay.start({ host: '127.0.0.1', port }, (socket) => {
        const caller = callerOf(socket, this.#processes());
        return caller === null ? null : this.#way(caller, id);
      });
      relay.listensSoon = () => [...this.#processes().values()].includes(id);
      return relay;
    })));
  }

  /**
   * Describes the connections that bypass the relays, as when a store advertises its real address.
   * @param ids only connections from or to these nodes count
   */
  around(ids: readonly string[]): readonly string[] {
    const found = connectionsBetween(this.#processes(), this.#direct).filter(([from, to]) => ids.includes(from) || ids.includes(to));
    return [...new Set(found.map(([from, to]) => `${from} reaches ${to} directly`))].sort();
  }

  /** Returns the port of a node's relay. @param nth which of the node's ports */
  portOf(id: string, nth = 0): number {
    return this.#relays.get(id)?.[nth]?.address.port ?? 0;
  }

  /** Has any node called another one through its relay? */
  get used(): boolean {
    return this.#ways.size > 0;
  }

  /** Applies `change` to all links from and to these nodes, including links that are not in use yet. */
  each(ids: readonly string[], change: (way: Way) => void): void {
    for (const from of this.#relays.keys()) {
      for (const to of this.#relays.keys()) if (from !== to && (ids.includes(from) || ids.includes(to))) change(this.#way(from, to));
    }
  }

  close(): void {
    for (const relay of [...this.#relays.values()].flat()) relay.close();
  }

  #way(from: string, to: string): Way {
    const name = `${from} ${to}`;
    const way = this.#ways.get(name) ?? new Way();
    this.#ways.set(name, way);
    return way;
  }
}

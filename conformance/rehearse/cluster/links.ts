/** The links between the nodes: a relay in front of each, with a way of its own for each of the others. Clients pass as if it were not there. */
import { Relay, Way } from '../../../src/server/relay.js';
import { callerOf, connectionsBetween } from './callers.js';

/** One node, as its links know it. */
export interface Linked { readonly id: string; readonly ports: readonly number[] }

export class Links {
  /** One for each port of a node. */
  readonly #relays = new Map<string, readonly Relay[]>();
  /** By caller and node. */
  readonly #ways = new Map<string, Way>();
  readonly #processes: () => ReadonlyMap<number, string>;
  /** The ports on which the nodes listen themselves. */
  readonly #direct = new Map<number, string>();

  /** @param processes the nodes by the ids of their processes, as they run now */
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

  /** Nodes that reach each other around the relays, in words: a store may tell its nodes other addresses than those that they were given. @param ids one of both is among these */
  around(ids: readonly string[]): readonly string[] {
    const found = connectionsBetween(this.#processes(), this.#direct).filter(([from, to]) => ids.includes(from) || ids.includes(to));
    return [...new Set(found.map(([from, to]) => `${from} reaches ${to} directly`))].sort();
  }

  /** Where the others reach a node. @param nth which of its ports */
  portOf(id: string, nth = 0): number {
    return this.#relays.get(id)?.[nth]?.address.port ?? 0;
  }

  /** Has any node called another one through its relay? */
  get used(): boolean {
    return this.#ways.size > 0;
  }

  /** Changes the links of some nodes to all others, both ways, also those that are not used yet. */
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

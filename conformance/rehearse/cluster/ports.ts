/** The ports of a cluster. They stay reserved until it ends, but a program that is not cutcheck can still take one. */
import { setTimeout as after } from 'node:timers/promises';
import { freePorts, isFree, releasePorts } from '../../../src/server/free-ports.js';
import { patient } from './patience.js';

/** The time for the processes of a killed node to close their sockets. */
const CLOSE_MS = 2_000;
const LOOK_MS = 50;

export class Ports {
  readonly #reserved = new Set<number>();
  /** Daemons of the cluster file listen on these. */
  readonly #ofDaemons = new Set<number>();

  async reserve(count: number): Promise<readonly number[]> {
    const ports = await freePorts(count);
    for (const port of ports) this.#reserved.add(port);
    return ports;
  }

  /** "before" may start a daemon on a port of a node. From now on, the ports that are in use count as theirs. */
  async leaveToDaemons(): Promise<void> {
    for (const port of this.#reserved) {
      if (!await isFree(port)) this.#ofDaemons.add(port);
    }
  }

  /** The first port of a stopped node on which another program listens, or null. */
  async firstInUse(ports: readonly number[]): Promise<number | null> {
    const deadline = performance.now() + patient(CLOSE_MS);
    for (const port of ports.filter((one) => !this.#ofDaemons.has(one))) {
      while (!await isFree(port)) {
        if (performance.now() > deadline) return port;
        await after(LOOK_MS);
      }
    }
    return null;
  }

  release(): void {
    releasePorts([...this.#reserved]);
    this.#reserved.clear();
  }
}

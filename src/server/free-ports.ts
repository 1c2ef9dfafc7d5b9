/**
 * Ports for nodes that start in a moment, and start again after each crash.
 *
 * They lie below the range that a system gives to outgoing connections: by default from 32768 on with Linux, and from
 * 49152 on elsewhere. A port is reserved by listening on its guard, the port `COUNT` above it. So no other caller of
 * `freePorts` gets it while its node is down, in this process or in another one.
 */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

const LOWEST = 20_000;
const COUNT = 6_384;
const LOOPBACK = '127.0.0.1';

const guards = new Map<number, Server>();

/**
 * Reserves ports that no program uses, until `releasePorts` or the end of the process.
 *
 * @throws Error if this machine does not have the host, or too few free ports
 */
export async function freePorts(count: number, host = LOOPBACK): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let tries = 0; ports.length < count && tries < COUNT; tries += 1) {
    const port = randomInt(LOWEST, LOWEST + COUNT);
    if (await reserve(port, host)) ports.push(port);
  }
  if (ports.length === count) return ports;
  releasePorts(ports);
  throw new Error(`expected ${count} free ports from ${LOWEST} to ${LOWEST + COUNT - 1}, found ${ports.length}`);
}

export function releasePorts(ports: readonly number[]): void {
  for (const port of ports) {
    guards.get(port)?.close();
    guards.delete(port);
  }
}

/** Can a server listen there now? A reservation does not keep other programs away. */
export async function isFree(port: number, host = LOOPBACK): Promise<boolean> {
  const probe = await listenOn(port, host);
  if (probe === null) return false;
  await new Promise((resolve) => probe.close(resolve));
  return true;
}

async function reserve(port: number, host: string): Promise<boolean> {
  const guard = await listenOn(port + COUNT, host);
  if (guard === null) return false;
  guards.set(port, guard.unref());
  if (await isFree(port, host)) return true;
  releasePorts([port]);
  return false;
}

/** @returns null if the port is in use */
const listenOn = (port: number, host: string): Promise<Server | null> => new Promise((resolve, reject) => {
  const server = createServer((socket) => socket.destroy());
  server.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EADDRINUSE') resolve(null);
    else reject(error);
  });
  server.listen(port, host, () => resolve(server));
});

/** Finds the process at the other end of a local TCP connection, from Linux's `/proc`. */
import type { Socket } from 'node:net';
import { linkAt, numbersIn, processes, textAt } from './proc.js';

/** The number of attempts, since `/proc/net/tcp` can skip a row while other connections change. */
const LOOKS = 5;

/**
 * Returns the name of the known process that opened a connection, itself or through a descendant.
 *
 * @param socket the accepted end of the connection
 * @returns null if the caller is not known, or `/proc` does not show it
 */
export function callerOf<Name>({ localPort = 0, remotePort = 0 }: Socket, known: ReadonlyMap<number, Name>): Name | null {
  let inode: string | null = null;
  for (let looks = 0; inode === null && looks < LOOKS; looks += 1) inode = inodeOf(remotePort, localPort);
  if (inode === null) return null;
  const holds = (pid: number): boolean => numbersIn(`/proc/${pid}/fd`).some((fd) => linkAt(`/proc/${pid}/fd/${fd}`) === `socket:[${inode}]`);
  // Try the known processes first, since scanning all is slow.
  for (const [pid, name] of known) if (holds(pid)) return name;
  const all = processes();
  /** A process belongs to its nearest known ancestor, or to the leader of its process group. */
  const nameOf = (pid: number): Name | null => {
    const { parent = 0, group = 0 } = all.get(pid) ?? {};
    return known.get(pid) ?? known.get(group) ?? (parent > 1 ? nameOf(parent) : null);
  };
  for (const pid of all.keys()) {
    const name = nameOf(pid);
    if (name !== null && holds(pid)) return name;
  }
  return null;
}

/** Lists the connections from one known process to the port of another. @param listening the owner of each port */
export function connectionsBetween<Name>(known: ReadonlyMap<number, Name>, listening: ReadonlyMap<number, Name>): readonly (readonly [from: Name, to: Name])[] {
  const sockets = new Map<string, Name>(rows().flatMap(({ remote, inode, established }) => {
    const to = established ? listening.get(remote) : undefined;
    return to === undefined ? [] : [[`socket:[${inode}]`, to] as const];
  }));
  if (sockets.size === 0) return [];
  return [...processes()].flatMap(([pid, { group }]) => {
    const from = known.get(pid) ?? known.get(group);
    return from === undefined ? [] : numbersIn(`/proc/${pid}/fd`).flatMap((fd) => {
      const to = sockets.get(linkAt(`/proc/${pid}/fd/${fd}`) ?? '');
      return to === undefined || to === from ? [] : [[from, to] as const];
    });
  });
}

/** Returns the inode of the socket that connects the local port `from` to the port `to`. */
const inodeOf = (from: number, to: number): string | null => rows().find(({ local, remote }) => local === from && remote === to)?.inode ?? null;

const ESTABLISHED = '01';

/** Reads all TCP connections of the machine, over IPv4 and IPv6. */
function rows(): readonly { readonly local: number; readonly remote: number; readonly inode: string; readonly established: boolean }[] {
  const port = (hex = ''): number => Number.parseInt(hex.split(':')[1] ?? '', 16);
  return ['/proc/net/tcp', '/proc/net/tcp6'].flatMap((table) => textAt(table).split('\n').flatMap((line) => {
    const [, local, remote, state, , , , , , inode] = line.trim().split(/\s+/);
    return inode === undefined ? [] : [{ local: port(local), remote: port(remote), inode, established: state === ESTABLISHED }];
  }));
}

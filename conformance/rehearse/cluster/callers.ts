/** Who is at the other end of a connection on this machine, from what Linux tells of its processes. */
import type { Socket } from 'node:net';
import { linkAt, numbersIn, processes, textAt } from './proc.js';

/** The table of connections may lack a row while others come and go. */
const LOOKS = 5;

/**
 * The process that made a connection, as one of those that are known by their ids, or as one that they have started.
 *
 * @param socket the end that was accepted
 * @returns null: it is none of them, or the system does not tell
 */
export function callerOf<Name>({ localPort = 0, remotePort = 0 }: Socket, known: ReadonlyMap<number, Name>): Name | null {
  let inode: string | null = null;
  for (let looks = 0; inode === null && looks < LOOKS; looks += 1) inode = inodeOf(remotePort, localPort);
  if (inode === null) return null;
  const holds = (pid: number): boolean => numbersIn(`/proc/${pid}/fd`).some((fd) => linkAt(`/proc/${pid}/fd/${fd}`) === `socket:[${inode}]`);
  // Mostly it is one of them: to read all processes takes long.
  for (const [pid, name] of known) if (holds(pid)) return name;
  const all = processes();
  /** A process counts for the one that is known above it, or that leads its group. */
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

/** Connections that known processes have made to the ports of others. @param listening who listens on each port */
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

/** The socket on `from` that is connected with `to`. */
const inodeOf = (from: number, to: number): string | null => rows().find(({ local, remote }) => local === from && remote === to)?.inode ?? null;

const ESTABLISHED = '01';

/** All connections of the machine. Programs of IPv6 have theirs in a table of its own. */
function rows(): readonly { readonly local: number; readonly remote: number; readonly inode: string; readonly established: boolean }[] {
  const port = (hex = ''): number => Number.parseInt(hex.split(':')[1] ?? '', 16);
  return ['/proc/net/tcp', '/proc/net/tcp6'].flatMap((table) => textAt(table).split('\n').flatMap((line) => {
    const [, local, remote, state, , , , , , inode] = line.trim().split(/\s+/);
    return inode === undefined ? [] : [{ local: port(local), remote: port(remote), inode, established: state === ESTABLISHED }];
  }));
}

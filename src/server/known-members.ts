/**
 * `members.json`, in which a member stores the last known addresses of its peers. So it finds them after a restart,
 * even if its `--peer` options are out of date.
 */
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../spec/common/errors.js';
import { listed } from '../../spec/common/text.js';
import { refuse, systemCode } from '../base/errors.js';
import { writeDurably } from './data-directory.js';
import { addressOf, addressText, isWildcard, type Address } from './listen.js';

/** A member and its address. */
export interface Peer {
  readonly name: string;
  readonly address: Address;
}

/** A peer with `told`, the address that it advertises; null until it does. Behind a relay, the two addresses differ. */
export interface KnownPeer extends Peer {
  readonly told: string | null;
}

/** `ID=HOST:PORT`. @throws UsageError */
export function peerOf(flag: string, text: string): Peer {
  const at = text.lastIndexOf('=');
  return { name: text.slice(0, Math.max(at, 0)).trim(), address: addressOf(`${flag} ID=HOST:PORT`, text.slice(at + 1)) };
}

/** Several members, with commas between them. @throws UsageError */
export const peersOf = (flag: string, text: string): readonly Peer[] => listed(text).map((each) => peerOf(flag, each));

/**
 * Removes this node from a list of peers, so that all members can be given the same list.
 *
 * @throws UsageError if the list has another address for this node: the id may belong to another node
 */
export function othersOf(id: string, listen: Address, peers: readonly Peer[]): readonly Peer[] {
  const self = peers.find(({ name }) => name === id);
  const differs = self !== undefined && (self.address.port !== listen.port || (isIP(self.address.host) !== 0 && isIP(listen.host) !== 0 && !isWildcard(listen) && self.address.host !== listen.host));
  if (differs) throw new UsageError(`--peer: ${id} is this node, which listens on ${addressText(listen)}, and got ${addressText(self.address)}. Expected the address of --listen there, or another --id`);
  return peers.filter(({ name }) => name !== id);
}

/** The address to advertise to other nodes. It uses the host name, which the certificate must match. */
export const toldAddress = (address: Address): string => addressText({ ...address, host: address.name ?? address.host });
export const peerText = ({ name, address }: Peer): string => `${name}=${toldAddress(address)}`;

const address = z.string().refine((text) => parsed(text) !== null, 'expected HOST:PORT');
const file = z.object({
  /** The `--peer` options of the last start. */
  peers: z.array(z.string()),
  members: z.array(z.object({ id: z.string().min(1), address, told: address.nullable() })),
});
type Content = z.infer<typeof file>;

export class KnownMembers {
  readonly #path: string;
  readonly #given: readonly Peer[];
  /** The text of the file; null if the file is missing or damaged. */
  #text: string | null = null;
  /** The peers at start-up: the stored ones, merged with the `--peer` options. */
  readonly atStart: readonly KnownPeer[];
  /** The ids in the file. They are the peers of the member that wrote it. */
  readonly #storedIds: readonly string[];
  /** A warning if the file is unreadable, or else null. */
  readonly damage: string | null;

  /** @param given the `--peer` options of this start. If the last start had the same option, the stored address wins */
  constructor(directory: string, given: readonly Peer[]) {
    this.#path = join(directory, 'members.json');
    this.#given = given;
    const read = this.#read();
    const kept = typeof read === 'string' ? null : read;
    this.damage = typeof read === 'string' ? read : null;
    const members = new Map((kept?.members ?? []).map(({ id, address: text, told }): [string, KnownPeer] => [id, { name: id, address: addressOf('address', text), told }]));
    for (const peer of given) if (!members.has(peer.name) || kept?.peers.includes(peerText(peer)) !== true) members.set(peer.name, { ...peer, told: null });
    this.atStart = [...members.values()];
    this.#storedIds = kept?.members.map(({ id }) => id) ?? [];
  }

  /**
   * Checks the id of a start in a directory without `group.json`.
   *
   * @throws Refusal `state-differs` if the directory knows this id as that of a peer
   */
  checkOwner(raftId: string): void {
    if (!this.#storedIds.includes(raftId)) return;
    refuse('state-differs', {
      clause: 'base/start', field: 'data directory', expected: `that of ${raftId}`,
      got: `that of a member whose peers in members.json are ${this.#storedIds.join(', ')}`,
      remedy: `Start ${raftId} with its own directory, or this directory with the --id that it had before`,
    });
  }

  /** Stores the addresses of the members, if they have changed. @throws system errors */
  store(members: readonly KnownPeer[]): void {
    const content: Content = { peers: this.#given.map(peerText), members: members.map(({ name, address: at, told }) => ({ id: name, address: toldAddress(at), told })) };
    const text = `${JSON.stringify(content, null, 2)}\n`;
    if (text === this.#text || (this.#text === null && this.#given.length + members.length === 0)) return;
    writeDurably(this.#path, text);
    this.#text = text;
  }

  /** The content of the file; null if there is no file; a text with the reason if it cannot be read. */
  #read(): Content | string | null {
    try {
      const text = readFileSync(this.#path, 'utf8');
      const content = file.parse(JSON.parse(text.replace(/^\ufeff/, '')));
      this.#text = text;
      return content;
    } catch (error) {
      const code = systemCode(error);
      if (code === 'ENOENT') return null;
      return `${this.#path}: expected the addresses of the members, as this node writes them, got ${code ?? 'something else'}. The node goes on with those in --peer`;
    }
  }
}

function parsed(text: string): Address | null {
  try {
    return addressOf('address', text);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

/** The calls that a rehearsal makes to a store, whichever client carries them. */
import type { Member } from '../cluster/cluster.js';

export interface Told { readonly done: boolean; readonly said: string }

/** Requests the cutover. @param leaves kill the client after this many milliseconds; with 0 it waits for the answer */
export type LoneClient = (leaves: number) => Promise<Told>;

/** A client that asks a fixed set of nodes who the leader is. */
export interface Witness { readonly ask: () => Promise<string | null>; readonly end: () => void }

export interface Store {
  /** Resolves to false if the outcome is unknown. */
  write(key: string, value: string): Promise<boolean>;
  /** Resolves to undefined without an answer. @param anyNode fail over until a node answers */
  read(key: string, anyNode?: boolean): Promise<string | null | undefined>;
  cutover(): Promise<Told>;
  /** Starts a separate client for one later cutover request. @param at the only node that it knows */
  loneClient(at: Member | null): Promise<LoneClient>;
  /** Returns the leader's id, or null if the store names none. */
  leader(): Promise<string | null>;
  /** Returns a client that asks only these nodes for the leader. */
  witness(members: readonly Member[]): Witness;
  encryptStorage(): Promise<Told>;
  /** Transfers leadership. */
  lead(id: string): Promise<Told>;
  /** Kills the client programs. */
  end(): void;
}

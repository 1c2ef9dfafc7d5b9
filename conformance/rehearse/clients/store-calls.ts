/** The calls that a rehearsal makes to a store, whichever client carries them. */
import type { Member } from '../cluster/cluster.js';

export interface Told { readonly done: boolean; readonly said: string }

/** Requests the cutover. @param leaves it is killed so many milliseconds later; 0: it waits for the answer */
export type LoneClient = (leaves: number) => Promise<Told>;

/** Asks some nodes who leads, as often as it is told to. */
export interface Witness { readonly ask: () => Promise<string | null>; readonly end: () => void }

export interface Store {
  /** False: the value may be stored or not. */
  write(key: string, value: string): Promise<boolean>;
  /** Undefined: no answer. @param anyNode asks the nodes until one answers, and not only the one whose turn it is */
  read(key: string, anyNode?: boolean): Promise<string | null | undefined>;
  cutover(): Promise<Told>;
  /** A client of its own for one request, which it makes when it is told to. @param at the only node that it knows */
  loneClient(at: Member | null): Promise<LoneClient>;
  /** The id of the node that leads; null: the store did not name one. */
  leader(): Promise<string | null>;
  /** The same, from these nodes alone. */
  witness(members: readonly Member[]): Witness;
  encryptStorage(): Promise<Told>;
  /** Hands the leadership over. */
  lead(id: string): Promise<Told>;
  /** Ends its programs. */
  end(): void;
}

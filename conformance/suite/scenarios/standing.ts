/** An entry as it stands in a log, with what the suite can read in it: one that the suite wrote, or one that a node made. */
import { isEncryptionEntry } from '../oracle/entries.js';
import { keyChange, readData, type Form, type Seal } from '../oracle/read.js';
import type { LogEntryMessage } from '../../protocol/operations.js';
import type { ExpandedEntry, ExpandedScenario } from './expand.js';
import type { Placed } from './follow.js';
import { LogFold } from './log-fold.js';
import type { ScenarioEntry } from './payloads.js';

export type { Form, Seal } from '../oracle/read.js';

/** At its index, under its name. */
export interface Standing extends Placed, Omit<ExpandedEntry, 'name' | 'cutover'> {
  readonly form: Form;
  /** How it is sealed, where it opens under a key of the scenario. */
  readonly seal: Seal | null;
  /** The ticket or the call from which it came; null of one that the suite wrote, and of the empty one of a new leader. */
  readonly by: string | null;
  /** How the scenario describes it, if the suite wrote it. */
  readonly source?: ScenarioEntry | undefined;
}

/** The keys with an id, of those of the scenario. */
const keysWithId = ({ keys }: Pick<ExpandedScenario, 'keys'>) => (id: number): readonly Uint8Array[] => [...keys.values()].filter((key) => key.id === id).map(({ bytes }) => bytes);

const bytesOf = (hex: string): Buffer => Buffer.from(hex, 'hex');

/** An entry of the scenario where it is placed; null for a name that it does not have. */
export function written(placed: Placed, expanded: ExpandedScenario): Standing | null {
  const entry = expanded.entries.get(placed.entry);
  if (entry === undefined) return null;
  const { type, data, plain, standing, sealed, opens, encryptionEntry } = entry;
  const read = readData(bytesOf(data), keysWithId(expanded));
  const form = sealed ? 'sealed' : type === 'conf-change' ? 'other' : read.form;
  const source = expanded.scenario.entries[placed.entry];
  return { ...placed, type, data, plain, standing, sealed, opens, encryptionEntry, form, seal: read.seal, by: null, source };
}

/** What is known of an entry that a node made, beside what it says. */
export interface Maker {
  /** Its name in the scenario. */
  readonly name: string;
  /** The ticket or the call. */
  readonly by: string | null;
  /** The plain payload that was proposed, as hex; null where the node chose it. */
  readonly proposed: string | null;
}

/** In hex: the version of a raft envelope, and at least its other 33 bytes of header and tag. */
const ENVELOPE = /^01.{66}/;

/** An entry that a node made, as it says that it stands in its log. */
export function made(message: LogEntryMessage, { name, by, proposed }: Maker, expanded: ExpandedScenario): Standing {
  const read = readData(bytesOf(message.data), keysWithId(expanded), proposed === null ? undefined : bytesOf(proposed));
  const plain = proposed ?? read.plain?.toString('hex') ?? null;
  // With no proposed payload to compare, ciphertext under a wrong key would be read as plaintext.
  const form = proposed === null && read.form === 'plain' && ENVELOPE.test(plain ?? '') ? 'other' : read.form;
  return {
    entry: name, index: BigInt(message.index), term: BigInt(message.term), type: message.type, data: message.data, plain, standing: read.standing?.toString('hex') ?? null,
    sealed: read.form === 'sealed', opens: read.form === 'sealed', encryptionEntry: plain !== null && isEncryptionEntry(bytesOf(plain)), form, seal: read.seal, by,
  };
}

/** The entry as the protocol carries it. */
export const messageOf = ({ index, term, type, data }: Standing): LogEntryMessage => ({ index: `${index}`, term: `${term}`, type, data });

/** What the suite reads in an entry that a node made, beside what the node says of it. */
export const readings = ({ form, seal }: Standing): { readonly form: Form } & Partial<Seal> => ({ form, ...seal });

/** What a prefix of a log has established: the active raft key, and the index of the cutover. */
interface Established {
  readonly bootstrapped: boolean;
  readonly active: number | null;
  readonly cutover: bigint | null;
}

const NOTHING: Established = { bootstrapped: false, active: null, cutover: null };

const established = new LogFold<Standing, Established>((before = NOTHING, { form, plain, index }) => {
  if (before.cutover !== null || plain === null || (form !== 'plain' && form !== 'cutover')) return before;
  const change = keyChange(bytesOf(plain));
  if (change?.does === 'bootstrap' && !before.bootstrapped) {
    return { ...before, bootstrapped: true, active: change.raft };
  }
  if (change?.does === 'rotation' && change.purpose === 2) return { ...before, active: change.key };
  if (change?.does === 'cutover' && change.sound && change.key === before.active) return { ...before, cutover: index };
  return before;
});

/** The id of the active raft key after a log, or at its cutover; null before the bootstrap. */
export const activeKeyIn = (log: readonly Standing[]): number | null => established.states(log).at(-1)?.active ?? null;

/** Index of the first cutover entry of a log whose key is the active raft key by then; null when there is none. What is sealed below it reaches no applier. */
export const cutoverIn = (log: readonly Standing[]): bigint | null => established.states(log).at(-1)?.cutover ?? null;

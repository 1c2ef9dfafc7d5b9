/** A random history, and the scenario that it amounts to. */
import type { Scenario, Step } from '../../suite/scenarios/schema.js';

export interface History {
  readonly level: 'L1' | 'L2';
  readonly steps: readonly Step[];
  /** The entries that the suite writes into the logs. */
  readonly entries?: Scenario['entries'];
}

/** The folder of histories in the ids of cases, and of saved scenarios. */
export const FOLDER = 'explored';

/** The ids of rotated keys, in the order of use. They rise and fall, and sort differently as numbers and as text. */
const RAFT_IDS = [10, 9, 100, 3, 21, 2000, 5, 12, 70_000, 11, 1, 256, 13, 99, 2, 65_536, 14, 4_000_000_000];
const STORAGE_IDS = [31, 4, 200, 30, 6, 1000, 32, 65_543, 33];

const keysOf = (purpose: string, ids: readonly number[]): [string, number][] =>
  ids.map((id, at) => [`${purpose}-${at + 1}`, id]);

const GENUINE_KEYS = [...keysOf('raft', [8, ...RAFT_IDS]), ...keysOf('storage', [7, ...STORAGE_IDS])];

/** The id of each key, by its name. An impostor has the id of another key, and other bytes. */
export const KEYS: Readonly<Record<string, number>> = Object.fromEntries([
  ...GENUINE_KEYS, ...GENUINE_KEYS.map(([name, id]) => [`impostor-${name}`, id] as const),
  ['other-storage', 40], ['other-raft', 41],
]);

export function scenarioOf({ steps, level, entries = {} }: History): Scenario {
  return {
    $schema: 'urn:cutcheck:schema:scenario:1', id: `${FOLDER}/history`, title: 'A random history', since: '0.1.0',
    level, needs: [], sync: false, crashable: false, hole: [], verification: [], suspends: [],
    keys: { ...KEYS }, entries, steps: [...steps],
  };
}

/** What a state of the model of keys says (tla/Keys.tla): the same fields, under the same names. */

export const KEY_FORMS = ['bootstrap', 'rotation', 'cutover', 'empty', 'registration', 'write'] as const;
export interface KeysEntry { readonly f: (typeof KEY_FORMS)[number]; readonly k: number; readonly e: number; readonly c: number }
type PerKey = readonly [number, number];

export interface KeysNodeState {
  readonly applied: number;
  readonly stored: number; readonly base: number; readonly mark: number; readonly row: PerKey;
  readonly index: number; readonly active: number; readonly held: PerKey; readonly recorded: number; readonly storage: number;
  readonly epoch: number; readonly before: number; readonly counted: number; readonly registered: readonly number[]; readonly compared: boolean;
  readonly keyBefore: number; readonly step: number; readonly activated: boolean;
  readonly leads: boolean; readonly wraps: boolean; readonly status: 'runs' | 'halted' | 'refused';
}

/** The node, and the log that it has: all of it. */
export interface KeysLocal { readonly node: KeysNodeState; readonly log: readonly KeysEntry[] }

/** A state of the whole model. There is one node. */
export interface KeysGlobal {
  readonly node: Readonly<Record<string, KeysNodeState>>;
  readonly image: Readonly<Record<string, KeysNodeState>>;
  readonly log: readonly KeysEntry[];
  readonly deaths: number;
}

const ofNode = (node: KeysNodeState): string => {
  const { applied, stored, base, mark, row, index, active, held, recorded, storage, epoch, before, counted, registered, compared, leads, wraps, status } = node;
  const { keyBefore, step, activated } = node;
  return JSON.stringify({ keyBefore, step, activated, applied, stored, base, mark, row, index, active, held, recorded, storage, epoch, before, counted, registered: [...registered].sort(), compared, leads, wraps, status });
};
const ofLog = (log: readonly KeysEntry[]): string => log.map(({ f, k, e, c }) => `${f} ${k} ${e} ${c}`).join(', ');

/** One text for one state. */
export const keysKey = ({ node, log }: KeysLocal): string => `${ofNode(node)}\n${ofLog(log)}`;
export const keysGlobalKey = ({ node, image, log, deaths }: KeysGlobal): string =>
  [...Object.values(node).map(ofNode), ...Object.values(image).map((one) => `image ${ofNode(one)}`), ofLog(log), deaths].join('\n');

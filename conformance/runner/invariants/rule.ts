/** The form of a rule in `log-rules.ts`. */
import type { Profile } from '../../protocol/messages.js';
import type { ExpandedKey } from '../../suite/scenarios/expand.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';
import type { LogStates } from './log-state.js';
import type { NodeContext } from './node-context.js';
import type { Request } from './requests.js';

/** One Raft group in one play. */
export interface Group {
  readonly profile: Profile;
  /** The published reason for each of the store's own names. */
  readonly reasons: Readonly<Record<string, string>>;
  /** The kit keeps the commit index to itself, so the store learns of a commit only by the apply. */
  readonly hidesCommit: boolean;
  readonly keys: readonly ExpandedKey[];
  readonly states: LogStates;
  readonly nodes: ReadonlyMap<string, NodeContext>;
  /** The entries that each snapshot covers, by its name. */
  readonly snapshots: ReadonlyMap<string, readonly Standing[]>;
}

/** One operation on a sound node. */
export interface Observation {
  readonly moment: Moment;
  readonly step: Step;
  /** The node after the operation. */
  readonly node: NodeContext;
  readonly before: { readonly applied: bigint; readonly log: readonly Standing[]; readonly isLeader: boolean };
  /** The request that the operation begins or continues. */
  readonly request: Request | undefined;
  /** All requests that the node has had since its start. */
  readonly requests: readonly Request[];
}

export interface Breach { readonly expected: string; readonly got: string }

export type Rule = (observation: Observation) => Iterable<Breach>;

type Value = string | number | bigint | boolean;

/** A breach unless `got` is one of the permitted values. A value that the node does not report is not judged. */
export function oneOf(subject: string, permitted: readonly Value[], got: Value | undefined): Breach[] {
  const texts = [...new Set(permitted.map(String))];
  if (got === undefined || texts.includes(String(got))) return [];
  return [{ expected: `${subject} to be ${texts.join(' or ')}`, got: `${got}` }];
}

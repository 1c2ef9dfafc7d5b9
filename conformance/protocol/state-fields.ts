/**
 * How the runner treats each field of the answer to `state`. A field of `stateReply` without a row does not compile.
 */
import type { ClauseId } from '../../spec/clauses.js';
import type { Milestone } from '../../spec/milestones.js';
import type { StateMessage } from './operations.js';

export type StateField = keyof StateMessage;

interface StateFieldRow {
  /** The subject of "… is VALUE" in a failure. */
  readonly subject: string;
  /** The clause that a wrong value violates. Null: that of the operation after which it is wrong. */
  readonly clause: ClauseId | null;
  /** How `explore` compares it with the reference's value. `custom`: by its own code in `explore/normalize.ts`. */
  readonly explore: 'whole' | 'custom' | 'never';
  /**
   * How the audit compares it with the value of a fresh node that has applied the same log. `after-replay`: as a whole,
   * once a restarted node has replayed its log. `custom`: by its own code in `audit/differences.ts`.
   */
  readonly audit: 'whole' | 'after-replay' | 'custom' | 'never';
  /** If false, no check of it is made on a node that has crashed. */
  readonly survivesCrash: boolean;
  /** The part of the design that it belongs to, if a store may lack that part. */
  readonly part?: 'sidecar' | 'keys' | 'registry' | 'epochs' | 'lease_ms' | 'gate';
  /** The first milestone at which a store has it. Default: before Stage 6E. */
  readonly milestone?: Milestone;
}

/** A comparison names the first field that differs, in this order. */
export const STATE_FIELDS: Readonly<Record<StateField, StateFieldRow>> = {
  applied: {
    subject: 'the applied index', clause: null,
    explore: 'whole', audit: 'whole', survivesCrash: true,
  },
  chain: {
    subject: 'the hash of the applied payloads', clause: null,
    explore: 'never', audit: 'whole', survivesCrash: true,
  },
  chain_by_kit: {
    subject: 'whether the kit keeps the chain', clause: null,
    explore: 'never', audit: 'never', survivesCrash: true,
  },
  cutover: {
    subject: 'the cutover index', clause: 'repair/cutover-write-once',
    explore: 'whole', audit: 'custom', survivesCrash: true, milestone: '6E-1',
  },
  gate: {
    subject: 'the gate', clause: 'repair/gate',
    explore: 'whole', audit: 'never', survivesCrash: false, part: 'gate', milestone: '6E-2',
  },
  in_flight: {
    subject: 'the number of proposals in flight', clause: null,
    explore: 'never', audit: 'never', survivesCrash: false, part: 'gate', milestone: '6E-2',
  },
  role: {
    subject: 'the role', clause: 'base/leader-role',
    explore: 'whole', audit: 'never', survivesCrash: false,
  },
  lease_ms: {
    subject: 'the lease ceiling', clause: 'base/lease-entry',
    explore: 'whole', audit: 'after-replay', survivesCrash: true, part: 'lease_ms',
  },
  wrap: {
    subject: 'the wrap switch', clause: 'repair/applied-means-sealing',
    explore: 'custom', audit: 'never', survivesCrash: true, milestone: '6E-2',
  },
  halted: {
    subject: 'the halt', clause: 'repair/no-halt',
    explore: 'custom', audit: 'never', survivesCrash: true,
  },
  sidecar: {
    subject: 'the sidecar', clause: 'base/applied-index',
    explore: 'custom', audit: 'custom', survivesCrash: true, part: 'sidecar',
  },
  log: {
    subject: 'the log', clause: null,
    explore: 'custom', audit: 'never', survivesCrash: true,
  },
  keys: {
    subject: 'the list of keys', clause: 'repair/key-present',
    explore: 'custom', audit: 'custom', survivesCrash: true, part: 'keys',
  },
  epochs: {
    subject: 'the pair of nonce epochs', clause: null,
    explore: 'never', audit: 'never', survivesCrash: true, part: 'epochs',
  },
  registry: {
    subject: 'the writer registry', clause: 'base/registration-cases',
    explore: 'custom', audit: 'custom', survivesCrash: true, part: 'registry',
  },
  tickets: {
    subject: 'the list of proposals', clause: '6E-2/proposal-resolved-once',
    explore: 'custom', audit: 'never', survivesCrash: false,
  },
};

const FIELDS = Object.keys(STATE_FIELDS) as StateField[];

/** The fields that have this value in a column. */
export const stateFieldsWith = <Column extends keyof StateFieldRow>(
  column: Column, value: StateFieldRow[Column],
): StateField[] => FIELDS.filter((field) => STATE_FIELDS[field][column] === value);

/** One column by field, without the fields that have no value in it. */
export function stateColumn<Column extends keyof StateFieldRow>(
  column: Column,
): Record<string, NonNullable<StateFieldRow[Column]>> {
  return Object.fromEntries(FIELDS.flatMap((field) => {
    const value = STATE_FIELDS[field][column];
    return value === undefined || value === null ? [] : [[field, value]];
  }));
}

/** A violated invariant. */
import type { StateMessage } from '../../protocol/operations.js';
import type { Invariant } from '../../suite/scenarios/schema.js';
import type { Unexpected } from './unexpected.js';

/** Where an invariant is broken, and how. */
export interface Broken extends Unexpected {
  readonly step: number;
  readonly node: string;
  readonly op: string;
  readonly expected: string;
  readonly got: string;
  /**
   * `chain`: a wrong chain, which `chainDifference` can explain. `ended-term`: a caller whose term has ended.
   * `halt`: a halt at an entry that was applied before. `second-call`: a leader that has reported the cutover,
   * and is not writable while another cutover call is still in progress. `plaintext`: above the cutover.
   * `acknowledgement`: of a write that another entry has replaced. `false-success`: a reported cutover that has not
   * taken effect.
   */
  readonly about?: 'chain' | 'ended-term' | 'halt' | 'second-call' | 'plaintext' | 'acknowledgement' | 'false-success';
  /** For a wrong chain: it proves that the state machine lacks a payload, and not merely that the state differs. */
  readonly showsLoss?: boolean;
  /** For a differing registry: the earlier state at the same index. */
  readonly comparedWith?: StateMessage;
  /** The version that first looked there, if earlier ones would have found the invariant unbroken. */
  readonly since?: string | undefined;
}

export const isFalseSuccess = ({ about }: Broken): boolean => about === 'false-success';

/** A violation that shows in no answer to `open` or `apply`: on a node of the audit, or behind a refusal. */
export interface Violation { readonly invariant: Invariant; readonly expected: string; readonly got: string }

/** The invariants that only a search of the disks can judge. */
export const SEARCHED_INVARIANTS: readonly Invariant[] = ['I15', 'I23'];

/** The result of such a search. A play in which no file was searched has none. */
export interface Searched { readonly broken: Broken | null }

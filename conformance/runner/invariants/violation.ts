/** A violated invariant. */

/** Where an invariant is broken, and how. */
export interface Broken {
  readonly step: number;
  readonly node: string;
  readonly op: string;
  readonly expected: string;
  readonly got: string;
  /** `chain`: a wrong chain, which `chainDifference` can explain. */
  readonly about?: 'chain';
}

/** The result of the search. If no text of a scenario has to be encrypted, its disks are not searched, and there is no result. */
export interface Searched { readonly broken: Broken | null }

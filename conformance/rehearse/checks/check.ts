/** The result of one check of a rehearsal. */

export type CheckVerdict = 'passed' | 'failed' | 'undecided' | 'not-tested';

export interface Check { readonly check: string; readonly verdict: CheckVerdict; readonly what: string }

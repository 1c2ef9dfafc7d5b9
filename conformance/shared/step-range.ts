/** The steps of a scenario that one sentence tells. They are numbered from 1, by their place in the scenario. */
export interface StepRange { readonly from: number; readonly to: number }

/** `16`, or `1-9`. */
export const rangeLabel = ({ from, to }: StepRange): string => from === to ? `${from}` : `${from}-${to}`;

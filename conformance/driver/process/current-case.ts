/** The case for which requests are sent. If one of them breaks down, this case fails. */
export interface Asked {
  readonly case: { readonly id: string };
  /** Number of the step of a scenario that is being done. */
  step?: number | undefined;
}

/**
 * Optional rules: the decisions that a user's design may lack, because it was written before they existed.
 *
 * An export of the package passes the design through `withDefaults`. The code behind it calls every rule directly.
 */
const never = (): boolean => false;
const noCheck = (): void => {};

/** The optional rules of a design, each switched off. */
export const OPTIONAL_RULES_OFF = {
  confirmsSidecar: never,
  keepsKeyChecks: never,
  trustsKeyIndex: never,
  ignoresForeignKeys: never,
  refusesRepeatedBootstrap: never,
  needsRegistryKeys: never,
  strayEnvelope: (): null => null,
  checkPayload: noCheck,
  checkJoiningId: noCheck,
  checkRotatedKey: noCheck,
  checkRequestedEpoch: noCheck,
};

/** A whole design has `checksAgain`, but the part of it that one admin call takes may not. */
const DEFAULTS = { ...OPTIONAL_RULES_OFF, checksAgain: never };
type OptionalRule = keyof typeof DEFAULTS;
const NAMES = Object.keys(DEFAULTS) as OptionalRule[];

/** A design, or a part of one, that lacks no rule. */
export type Complete<Rules> = Rules & Required<Pick<Rules, keyof Rules & OptionalRule>>;

const completed = new WeakMap<object, object>();

/**
 * The design with each missing rule switched off. It follows later changes of the design.
 */
export function withDefaults<Rules extends object>(design: Rules): Complete<Rules> {
  const given: Partial<Record<OptionalRule, unknown>> = design;
  if (NAMES.every((name) => given[name] !== undefined)) return design as Complete<Rules>;
  if (!completed.has(design)) {
    const getters = NAMES.map((name) => [name, { get: () => given[name] ?? DEFAULTS[name] }] as const);
    completed.set(design, Object.create(design, Object.fromEntries(getters)) as object);
  }
  return completed.get(design) as Complete<Rules>;
}

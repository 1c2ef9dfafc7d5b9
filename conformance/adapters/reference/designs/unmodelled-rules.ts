/** The rules that neither the design document nor the models have (tla/assumptions.md), switched off. */
import type { Rules } from '../../../../src/node/rules.js';
import { never, noFault } from './departures.js';

const noCheck = (): void => {};

/**
 * Spread this over a design to take these clauses out of it.
 *
 * @clause repair/log-decides repair/foreign-keys repair/damaged-header-halts repair/stray-envelope-halts
 *   repair/registry-names-keys repair/members-keep-starting
 */
export const withoutUnmodelledRules = {
  confirmsSidecar: never,
  ignoresForeignKeys: never,
  refusesRepeatedBootstrap: never,
  needsRegistryKeys: never,
  strayEnvelope: noFault,
  checkPayload: noCheck,
  checkJoiningId: noCheck,
  checkRotatedKey: noCheck,
  checkRequestedEpoch: noCheck,
} satisfies Partial<Rules>;

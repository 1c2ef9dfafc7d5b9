/** The rules that neither the design document nor the models have (tla/assumptions.md), switched off. */
import type { Rules } from '../../../../src/node/rules.js';
import { OPTIONAL_RULES_OFF } from '../../../../src/base/optional-rules.js';

/**
 * Spread this over a design to take these clauses out of it.
 *
 * @clause repair/log-decides repair/foreign-keys repair/damaged-header-halts repair/stray-envelope-halts
 *   repair/registry-names-keys repair/members-keep-starting
 */
export const withoutUnmodelledRules = OPTIONAL_RULES_OFF satisfies Partial<Rules>;

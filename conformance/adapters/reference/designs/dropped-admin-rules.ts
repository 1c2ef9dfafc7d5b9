/**
 * The dropped rules of the calls of an operator: for every row of spec/rules-admin.ts, what the reference does when the design leaves that rule out.
 * Nothing here implements a clause.
 */
import { adminRules } from '../../../../spec/rules-admin.js';
import { asProposed, type Dropped } from './dropped-as-proposed.js';

export const droppedAdminRules: Readonly<Record<keyof typeof adminRules, Dropped>> = asProposed(adminRules);

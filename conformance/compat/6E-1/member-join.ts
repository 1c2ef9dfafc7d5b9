/** `cutcheck/6E-1/member-join` as released. */
import * as now from '../../../src/6E-1/member-join.js';
import { completing } from '../optional-rules.js';

export * from '../../../src/6E-1/member-join.js';
export const addMember = completing<now.JoinRules>()(now.addMember);

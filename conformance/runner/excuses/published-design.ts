/** The violations that the published design permits in every scenario. Pure. */
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Played } from '../cluster/played.js';
import { firstOfEach, violationsIn, type BrokenInvariants, type Violations } from '../invariants/index.js';

/** Under `proposal`, a proposal may outlive its term, and its caller may still wait then (finding H8). */
export const violationsUnderProfile = (followed: readonly Followed[], played: Played): Violations =>
  violationsIn(followed, played).filter(([, { about }]) => about !== 'ended-term' || played.profile === 'repaired');

/** The first violation of each invariant. That includes one that the scenario suspends: the caller decides. */
export const brokenInvariants = (followed: readonly Followed[], played: Played): BrokenInvariants =>
  firstOfEach(violationsUnderProfile(followed, played));

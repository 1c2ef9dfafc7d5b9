/** The members of `repairedRules` that were released as exports, with their released types. */
import { repairedRules, type Rules } from '../../src/node/rules.js';

/** These take fewer arguments, or return a narrower type, than a rule of any design. */
interface Narrowed {
  readonly codeOfUnknown: () => ReturnType<Rules['codeOfUnknown']>;
  readonly countedFrom: () => 'acceptance';
  readonly countedUntil: () => 'append';
  readonly cutoverForm: () => 'plain';
  readonly durableOrder: () => 'sidecar-first';
  readonly movesApplied: () => boolean;
  readonly onOrdinaryError: () => 'advance';
  readonly proposerFrom: () => 'server';
  readonly switchAfterApply: () => boolean;
}

export const {
  codeOfUnknown, countedFrom, countedUntil, countsAsRegistered, cutoverForm, cutoverKey, cutoverOfGroup, durableOrder,
  holdReleased, mayRelease, mayWrapInTerm, movesApplied, onOrdinaryError, opensBeforeClassifying, outlivesTerm,
  pendingStops, proposerFrom, refusesEarlyIndex, switchAfterApply, switchAtStep5,
} = repairedRules as Omit<Rules, keyof Narrowed> & Narrowed;

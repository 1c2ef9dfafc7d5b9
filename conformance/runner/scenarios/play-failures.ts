/** Takes the failures of a play apart, and joins those of several plays of one scenario. Pure. */
import type { FailureKind } from '../../driver/events.js';
import type { Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';
import { isEarlyAnswer } from '../excuses/published-design.js';
import type { BrokenInvariants } from '../invariants/index.js';

/** A play with the invariants that it has broken. */
export interface JudgedPlay extends Played { readonly broken: BrokenInvariants }

/** What a play contributes to the verdicts. */
export type Results = Pick<JudgedPlay, 'verdicts' | 'notRun' | 'broken' | 'stopped' | 'failedReset'>;

/** A failed check, a broken invariant, or a stop. */
export interface PlayFailure {
  /** The same in two plays if the same thing went wrong at the same step. */
  readonly key: string;
  readonly of: 'check' | 'invariant' | 'stop';
  /** Of the check or the invariant; for a stop, `step` or `reset`. */
  readonly name: string;
  /** Infinity: after the last step. */
  readonly step: number;
  readonly kind: FailureKind;
  readonly got: string;
}

/** For each check, the first failure among these plays, or else a pass. For each invariant, its earliest violation. */
export function joinResults(...plays: readonly Results[]): Results {
  const verdicts = new Map(plays.flatMap((play) => [...play.verdicts]));
  for (const play of plays.toReversed()) {
    for (const [name, failure] of play.verdicts) if (failure !== null) verdicts.set(name, failure);
  }
  const violations = plays.flatMap((play) => [...play.broken]).sort(([, left], [, right]) => byPrecedence(left, right));
  return {
    verdicts,
    notRun: new Map(plays.flatMap((play) => [...play.notRun ?? []]).filter(([name]) => !verdicts.has(name))),
    broken: new Map(violations.filter(([name], at) => violations.findIndex(([first]) => first === name) === at)),
    stopped: plays.find(({ stopped }) => stopped !== null)?.stopped ?? null,
    failedReset: plays.find(({ failedReset }) => failedReset !== undefined)?.failedReset,
  };
}

/** As within one play, a violation that only a later version finds, or that `proposal` allows, comes last. */
const byPrecedence = (left: Broken, right: Broken): number =>
  Number(isEarlyAnswer(left)) - Number(isEarlyAnswer(right))
  || Number(left.since !== undefined) - Number(right.since !== undefined) || left.step - right.step;

/** All that went wrong in a play. */
export const failuresIn = ({ verdicts, broken, stopped, failedReset }: Results): PlayFailure[] => [
  ...[...verdicts].flatMap(([name, failure]) =>
    failure ? playFailure('check', name, failure.step?.number, failure) : []),
  ...[...broken].map(([name, { step, got }]) => playFailure('invariant', name, step, { kind: 'answer', got })),
  ...stopped ? [playFailure('stop', 'step', stopped.step, stopped)] : [],
  ...failedReset ? [playFailure('stop', 'reset', undefined, failedReset)] : [],
];

/** The failures of a play that `isKept` accepts, and none of its passes. */
export function failuresWhere(play: Results, isKept: (failure: PlayFailure) => boolean): Results {
  const kept = new Set(failuresIn(play).filter(isKept).map(({ of, name }) => `${of} ${name}`));
  return {
    verdicts: new Map([...play.verdicts].filter(([name]) => kept.has(`check ${name}`))),
    broken: new Map([...play.broken].filter(([name]) => kept.has(`invariant ${name}`))),
    stopped: kept.has('stop step') ? play.stopped : null,
    failedReset: kept.has('stop reset') ? play.failedReset : undefined,
  };
}

/** The results of these checks alone. */
export const checkResults = (play: Results, names: ReadonlySet<string>): Results => ({
  verdicts: new Map([...play.verdicts].filter(([name]) => names.has(name))),
  notRun: new Map([...play.notRun ?? []].filter(([name]) => names.has(name))),
  broken: new Map(),
  stopped: null,
});

type Cause = Pick<PlayFailure, 'kind' | 'got'>;

const playFailure = (of: PlayFailure['of'], name: string, step: number | undefined, cause: Cause): PlayFailure =>
  ({ key: `${of} ${name} ${step} ${cause.kind}`, of, name, step: step ?? Infinity, kind: cause.kind, got: cause.got });

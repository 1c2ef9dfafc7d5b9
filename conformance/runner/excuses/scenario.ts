/**
 * The rule of the verdict: whatever goes wrong in a played scenario fails the run, or is shown with its excuse. Pure.
 *
 * Three things can go wrong in a play: a check fails, an invariant breaks, or a step stops the scenario. Each leaves
 * this file as a failed verdict or as an `Excused`. The report then excuses a failed verdict only if the profile does
 * not require its check, or if it is a known failure (report/excused.ts).
 */
import { printable } from '../../../spec/common/text.js';
import type { Milestone } from '../../../spec/milestones.js';
import type { Profile } from '../../protocol/messages.js';
import type { InvariantCheck } from '../../suite/scenarios/library.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import { lastStepFor } from '../../suite/scenarios/twins.js';
import { wholeScenario, type ScenarioBatch } from '../plan/plan.js';
import { isDeath } from '../../driver/process/deaths.js';
import { ERRORS_SINCE } from '../../driver/check-versions.js';
import {
  DEATHS_CHECK, STEPS_CHECK, type Excuse, type Excused, type Failure, type PlannedCheck,
} from '../../driver/events.js';
import { isGuarded, type KnownList } from '../report/guarded.js';
import type { Stop } from '../cluster/nodes.js';
import { opOf, type Played } from '../cluster/played.js';
import type { Selection } from '../plan/selection.js';
import { firstOfEach, violationsIn, type Violations } from '../invariants/index.js';
import { haltsAtDamagedSidecar } from './damaged-sidecar.js';
import { followsFailedWrite } from './failed-write.js';
import { brokenIn } from './published-design.js';
import { unexpectedOf } from '../cluster/unexpected.js';

export interface Scope {
  readonly profile: Profile;
  readonly planned: readonly PlannedCheck[];
  /** All of them, including those that the run leaves out. */
  readonly invariants: readonly InvariantCheck[];
  /** Absent: everything is selected. */
  readonly selection?: Selection;
  readonly milestone?: Milestone | undefined;
  readonly list?: KnownList;
}

/** A verdict on one check by one run of a scenario; null: passed. */
export interface ScenarioVerdict { readonly check: string; readonly failure: Failure | null }

/** The verdicts of a play, and all else that went wrong in it. */
export interface Account { readonly verdicts: readonly ScenarioVerdict[]; readonly excused: Excused[] }

interface Prepared {
  readonly batch: ScenarioBatch;
  readonly scenario: Scenario;
  readonly followed: readonly Followed[];
}

interface Play extends Prepared { readonly played: Played }

/** A stop of the scenario, or a failure of the reset after it, which has no step. */
type AnyStop = Stop & { readonly step?: number; readonly node?: string };

export class VerdictRule {
  readonly #scope: Scope;
  readonly #planned: ReadonlyMap<string, PlannedCheck>;

  constructor(scope: Scope) {
    this.#scope = scope;
    this.#planned = new Map(scope.planned.map((check) => [check.id, check]));
  }

  /** @param selected the verdicts on the checks and invariants that the run judges in this play */
  account(ready: Prepared, played: Played, selected: readonly ScenarioVerdict[]): Account {
    const play = { ...ready, played };
    const verdicts = selected.filter((verdict) => !this.#isLateRefusal(verdict, play));
    const excused = [...this.#checksLeftOut(play), ...this.#invariantsLeftOut(play, verdicts)];
    excused.push(...this.#afterDamage(play));
    for (const stop of [played.stopped ?? [], played.failedReset ?? []].flat()) {
      // The tally counts the deaths, since a process can also die between two scenarios.
      if (isDeath(stop.kind) || this.#isReported(stop, verdicts)) continue;
      const excuse = this.#excuseOfStop(stop, play);
      if (excuse === null) verdicts.push(verdictOnStop(stop, play));
      else excused.push({ case: play.scenario.id, what: 'step', excuse, kind: stop.kind, got: printable(stop.got) });
    }
    return { verdicts, excused };
  }

  /** The checks of the adapter are in no plan, and always required. */
  isRequired(id: string): boolean {
    return this.#planned.get(id)?.required ?? true;
  }

  /** Null: a failure of this check fails the run, unless it is a known one. */
  #excuseOf(id: string): Excuse | null {
    const check = this.#planned.get(id);
    if (this.#isSkipped(id)) return 'skip';
    if (check === undefined) return 'milestone';
    if (!check.required) return 'profile';
    return check.run === 'sent' ? null : 'run';
  }

  #isSkipped(id: string): boolean {
    return this.#scope.selection?.skipped.has(id) === true;
  }

  /** Null: the options select the scenario to its last step. */
  #excuseOfEnding({ scenario }: Play): Excuse | null {
    const { selection, milestone = '6E-3' } = this.#scope;
    if (selection?.selected.has(wholeScenario(scenario.id)) === false) return 'run';
    return milestone === '6E-3' ? null : 'milestone';
  }

  /** An invariant that `--run` does not name, broken by a refusal or halt after the last selected check. */
  #isLateRefusal({ check, failure }: ScenarioVerdict, play: Play): boolean {
    const step = failure?.step;
    if (step === undefined || this.#planned.get(check)?.implied !== true) return false;
    if (this.#excuseOfEnding(play) === null) return false;
    if (play.batch.checks.some(({ spec }) => lastStepFor(play.scenario, spec) >= step.number)) return false;
    return play.played.moments.some((moment) =>
      moment.step === step.number && moment.node === step.node && moment.op === step.op && !('ok' in moment.outcome));
  }

  #checksLeftOut(play: Play): Excused[] {
    return failedChecks(play).flatMap(({ check, failure: { kind, got, step } }): Excused[] => {
      const planned = this.#planned.get(check);
      // A check for the other profile or for another entry layout is expected to fail.
      if (planned !== undefined && (planned.row === undefined || planned.run !== 'deselected')) return [];
      const excuse = this.#excuseOf(check) ?? 'run';
      return [{ case: play.scenario.id, what: 'check', check, excuse, kind, got, ...(step && { step }) }];
    });
  }

  #invariantsLeftOut(play: Play, verdicts: readonly ScenarioVerdict[]): Excused[] {
    const broken = brokenIn(play, play.played);
    return this.#scope.invariants.flatMap(({ id, invariant, until, crashes, scenarios }): Excused[] => {
      const got = broken.get(invariant)?.got;
      // Each invariant has one check of its own. Any other repeats it for some scenarios.
      if (got === undefined || until !== undefined || crashes || !scenarios.includes(play.scenario.id)) return [];
      if (verdicts.some(({ check }) => check === id)) return [];
      const excuse = this.#excuseOf(id) ?? this.#excuseOfEnding(play) ?? 'milestone';
      return [{ case: play.scenario.id, what: 'invariant', check: id, excuse, kind: 'answer', got: printable(got) }];
    });
  }

  /** `brokenIn` leaves these out. */
  #afterDamage({ scenario, followed, played }: Play): Excused[] {
    const has = (op: string): boolean => played.moments.some((one) => one.op === op);
    const hasHalt = played.moments.some(({ outcome }) => 'halted' in outcome);
    if (!has('disk.fail') && !(has('edit sidecar') && hasHalt)) return [];
    const all = violationsIn(followed, played);
    const ofWrites = all.filter(([name, one]) => followsFailedWrite(name, one, played));
    const ofSidecar = all.filter(([, one]) => haltsAtDamagedSidecar(one, followed, played));
    // Released schemas allow no further value of `excuse` or `damage`.
    return [
      ...this.#asDamage(ofWrites, scenario, { damage: 'failed-write' }),
      ...this.#asDamage(ofSidecar, scenario, { name: 'damaged-sidecar' }),
    ];
  }

  #asDamage(violations: Violations, scenario: Scenario, named: Pick<Excused, 'damage' | 'name'>): Excused[] {
    return [...firstOfEach(violations)].flatMap(([name, { got, step: number, node, op }]): Excused[] => {
      const check = this.#scope.invariants.find(({ invariant }) => invariant === name)?.id;
      const place = { case: scenario.id, step: { number, node, op } };
      if (check === undefined) return [];
      return [{ ...place, what: 'invariant', check, excuse: 'damage', ...named, kind: 'answer', got: printable(got) }];
    });
  }

  /** Does a check that counts fail for it? A refusal or halt after a failure is a consequence of that failure. */
  #isReported(stop: Stop, verdicts: readonly ScenarioVerdict[]): boolean {
    return verdicts.some(({ check, failure }) => {
      if (failure === null) return false;
      if (this.#excuseOf(check) === null) return isRefusal(stop) || failure.kind === stop.kind;
      // A list of known failures can make an unrequired check count.
      const planned = this.#planned.get(check);
      const isCounted = planned !== undefined && isGuarded(planned, this.#scope.list);
      return isCounted && isError(stop) && failure.kind === stop.kind;
    });
  }

  /** Null: it fails the run. */
  #excuseOfStop(stop: Stop, play: Play): Excuse | null {
    const { id, steps } = play.scenario;
    const checksByStep = steps.map((step) => checksOf(step).map(({ check }) => `${id}/${check}`));
    const unreached = failedChecks(play).filter(({ failure }) => failure.kind === stop.kind).map(({ check }) => check);
    const affected = unreached.length > 0 ? unreached : checksByStep.flat();

    // 1. Only --skip excuses an error.
    if (this.#isSkipped(wholeScenario(id))) return 'skip';
    if (affected.length > 0 && affected.every((check) => this.#isSkipped(check))) return 'skip';
    if (isError(stop)) return null;

    // 2. Any other stop has the excuse of the checks that it kept from running.
    if (unreached.length > 0 || !isRefusal(stop)) return this.#excuseOfAll(affected);

    // 3. A refusal or halt after the last check follows from a failed check, or else belongs to the last checks.
    const failed = failedChecks(play).map(({ check }) => check);
    const owners = [...checksByStep, failed].findLast(({ length }) => length > 0) ?? [];
    if (owners.length === 0 && this.#scope.profile === 'proposal') return 'profile';
    return this.#excuseOfAll(owners) ?? this.#excuseOfEnding(play);
  }

  #excuseOfAll(checks: readonly string[]): Excuse | null {
    const excuses = checks.map((check) => this.#excuseOf(check));
    return excuses.includes(null) ? null : excuses[0] ?? null;
  }
}

/** The store refused or halted, and the step does not allow that. */
const isRefusal = ({ kind }: Stop): boolean => kind === 'setup';

/** The adapter threw, hung or broke the protocol. The other kinds are refusals, and limits of the suite. */
const isError = ({ kind }: Stop): boolean => !['setup', 'not-sent', 'not-run', 'suite-fault'].includes(kind);

/** Selected or not. */
const failedChecks = ({ scenario, played }: Play): { check: string; failure: Failure }[] =>
  [...played.verdicts].flatMap(([name, failure]) =>
    failure === null ? [] : { check: `${scenario.id}/${name}`, failure });

function verdictOnStop(stop: AnyStop, { followed }: Play): ScenarioVerdict {
  const { kind, got, panic, step: number, node } = stop;
  const at = followed.find((one) => one.number === number && one.step.on === node);
  const step = at && { step: { number: at.number, node: at.step.on, op: opOf(at.step) } };
  const since = isError(stop) && panic !== true && { since: ERRORS_SINCE };
  const failure = { kind, expected: 'the scenario to reach its end', got: printable(got), ...step, ...since };
  return { check: panic === true ? DEATHS_CHECK : STEPS_CHECK, failure: { ...failure, ...unexpectedOf(stop) } };
}

/** Runs the rehearsal of one fault, and analyses it if it fails. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory } from '../shared/make-directory.js';
import { shellWords } from '../../spec/common/text.js';
import { NotDriven } from './cluster/crashes.js';
import type { ClusterFile } from './config/schema.js';
import { adviceOn } from './faults/downtime.js';
import { FAULTS, pageOf, stepsFor, type FaultName } from './faults/faults.js';
import { missedItsFault } from './checks/judge.js';
import type { Check } from './checks/check.js';
import { cutoverTime, CutoverTimes } from './faults/measure.js';
import { inOwnDirectory } from './cluster/own-directory.js';
import { reduce, withoutCutover } from './faults/reduce.js';
import { verdictOfChecks } from './report/report.js';
import type { Rehearsal, RehearsalVerdict } from './report/schema.js';
import { rehearse, type Round as Played, type RoundOptions } from './round.js';
import type { Step } from './faults/steps.js';
import type { Timeline } from './report/timeline.js';

type Round = Rehearsal['rounds'][number];

export interface Rehearsed {
  readonly round: Round;
  readonly timeline: Timeline;
  /** A node did not come back from a restart. */
  readonly halted: boolean;
}

interface Context {
  readonly path: string;
  readonly file: ClusterFile;
  readonly seed: number;
  readonly out: string;
  /** The duration of a cutover without a fault; with null it is measured. */
  readonly takes: number | null;
  /** Repeat and shrink a failed rehearsal, and compare it with runs that have no cutover. */
  readonly repeat: boolean;
  /** Keep the data of the first failed run in `out`. */
  readonly keep: boolean;
  readonly say: (what: string) => void;
  readonly onSignal: (signal: string) => void;
}

export class Rehearsals {
  readonly #context: Context;
  readonly #times: CutoverTimes;
  #kept: boolean;

  constructor(context: Context) {
    const { file, seed, takes, say: tell, onSignal } = this.#context = context;
    this.#kept = !context.keep;
    this.#times = new CutoverTimes(takes, (links) => inOwnDirectory((home, processes) => cutoverTime(file, links, { home, processes, seed, tell, printed: this.#directory(`measured-on-${links}-links`) }), { onSignal, keepAt: () => null }));
  }

  /**
   * @param nth the number in the name of its output directory
   * @returns the result, or why the fault cannot be tested
   * @throws NotDriven
   */
  async run(fault: FaultName, seed: number, nth: number, say: (what: string) => void): Promise<Rehearsed | string> {
    const { file, path, repeat } = this.#context;
    const took = await this.#times.of(fault);
    if (took === null) return 'even without this fault, no cutover was confirmed at this link latency';
    const steps = stepsFor(file, fault, seed, took);
    say(`${fault}, seed ${seed}`);
    const begun = performance.now();
    const { checks, events, timeline, refusals, quotes, lastLines, configurations, halt, slowness, took: itTook } = await this.#play(steps, seed, { printed: this.#directory(`${nth}-${fault}`), tell: say });
    if (fault === 'none' && itTook !== null) this.#times.learn('whole', itTook);
    const { finding } = FAULTS[fault];
    const round: Round = {
      fault, seed, steps: [...steps], verdict: verdictOfRound(checks), checks: [...checks], events: [...events], longest_gap_ms: timeline.gap === null ? null : Math.round(timeline.gap.ms),
      again: shellWords(['cutcheck', 'rehearse', path, '--faults', fault, '--seed', String(seed), ...took === undefined ? [] : ['--cutover-takes', String(took)]]),
      duration_ms: Math.round(performance.now() - begun), ...lastLines.length > 0 && { last_lines: [...lastLines] },
      ...configurations !== null && { configurations },
      refusals: [...refusals], ...quotes.length > 0 && { quotes: [...quotes] }, ...slowness && { slowness }, ...took !== undefined && { cutover_takes_ms: took }, ...finding !== null && { finding: pageOf(finding) },
    };
    const halted = halt !== null;
    if (round.verdict !== 'nonconformant' || !repeat) return { round, timeline, halted };
    if (halt !== null && fault === 'none') {
      say('retrying the change with downtime: all nodes are stopped, and then started');
      const again = file.downtime === true ? null : await this.#play(steps, seed, { tell: say }, { ...file, downtime: true }).catch(notDriven);
      const advice = adviceOn(halt, again);
      return { round: { ...round, ...advice !== null && { advice } }, timeline, halted };
    }
    return { round: { ...round, ...await this.#analyse(steps, seed, failedOf(checks), itTook ?? took ?? 0, say) }, timeline, halted };
  }

  /** Finds out whether a failure repeats, its fewest steps, and whether it also occurs without the cutover. */
  async #analyse(steps: readonly Step[], seed: number, failed: readonly string[], took: number, say: (what: string) => void): Promise<Pick<Round, 'repeats' | 'fewest' | 'without_cutover'>> {
    const failsIn = async (fewer: readonly Step[], instead: number | null): Promise<readonly string[]> => failedOf((await this.#play(fewer, seed, { instead, tell: say }).catch(notDriven))?.checks ?? []);
    say(steps.length > 1 ? 'repeating the failed rehearsal, and shrinking its faults' : 'repeating the failed rehearsal');
    const reduced = await reduce(steps, failed, (fewer) => failsIn(fewer, null));
    // Runs that pass without the cutover prove nothing if the failure does not repeat with it either.
    if (!reduced.repeats) return { repeats: false };
    const compared = await withoutCutover(failed, () => {
      say('repeating the rehearsal without the cutover');
      return failsIn(steps, took);
    });
    return { repeats: true, fewest: [...reduced.steps], ...compared !== null && { without_cutover: compared } };
  }

  #play(steps: readonly Step[], seed: number, more: Partial<Pick<RoundOptions, 'printed' | 'instead' | 'tell'>>, file = this.#context.file): Promise<Played> {
    const { onSignal, out, say: tell } = this.#context;
    return inOwnDirectory((home, processes) => rehearse(file, steps, { home, processes, seed, tell, printed: null, instead: null, ...more }), {
      onSignal, keepAt: ({ checks }) => {
        if (this.#kept || failedOf(checks).length === 0) return null;
        this.#kept = true;
        return join(out, `data-of-seed-${seed}`);
      },
    });
  }

  /** Creates an empty directory for the nodes' output in one run. */
  #directory(name: string): string {
    const path = join(this.#context.out, 'nodes', name);
    rmSync(path, { recursive: true, force: true });
    makeDirectory(path);
    return path;
  }
}

/** A run whose fault had no effect cannot pass, but it can still fail. */
const verdictOfRound = (checks: readonly Check[]): RehearsalVerdict => {
  const verdict = verdictOfChecks(checks);
  return verdict === 'conformant' && missedItsFault(checks) ? 'nothing-ran' : verdict;
};

/** Treats a repeat whose cluster does not start as inconclusive. */
const notDriven = (error: unknown): null => {
  if (error instanceof NotDriven) return null;
  throw error;
};

const failedOf = (checks: readonly Check[]): readonly string[] => checks.flatMap(({ check, verdict }) => verdict === 'failed' ? [check] : []);

/**
 * Runs configurations with TLC, and compares the results with what is expected and with the record.
 *
 * An expected failure counts only for the property that it names. A parse error, another property, a run that was ended: all of that is a failure of ours.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Progress, TlcResult } from './tlc/result.js';
import { runOwnModel, type TlcRun } from './tlc/run.js';
import { configurationText, moduleOf, type Configuration } from './configuration.js';
import type { Planned } from './configurations.js';
import { MODULES, type ModelName } from './models.js';
import { propertyNamed } from './properties.js';
import { comparable, inputHash, type RecordRow } from './record.js';

export interface RunOptions {
  readonly workers?: number;
  readonly heap?: string;
  readonly flags?: readonly string[];
  readonly coverage?: boolean;
  readonly deadlineMs?: number;
  readonly endless?: boolean;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/** One run of TLC on one configuration, in its ordinary mode or in another. */
export async function runConfiguration(configuration: Configuration, options: RunOptions = {}, run: (run: TlcRun) => Promise<TlcResult> = runOwnModel): Promise<TlcResult> {
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-model-'));
  try {
    const config = join(own, 'model.cfg');
    await writeFile(config, configurationText(configuration));
    return await run({ module: moduleOf(configuration), config, include: [MODULES], small: options.workers === undefined, ...options });
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}

/** The result of a run, in the form of the record. */
export function rowOf(configuration: Configuration & Pick<Planned, 'workers'>, result: TlcResult): RecordRow | string {
  const { name, asks } = configuration;
  const { verdict, violated, trace, distinct, depth } = result;
  const how = { seconds: Math.round(result.milliseconds / 100) / 10, of: inputHash(configuration) };
  if (verdict === 'holds' && distinct !== null && depth !== null) return { name, comes_to: 'holds', distinct, ...(configuration.workers === undefined && { depth }), ...how };
  if (verdict !== 'violated' || violated === null || trace === null) return result.problem ?? `TLC ended with "${verdict}"`;
  const breaks = 'liveness' in asks ? asks.liveness : 'refines' in asks ? 'refines' : propertyNamed(violated.name) ?? violated.name ?? '';
  // The length of a counterexample to liveness depends on the run.
  return 'liveness' in asks ? { name, comes_to: 'breaks', breaks, ...how } : { name, comes_to: 'breaks', breaks, steps: trace.states.length - 1, ...distinct !== null && { distinct }, ...how };
}

/** What is wrong with a row; null: nothing. */
export function judgeRow({ expects, asks }: Planned, row: RecordRow, recorded: RecordRow | undefined): string | null {
  const told = wordsOf(row);
  if (expects === 'holds' && row.comes_to !== 'holds') return `expected no violation: it ${told}`;
  if (expects === 'reached' && row.comes_to !== 'breaks') return `the situation "${'reaches' in asks ? asks.reaches : ''}" must be reachable, and is not`;
  if (typeof expects === 'object' && (row.comes_to !== 'breaks' || row.breaks !== expects.breaks)) return `expected to break ${expects.breaks}: it ${told}`;
  if (recorded === undefined) return `${told}; the record has no result`;
  return comparable(recorded) === comparable(row) ? null : `${told}; in the record it ${wordsOf(recorded)}`;
}

/** One configuration after its run. */
export interface Checked {
  readonly configuration: Planned;
  readonly result: TlcResult;
  /** Null where TLC says nothing about the model. */
  readonly row: RecordRow | null;
  /** What is wrong; null: it came as expected. */
  readonly problem: string | null;
}

/** Runs configurations, so many at a time, and judges each. */
export async function checkAll(
  planned: readonly Planned[], recorded: ReadonlyMap<string, RecordRow> | null, { jobs = 2, onChecked, ...options }: RunOptions & { readonly jobs?: number; readonly onChecked?: (checked: Checked) => void } = {},
): Promise<Checked[]> {
  const checked = new Map<string, Checked>();
  const left = planned.values();
  await Promise.all(Array.from({ length: jobs }, async () => {
    for (const configuration of left) {
      const coverage = covers(configuration);
      const { workers, heap } = configuration;
      const result = await runConfiguration(configuration, { ...options, coverage, ...workers !== undefined && { workers }, ...heap !== undefined && { heap } });
      const row = rowOf(configuration, result);
      const one: Checked = {
        configuration, result, row: typeof row === 'string' ? null : row,
        problem: typeof row === 'string' ? row : judgeRow(configuration, row, recorded === null ? row : recorded.get(configuration.name)),
      };
      checked.set(configuration.name, one);
      onChecked?.(one);
    }
  }));
  return planned.flatMap(({ name }) => checked.get(name) ?? []).map((one) => {
    const idle = one.configuration.name === `${one.configuration.model}/repaired` && planned.length > 1 ? neverTaken(one.configuration.model, [...checked.values()]) : [];
    return one.problem === null && idle.length > 0 ? { ...one, problem: `no complete design takes these actions or branches: ${idle.join(', ')}` } : one;
  });
}

/** Whole designs, which see all of their states. */
export const covers = ({ dropped, expects, extent, asks }: Planned): boolean => dropped.length === 0 && expects === 'holds' && extent === 'quick' && 'invariants' in asks;

/** Actions of a model that none of them takes, and branches of its actions to which no model comes. */
function neverTaken(model: ModelName, checked: readonly Checked[]): string[] {
  const all = checked.filter(({ configuration }) => covers(configuration));
  const own = all.filter(({ configuration }) => configuration.model === model).flatMap(({ result }) => idleOf(result));
  const taken = new Set(all.flatMap(({ result }) => { const idle = idleOf(result); return partsOf(result).filter((part) => !idle.includes(part)); }));
  return [...new Set(own)].filter((part) => !taken.has(part));
}

const placeOf = ({ action, module, line }: TlcResult['branches'][number]): string => `${action} at line ${line} of ${module}`;

/** All actions and branches, by words for a person. */
const partsOf = ({ coverage, branches }: TlcResult): string[] => [...coverage.map(({ action }) => action), ...branches.map(placeOf)];

/** The actions that never happened; and of the others the branches that were never taken, each by its first line. */
export function idleOf({ coverage, branches }: TlcResult): string[] {
  const idle = coverage.filter(({ generated }) => generated === 0).map(({ action }) => action);
  const untaken = branches.filter(({ action, reached }) => reached === 0 && !idle.includes(action));
  const goesOn = (one: TlcResult['branches'][number]): boolean => untaken.some((other) => other.action === one.action && other.module === one.module && other.line < one.line && other.lastLine >= one.line - 1);
  return [...new Set([...idle, ...untaken.filter((one) => !goesOn(one)).map(placeOf)])];
}

export const wordsOf = (row: RecordRow): string =>
  `${resultOf(row)}${row.outdated === true ? ' (outdated: not run on the current modules)' : ''}`;

const resultOf = (row: RecordRow): string =>
  row.comes_to === 'holds' ? `holds in ${row.distinct} states${row.depth === undefined ? '' : `, ${row.depth} deep`}` : `breaks ${row.breaks}${row.steps === undefined ? '' : ` in ${row.steps} ${row.steps === 1 ? 'step' : 'steps'}`}`;

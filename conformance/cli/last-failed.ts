/** `cutcheck run --last-failed`: reads the failures and the options of the last run from its report. */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { jsonLine, printable, shellWords } from '../../spec/common/text.js';
import { MILESTONES } from '../../spec/milestones.js';
import { COMPOSITIONS, type Composition } from '../../spec/rules.js';
import { events, isAdapterCheck, type EarlierFailure } from '../driver/events.js';
import { listedCase, type Differing } from '../driver/known-failures.js';
import { writable } from '../driver/log.js';
import { CELL_CHOICES, MOST_JOBS, MOST_SLOW, SEED } from '../driver/options.js';
import { invocationOf, report as reportSchema } from '../driver/report-schema.js';
import { profile } from '../protocol/messages.js';
import type { Rerun } from '../runner/plan/rerun.js';
import { parseJson } from '../shared/read-json.js';
import { readText, textIn } from '../shared/read-text.js';

/** A run deletes report.json at its start. So a rerun keeps this copy until it has written its own report. */
const COPY = 'last-failed.json';

const lastReport = reportSchema.pick({
  seed: true, profile: true, problem: true, invocation: true, causes: true, failures: true, baseline: true,
  not_repeated: true,
});
type LastReport = z.infer<typeof lastReport>;

/** The options that decide what a check asks. A rerun with others would not repeat the failure. */
const deciding = z.object({
  seed: z.string().regex(SEED), profile, milestone: z.enum(MILESTONES).optional(),
  vectors: z.string().optional(), scenarios: z.string().optional(), strace: z.boolean().default(false),
  cells: z.enum(CELL_CHOICES).default('subset'), crash: z.string().default('none'),
});

/** The command line may change these. */
const recorded = deciding.extend({
  slow: z.coerce.number().positive().max(MOST_SLOW).default(1), baseline: z.string().optional(),
  jobs: z.coerce.number().int().min(1).max(MOST_JOBS).optional(), data: z.string().optional(),
  aead: z.enum(['node', 'noble']).optional(),
  composition: z.enum(Object.keys(COMPOSITIONS) as Composition[]).optional(),
});

type Recorded = z.infer<typeof recorded>;
type RecordedOptions = { readonly [Name in keyof Recorded]?: NonNullable<Recorded[Name]> };

export interface LastRun {
  readonly rerun: Rerun;
  /** The options of the last run, without those that the command line changes. */
  readonly options: RecordedOptions & { readonly skip: readonly string[] };
}

/**
 * @param given the options that the command line has
 * @throws UsageError or InputError if there is nothing to repeat, or an option contradicts the report
 */
export function readLastRun(
  out: string, command: readonly string[] | null, given: Readonly<Record<string, unknown>>,
): LastRun {
  refuseUnderSafety(out, command, given);
  const file = join(out, 'report.json');
  const report = readReport(out);
  const { invocation = invocationInLog(out) } = report;
  const failures = failuresIn(report);
  if (failures.length === 0) throw new UsageError(`--last-failed: nothing to repeat: ${whyNoFailure(report, file)}`);
  // A report may come from elsewhere, so its command is never started unasked.
  if (command === null && invocation.command !== null) {
    throw new UsageError(`--last-failed: expected the adapter after "--", got nothing; `
      + `the last run had: -- ${printable(shellWords(invocation.command), 400)}`);
  }

  const { baseline, skip, run } = invocation;
  const flags = { ...flagsIn(invocation.options), seed: report.seed, profile: report.profile, baseline };
  const last = parsed(file, recorded, flags);
  for (const name of deciding.keyof().options) {
    if (given[name] === undefined || given[name] === last[name]) continue;
    const had = last[name] === undefined || last[name] === false ? 'none' : `"${printable(String(last[name]))}"`;
    throw new UsageError(`--${name} conflicts with --last-failed, which takes it from ${file}: `
      + `that run had ${had}; leave one of them out`);
  }
  const isOfReference = (name: string): boolean => name === 'aead' || name === 'composition';
  const kept = Object.entries(last)
    .filter(([name]) => given[name] === undefined && (command === null || !isOfReference(name)));
  // Crash runs take longest, and repeat only failures after a crash.
  const crash = failures.some((one) => one.case.includes('@')) ? last.crash : 'none';
  return { rerun: { failures, run }, options: { ...Object.fromEntries(kept), crash, skip } };
}

const safetyReport = z.object({ profile: z.literal('safety'), command: z.array(z.string()).nullish() });

/** The profile `safety` repeats its failures from their counterexamples. @throws UsageError with that command */
function refuseUnderSafety(
  out: string, command: readonly string[] | null, given: Readonly<Record<string, unknown>>,
): void {
  const file = join(out, 'report.json');
  const last = existsSync(file) ? safetyReport.safeParse(parseJson(file, readText(file))).data : undefined;
  if (last === undefined && given['profile'] !== 'safety') return;
  const refusal = '--last-failed is not available under the profile safety';
  const saved = join(out, 'safety');
  if (!existsSync(saved) || !readdirSync(saved).some((name) => name.endsWith('.json'))) {
    throw new UsageError(`${refusal}, and "${saved}" has no counterexample to repeat; run without --last-failed`);
  }
  const adapter = command ?? last?.command ?? null;
  const flags = ['out', 'data', 'jobs', 'slow']
    .flatMap((name) => given[name] === undefined ? [] : [`--${name}`, String(given[name])]);
  const words = ['cutcheck', 'run', '--scenarios', saved, '--run', 'extra/**', ...flags];
  const rerun = shellWords([...words, ...adapter === null ? ['--profile', 'safety'] : ['--', ...adapter]]);
  throw new UsageError(`${refusal}. This repeats the saved counterexamples: ${printable(rerun, Infinity)}`);
}

/** Does the work of a run in `out`. If a rerun leaves no report, even when it is killed, its failures are kept. */
export async function keepingFailures<Of>(out: string, isRerun: boolean, work: () => Promise<Of>): Promise<Of> {
  const file = join(out, 'report.json');
  const copy = join(out, COPY);
  if (isRerun && existsSync(file)) {
    // The log is replaced too, so the copy must not depend on it.
    const report = readReport(out);
    const { invocation = invocationInLog(out) } = report;
    writable(out, () => writeFileSync(copy, jsonLine({ ...report, invocation })));
  }
  try {
    return await work();
  } finally {
    if (existsSync(copy) && existsSync(file)) rmSync(copy);
  }
}

function readReport(out: string): LastReport {
  const file = ['report.json', COPY].map((name) => join(out, name)).find((path) => existsSync(path));
  if (file === undefined) {
    throw new InputError(`--last-failed: there is no report.json in "${out}"; `
      + 'run without --last-failed first, or name the directory of that run with --out');
  }
  return parsed(file, lastReport, parseJson(file, readText(file)));
}

/** Before 0.11.0, only the first event of the log had the options of a run. */
function invocationInLog(out: string): NonNullable<LastReport['invocation']> {
  const file = join(out, 'events.ndjson');
  let text = '';
  for (const piece of existsSync(file) ? textIn(file) : []) {
    text += piece;
    if (piece.includes('\n')) break;
  }
  const first = text === '' ? undefined : events.safeParse(parseJson(file, text.replace(/\n.*/s, ''))).data;
  if (first?.type === 'run') return invocationOf(first);
  throw new InputError(`--last-failed: the report in "${out}" does not have the options of its run; `
    + 'run once without --last-failed');
}

function parsed<Of>(file: string, schema: z.ZodType<Of>, value: unknown): Of {
  const { success, data, error } = schema.safeParse(value);
  if (success) return data;
  const [issue] = error.issues;
  throw new InputError(`--last-failed: ${file} is no report of "cutcheck run" `
    + `(${printable(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}`, 200)}); run without --last-failed`);
}

/** `--seed 01 --strace` as `{ seed: '01', strace: true }`. */
function flagsIn(words: readonly string[]): Record<string, string | boolean | undefined> {
  const flags = new Map<string, string | boolean | undefined>();
  const rest = [...words];
  for (let flag = rest.shift(); flag !== undefined; flag = rest.shift()) {
    flags.set(flag.slice('--'.length), flag === '--strace' || rest.shift());
  }
  return Object.fromEntries(flags);
}

/** What has failed the run, which a known failure has not, and what an earlier rerun has left. */
function failuresIn({ causes, failures, baseline, not_repeated: left = [] }: LastReport): EarlierFailure[] {
  const news = baseline?.differing.filter(({ is }) => is === 'new' || is === 'changed') ?? [];
  const required = failures.filter((one) => one.required && baseline === undefined).map(({ check }) => check);
  const checks = new Set([...causes?.flatMap((cause) => cause.checks) ?? required, ...news.map(({ check }) => check)]);
  const own = [...checks].flatMap((check): EarlierFailure[] => {
    const ofCheck = news.filter((one) => one.check === check);
    const failed = failures.filter((one) => one.check === check && isNews(one, ofCheck));
    if (failed.length === 0) return [{ check, case: '' }];
    return failed.map(({ case: id, order_dependent: dependsOnOrder, got }) => ({
      check, case: id, ...dependsOnOrder === true && { why: 'it fails only after other cases in one process' },
      // A report of 0.11.0 has no field for this.
      ...isAdapterCheck(check) && got.startsWith('data race between ') && { data_race: true },
    }));
  });
  const isLeft = (failure: EarlierFailure): boolean => left.some((one) => one.check === failure.check
    && (failure.case === '' || one.case === failure.case) && one.data_race === failure.data_race);
  const triedAgain = left.map((failure) => ({ ...failure, obstacle: undefined }));
  return [...triedAgain, ...own.filter((failure) => !isLeft(failure))];
}

/** @param news how its check differs from the list. Empty in a run without a list */
function isNews({ case: id, data_race: race }: LastReport['failures'][number], news: readonly Differing[]): boolean {
  return news.length === 0 || news.some((one) =>
    one.data_race === race && (one.cases === undefined || one.cases.includes(listedCase(id))));
}

function whyNoFailure({ problem, baseline }: LastReport, file: string): string {
  if (problem !== null) return `the adapter could not be driven in the run of ${file}; run without --last-failed`;
  const known = baseline !== undefined && baseline.same > 0 ? ', other than known ones' : '';
  return `${file} has no failure${known}; run without --last-failed for the verdict`;
}

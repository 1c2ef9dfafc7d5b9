/** Shape of report.json: what a run found, made from its events. */
import { z } from 'zod';
import { MILESTONES } from '../../spec/milestones.js';
import { level, profile } from '../protocol/messages.js';
import { vectorClass } from '../protocol/formats/format.js';
import {
  cellCounts, earlierFailure, exception, excused, failureKind, raceProblemName, REPORT_SCHEMA, ROWS, scheduleCounts,
  storySteps, unjudgedGroup, type EventOf,
} from './events.js';

export { events } from './events.js';

const n = z.int().min(0);

export const verdict = z.enum(['conformant', 'nonconformant', 'not-driven', 'nothing-ran']);
export type Verdict = z.infer<typeof verdict>;

export const reportFailure = z.object({
  check: z.string(),
  clause: z.string(),
  case: z.string(),
  kind: failureKind,
  required: z.boolean().describe('False: the profile does not demand it, so that it does not change the verdict.'),
  expected: z.string(),
  got: z.string(),
  problems: z.array(raceProblemName).optional().describe('What went wrong in a race.'),
  data_race: z.string().optional().describe('Of a data race: its name in a list of known failures.'),
  order_dependent: z.boolean().optional().describe('The case passes in a fresh process. It has failed all the same.'),
  step: z.object({ number: z.int().min(1), node: z.string(), op: z.string() }).optional().describe('The step of the scenario at which it showed.'),
  again: z.string().describe('The command that runs the check again, for a POSIX shell.'),
  replay: z.string().optional().describe('The command that replays the case step by step, where its transcript was kept.'),
});

const milestoneRow = z.object({
  name: z.enum(ROWS),
  required: z.boolean().describe('False: its failures do not change the verdict.'),
  passed: n,
  failed: n,
  not_run: n,
  undeclared: n.describe('Of `not_run`: the adapter does not declare what they need.'),
  unjudged: n.optional().describe('Of `not_run`: their scenario could not judge them. The rest was not selected.'),
  needs: z.array(z.string()).describe('The levels, capabilities, file roles and formats that would run them.'),
  by_kit: n.describe('Of `passed`: answered by the kit, not by the store.'),
});
export type MilestoneRow = z.infer<typeof milestoneRow>;

/** The worst first. */
export const causeHarm = z.enum([
  'halt', 'refused-start', 'lost-write', 'missing-fsync', 'wrong-answer', 'plaintext', 'repeated-nonce',
]);
/** Harm that no client has met yet. Released schemas allow no further value of `harm`, so it has its own field. */
export const latentHarm = z.enum(['wrong-log', 'wrong-cutover-index']);
export type CauseHarm = z.infer<typeof causeHarm | typeof latentHarm>;

const cause = z.object({
  clause: z.string().describe('`protocol` if no clause is to blame.'),
  name: z.string().optional().describe('If no clause is to blame: what happened, such as an exception or a hang.'),
  harm: causeHarm.optional().describe('The worst that the store suffered from it. Absent: none of these was seen.'),
  latent_harm: latentHarm.optional().describe('In place of `harm`: a wrong state that can lead to one.'),
  exception: exception.optional(),
  schedule: z.string().optional().describe('The forced schedule in which the adapter threw, exited or hung, in words.'),
  message: z.string().optional().describe('The `detail` with which the store refused or halted.'),
  group: z.string().optional().describe('If a step of the set-up was refused: the members of the Raft group.'),
  rule: z.string().optional().describe('The sentence of the clause.'),
  guard: z.object({ clause: z.string(), rule: z.string() }).optional()
    .describe('If the order of the start-up guards is violated: the guard that is missing, or runs too late.'),
  checks: z.array(z.string()).describe('The failed checks that it accounts for.'),
  case: z.string().describe('The shortest case that shows it. The other fields are about this case.'),
  title: z.string().optional(),
  story: z.array(z.string()).optional().describe('The steps that led to it, as sentences.'),
  story_steps: storySteps,
  step: reportFailure.shape.step,
  check: z.string().optional().describe('The check that shows it. Absent: a step went wrong before any check.'),
  says: z.string().optional().describe('What that check demands.'),
  expected: z.string(),
  got: z.string(),
  finding: z.string().optional().describe('The finding that it matches, or that its scenario tests, as a sentence.'),
  repair: z.string().optional().describe('The repair of that finding, in one sentence.'),
  note: z.string().optional().describe('Present if the profile `repaired` accepts what `proposal` rejects here.'),
  again: reportFailure.shape.again,
  replay: reportFailure.shape.replay,
});
export type CauseReport = z.infer<typeof cause>;

const invocation = z.object({
  options: z.array(z.string()).describe('The flags that change what a check asks, or how long it may take.'),
  command: z.array(z.string()).nullable().describe('Null: the bundled reference.'),
  run: z.array(z.string()), skip: z.array(z.string()), baseline: z.string().optional(),
}).describe('How the run was asked for. `--last-failed` reads it.');

export const invocationOf = ({ again, selection: { run, skip }, baseline }: EventOf<'run'>): z.infer<typeof invocation> =>
  ({ ...again, run, skip, ...(baseline !== undefined && { baseline: baseline.file }) });

export const report = z.object({
  schema: z.literal(REPORT_SCHEMA),
  suite: z.object({ version: z.string(), digest: z.string().describe('Over the vectors and the spec.') }),
  started: z.string(),
  duration_ms: z.number().min(0),
  seed: z.string(),
  profile: profile.describe('The profile that was judged.'),
  command: z.array(z.string()),
  invocation: invocation.optional(),
  implementation: z.object({
    name: z.string(), version: z.string().optional(), language: z.string().optional(), issues: z.string().optional(),
    level, profile: profile.describe('The profile that it claims.'),
    formats: z.record(z.string(), z.array(vectorClass)), choices: z.record(z.string(), z.string()),
  }).nullable().describe('As declared; null when there was no handshake.'),
  verdict,
  headline: z.string(),
  problem: z.string().nullable().describe('Why the adapter could not be driven.'),
  partial: z.object({ run: z.array(z.string()), skip: z.array(z.string()), fail_fast: z.boolean() }).nullable()
    .describe('What left checks out; null when all that is required was run.'),
  summary: z.object({ total: n, passed: n, failed: n, unsupported: n, deselected: n })
    .describe('Over the checks that profile, declared level and declared formats require; the other members add up to `total`.'),
  milestone: z.enum(MILESTONES).optional().describe('Only the checks up to this milestone were required.'),
  milestone_untested: z.literal(true).optional().describe('The adapter can run no check of that milestone.'),
  milestones: z.array(milestoneRow).optional().describe('The verdict for base, each milestone, and the repairs.'),
  kit: z.object({ name: z.string(), checks: z.array(z.string()) }).optional()
    .describe('The kit of the adapter, and the checks that it answered in place of the store.'),
  notRequired: z.object({ held: n, exposed: n, unsupported: n, not_tried: n.describe('The scenario did not reach them, because an earlier step had another outcome.') }).describe('Over all other checks.'),
  undeclared: z.array(z.object({ what: z.string().describe('A level, a capability, or the files of a role.'), checks: n })).describe('What the unsupported checks of scenarios would need.'),
  not_run: z.array(z.object({ check: z.string(), why: z.string() })).optional()
    .describe('Checks that their scenario could not judge. They neither pass nor fail, and are no part of `summary`.'),
  chapters: z.object({ proposal: z.object({ passed: n, run: n }), repair: z.object({ passed: n, run: n }) })
    .describe('`proposal`: the checks of all other chapters that are required. `repair`: all of that chapter, required or not.'),
  holesExposed: z.array(z.string()),
  vectors: z.object({ cases: n, passed: n, failed: n, not_judged: n, not_ours: n })
    .describe('`cases`: the cases of required checks that were sent and judged, the sum of `passed` and `failed`. The other two are not part of it.'),
  scenarios: z.object({ run: n, passed: n, synced: n })
    .describe('`passed`: no required check failed in them, and no required invariant. `synced`: the node was asked to sync; in the others nothing is about the disk.'),
  cells: cellCounts.optional(),
  schedules: scheduleCounts.optional(),
  crashes: z.object({
    asked: z.string().describe('`all`, `none`, or the name of a point.'),
    run: n, survived: n,
    points: z.array(z.object({ point: z.string(), disk: z.enum(['dir', 'virtual']), power: z.boolean().describe('The power failed with it.'), twice: z.boolean().optional().describe('The node crashed again during recovery.'), run: n, survived: n })),
  }).describe('Crashes that were made at the named points, one in a run of a scenario, or two.'),
  clauses: z.object({ exercised: n, required: n, missing: z.array(z.string()) })
    .describe('Clauses of the declared levels in the chapters of the profile; exercised by at least one check that came to its verdict by answers.'),
  causes: z.array(cause).optional()
    .describe('The failures by cause: exceptions, then what did harm, then the rest. With a list of known failures, only new and changed ones.'),
  failures: z.array(reportFailure),
  not_repeated: z.array(earlierFailure).optional()
    .describe('With `--last-failed`: the earlier failures that this run has not put to the test.'),
  excused: z.array(excused).optional(),
  baseline: z.object({
    file: z.string(),
    differing: z.array(z.object({
      check: z.string(),
      is: z.enum(['new', 'changed', 'passes', 'gone']).describe('`new`: it fails, and is not in the list. `changed`: it fails with other kinds or reasons. `passes`: it is in the list. `gone`: the suite has no such check.'),
      known: z.string().optional().describe('How it fails by the list.'), now: z.string().optional().describe('How it fails now.'),
      cases: z.array(z.string()).optional().describe('Of an invariant that is listed by its cases: those that differ.'),
      problems: z.array(raceProblemName).optional().describe('Of a race: those that the list does not cover.'),
      data_race: z.string().optional().describe('The name of a data race that the list does not have.'),
      message: z.string().optional().describe('Under the profile `safety`: the one message of the check that differs.'),
      since: z.string().optional()
        .describe('Of a new failure whose case is newer than the list: the version that added the case.'),
    })),
    same: n.describe('Checks that fail as the list says.'), untested: n.describe('Checks of the list that this run did not test.'),
    passed_races: z.array(z.string()).optional().describe('Listed races that ran and passed, perhaps by luck.'),
  }).optional().describe('What differs from the list of known failures, where the run had one (`--baseline`).'),
  unjudged: z.array(unjudgedGroup).describe('Vector groups that this version of the suite keeps and does not judge.'),
  notes: z.array(z.string()),
}).meta({ id: 'Report' });
export type Report = z.infer<typeof report>;

/** The report.json of a rehearsal. */
import { z } from 'zod';

export const rehearsalVerdict = z.enum(['conformant', 'nonconformant', 'undecided', 'not-driven', 'nothing-ran']);

export type RehearsalVerdict = z.infer<typeof rehearsalVerdict>;

const step = z.object({ at: z.number().describe('Milliseconds from the start of the fault schedule.'), does: z.string(), to: z.string(), lasts: z.number(), by: z.number().optional().describe('The round-trip latency that a slow link adds, in milliseconds.'), after: z.string().optional().describe('"cutover": "at" counts from when the request was answered.'),
  how: z.string().optional().describe('The order in which the nodes were restarted, where it was not round by round.'), round: z.number().optional().describe('With "after": "at" counts from the end of this round of restarts.'),
});

const lastLines = z.array(z.object({ of: z.string(), lines: z.array(z.string()).readonly() })).optional()
  .describe('The last lines of each node that exited unexpectedly, and of the stderr of each client program or command that crashed.');

export const rehearsal = z.object({
  schema: z.literal(1),
  version: z.string(),
  started: z.string(),
  duration_ms: z.number(),
  name: z.string(),
  seed: z.number(),
  verdict: rehearsalVerdict,
  problem: z.string().nullable().describe('Why the cluster could not be run.'),
  last_lines: lastLines,
  not_tested: z.array(z.string()).describe('What the cluster file does not declare, or the run could not look at.'),
  rounds: z.array(z.object({
    fault: z.string(), seed: z.number(), steps: z.array(step), verdict: rehearsalVerdict,
    checks: z.array(z.object({ check: z.string(), verdict: z.enum(['passed', 'failed', 'undecided', 'not-tested']), what: z.string() })),
    events: z.array(z.object({ at: z.number(), what: z.string() })),
    longest_gap_ms: z.number().nullable().describe('The longest time without an acknowledged write around the cutover.'),
    duration_ms: z.number().optional(),
    last_lines: lastLines,
    configurations: z.string().optional().describe('Which round of "restart" each node runs in the end.'),
    again: z.string().describe('The command that runs it again.'),
    repeats: z.boolean().optional().describe('Did it fail again, when it was run again?'),
    fewest: z.array(step).optional().describe('The fewest steps that still fail.'),
    without_cutover: z.object({ runs: z.number(), failed: z.number() }).optional().describe('The same faults without the cutover: how many runs of how many failed.'),
    refusals: z.array(z.object({ what: z.string(), times: z.number() })).optional().describe('The most frequent errors of writes and reads.'),
    quotes: z.array(z.string()).optional().describe('What the nodes printed where a check failed, without the lines that they print in normal operation.'),
    advice: z.string().optional().describe('Advice after a failed restart.'),
    slowness: z.object({ proxies_late_ms: z.number(), nodes_waited_ms: z.number() }).optional().describe('How late the proxies were at most, and how long all threads of the nodes waited for a processor.'),
    finding: z.string().optional().describe('The page of the finding that the fault is made for.'),
    cutover_takes_ms: z.number().optional().describe('The duration of a cutover without a fault. The steps are scheduled at fractions of it.'),
  })),
});

export type Rehearsal = z.infer<typeof rehearsal>;

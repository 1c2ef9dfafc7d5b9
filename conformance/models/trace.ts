/**
 * Holds what nodes were seen to do in scenarios against the model, by TLC: one run for all of them.
 *
 * The events become the module TraceData, and tla/TraceCutover.tla prints the number of each that it explains. A scenario is accepted when its
 * last event is.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Composition } from '../../spec/rules.js';
import { designs, type ModelledRule } from '../../spec/rule-switches.js';
import { printedReader } from './tlc/own-trace.js';
import { runOnTraceData } from './tlc/trace-data.js';
import { tlaText as text } from './tlc/values.js';
import { switchLines } from './configuration.js';
import { models } from './models.js';
import { classOfCaller, type Extent, type Observed } from './observed.js';

export interface Seen { readonly scenario: string; readonly events: readonly Observed[]; readonly extent: Extent }

/** What the model has where a node was seen to do otherwise. */
export interface Difference { readonly what: string; readonly model: string }
export interface Verified {
  readonly scenario: string;
  readonly events: number;
  /** The first event that no behaviour of the model explains; null: all are explained. */
  readonly refused: { readonly number: number; readonly observed: Observed; readonly differences: readonly Difference[] } | null;
}
export interface TraceRun {
  readonly verified: readonly Verified[];
  readonly milliseconds: number;
  /** Why TLC gave no answer. */
  readonly problem: string | null;
  /** The build of TLC that ran. */
  readonly tlc?: string | undefined;
}

export interface Design {
  readonly design: Composition;
  readonly dropped?: readonly ModelledRule[];
  /** How long a write counts as in flight, if not as in the design. The spec allows both: 6E-2/barrier-2-drain. */
  readonly countedUntil?: 'append' | 'apply';
}

const MODULE = join(dirname(models.cutover.module), 'TraceCutover.tla');

const union = <T>(seen: readonly Seen[], of: (extent: Extent) => readonly T[]): T[] => [...new Set(seen.flatMap(({ extent }) => of(extent)))].sort();
const most = (seen: readonly Seen[], of: (extent: Extent) => number): number => Math.max(0, ...seen.map(({ extent }) => of(extent)));

/** The definitions of the module TraceData: one sequence, in which a scenario ends with an event that is none; and the numbers with which scenarios begin. */
function traceData(seen: readonly Seen[]): { readonly definitions: string; readonly beginnings: readonly number[] } {
  const beginnings: number[] = [];
  const lines: string[] = [];
  for (const { events } of seen) {
    beginnings.push(lines.length + 1);
    lines.push(...events.map(({ event }) => text(event)), text({ does: 'end' }));
  }
  const callers = union(seen, (extent) => extent.callers);
  const classes = callers.length === 0 ? '<<>>' : text(Object.fromEntries(callers.map((caller) => [caller, classOfCaller(caller)])));
  return {
    beginnings,
    definitions: `Beginnings == {${beginnings.join(', ')}}\nClassOfCaller == ${classes}\nTrace == <<\n${lines.join(',\n')}\n>>`,
  };
}

function configurationOf(seen: readonly Seen[], { design, dropped = [], countedUntil }: Design): string {
  const switches = switchLines(design, dropped)
    .map((line) => countedUntil !== undefined && line.includes('CountedUntil') ? `  CountedUntil = "${countedUntil}"` : line);
  const names = (words: readonly string[]): string => `{${words.map((word) => `"${word}"`).join(', ')}}`;
  return [
    'SPECIFICATION TraceSpec', 'CHECK_DEADLOCK FALSE', 'CONSTANTS', ...switches,
    `  Node = ${names(union(seen, ({ nodes }) => nodes))}`, `  Caller = ${names(union(seen, ({ callers }) => callers))}`,
    `  MaxCall = ${most(seen, ({ calls }) => calls)}`, `  MaxProposal = ${most(seen, ({ proposals }) => proposals)}`, `  MaxDeath = ${most(seen, ({ deaths }) => deaths)}`,
    // A trace has no elections, and no leader in it sends a snapshot by itself.
    '  MaxTerm = 0', '  Snapshots = FALSE', '  StepsDown = FALSE', '  TailLost = FALSE', '  Answers = TRUE', '  Data = "new"', '  ClassOf <- ClassOfProposal',
    // TLC would list all permutations of the nodes before it starts.
    '  Exchangeable = {}', '',
  ].join('\n');
}

/** Like `verifyTraces`, but a trace may also follow the other way to count writes. The longer match counts. */
export async function verifyWithEitherCount(seen: readonly Seen[], design: Composition, signal?: AbortSignal) {
  const first = await verifyTraces(seen, { design }, signal);
  const rejected = seen.filter((_one, at) => first.verified[at]?.refused != null);
  const countedUntil = designs[design].readings.CountedUntil === 'append' ? 'apply' : 'append';
  const second = await verifyTraces(rejected, { design, countedUntil }, signal);
  const reach = ({ refused }: Verified): number => refused?.number ?? Infinity;
  const verified = first.verified.map((one) =>
    second.verified.find((other) => other.scenario === one.scenario && reach(other) > reach(one)) ?? one);
  const milliseconds = first.milliseconds + second.milliseconds;
  return { ...first, verified, milliseconds, problem: first.problem ?? second.problem } satisfies TraceRun;
}

/** @throws SetUpError when there is no Java or no jar */
export async function verifyTraces(seen: readonly Seen[], design: Design, signal?: AbortSignal): Promise<TraceRun> {
  if (seen.length === 0) return { verified: [], milliseconds: 0, problem: null };
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-trace-'));
  try {
    const { definitions, beginnings } = traceData(seen);
    const config = join(own, 'trace.cfg');
    await writeFile(config, configurationOf(seen, design));
    const explained = new Set<number>();
    const differences = new Map<number, Map<string, Difference>>();
    const { verdict, problem, milliseconds, tlc } = await runOnTraceData(definitions, {
      module: MODULE, config, small: true, ...signal !== undefined && { signal },
      onPrinted: printedReader(({ kind, at, what, model }) => {
        if (kind === 'explained') explained.add(at);
        else differences.set(at, (differences.get(at) ?? new Map<string, Difference>()).set(`${what} ${model}`, { what, model }));
      }),
    });
    if (verdict !== 'holds') return { verified: [], milliseconds, problem: problem ?? `TLC ended with "${verdict}"` };
    const verified = seen.map(({ scenario, events }, nth): Verified => {
      const first = beginnings[nth] ?? 0;
      const at = events.findIndex((_event, number) => !explained.has(first + number));
      const observed = events[at];
      return {
        scenario, events: events.length,
        refused: observed === undefined ? null : { number: at + 1, observed, differences: [...differences.get(first + at)?.values() ?? []] },
      };
    });
    return { verified, milliseconds, problem: null, tlc };
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}

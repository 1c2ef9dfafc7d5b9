/**
 * What was recorded of a run, scenario by scenario, held against the model: of all scenarios in events.ndjson, or of the one in the transcript of a
 * failing case. A scenario is covered when it is marked with a model; everything else is told, with the reason.
 */
import type { Composition } from '../../spec/rules.js';
import { InputError } from '../../spec/common/errors.js';
import { printable } from '../../spec/common/text.js';
import { outcomes, type Profile } from '../protocol/messages.js';
import { events, type EventOf } from '../driver/events.js';
import { readTranscript, recordedLine, type Exchange } from '../driver/transcripts.js';
import { dataKey } from '../suite/oracle/keys.js';
import { isCell } from '../suite/scenarios/library.js';
import type { Scenario } from '../suite/scenarios/schema.js';
import { observe, type Declared } from './observed.js';
import { differsInOpenChoice, LEFT_OPEN } from './open-choices.js';
import { verifyWithEitherCount, type Seen, type TraceRun, type Verified } from './trace.js';

/** A scenario that the model does not cover, or not in the way in which it went. */
export interface Outside {
  readonly scenario: string;
  readonly why: string;
  /** The model covers the scenario, but the store broke down in it. That fails the validation. */
  readonly fault?: true;
}
export interface Recording {
  readonly profile: Profile;
  /** By case, in the order in which they came. */
  readonly cases: ReadonlyMap<string, readonly Exchange[]>;
  /** By case, how the adapter's process crashed during or right after it. */
  readonly crashes?: ReadonlyMap<string, string>;
  /** A transcript does not have it. */
  readonly declared?: Declared;
}

const ONLY_6E = 'The models and their counterexamples cover Stage 6E adapters only, not the profile "safety"; '
  + 'for another design, give your own events and model with --module';

/** @throws InputError */
export function readRecording(name: string, text: string): Recording {
  if (text.startsWith('{"type":"transcript"')) {
    const { head, exchanges } = readTranscript(name, text);
    return { profile: head.profile, cases: new Map([[head.case, exchanges]]) };
  }
  let profile: Profile | null = null;
  let declared: Declared = {};
  const types = new Set<string>();
  const crashes = new Map<string, string>();
  const cases = new Map<string, Exchange[]>();
  const asked = new Map<string, { request: EventOf<'request'>; answer: EventOf<'reply'> | EventOf<'breakdown'> | null }>();
  const put = (id: string, exchange: Exchange): void => {
    const known = cases.get(id);
    if (known === undefined) cases.set(id, [exchange]);
    else known.push(exchange);
  };
  for (const [at, line] of text.split('\n').entries()) {
    // Vectors are the bulk, and no part of a scenario.
    if (line === '' || line.includes('"op":"vec"')) continue;
    const event = eventIn(name, line, at + 1);
    types.add(event.type);
    if (event.type === 'run') profile = event.profile;
    else if (event.type === 'hello') declared = event.declared;
    else if (event.type === 'files') put(event.case, { files: event });
    else if (event.type === 'request' && event.case !== undefined) {
      const exchange = { request: event, answer: null };
      asked.set(`${event.process} ${event.id}`, exchange);
      put(event.case, exchange);
    } else if (event.type === 'reply' || event.type === 'breakdown') {
      const exchange = asked.get(`${event.process} ${event.id}`);
      if (exchange !== undefined) exchange.answer ??= event;
      if (event.type === 'breakdown' && event.case !== undefined) {
        crashes.set(event.case, `the adapter crashed: ${printable(event.detail, 200)}`);
      }
    }
  }
  // A run of the profile `safety` records only when its processes start and stop.
  if (types.has('start') && [...types].every((type) => type === 'start' || type === 'stop')) {
    throw new InputError(`${name}: expected a run of a Stage 6E adapter, got a run of the profile "safety". `
      + ONLY_6E);
  }
  if (profile === null) throw new InputError(`${name}: expected events.ndjson of a report, or the transcript of a failing case, got a file that does not name its profile. ${ONLY_6E}`);
  return { profile, cases, crashes, declared };
}

function eventIn(name: string, line: string, number: number): ReturnType<typeof events.parse> {
  const read = events.safeParse(recordedLine(name, line, number));
  if (!read.success) {
    const { code, message = '' } = read.error.issues[0] ?? {};
    throw new InputError(`${name}: line ${number}: expected an event of a run (${code === 'invalid_union' ? 'events of your own program need --module' : message})`);
  }
  return read.data;
}

/** What was seen in the scenarios that the model covers, and which it does not. */
export function seenIn({ cases, crashes, declared }: Recording, scenarios: readonly Scenario[]): { readonly seen: readonly Seen[]; readonly outside: readonly Outside[] } {
  const known = new Map(scenarios.map((scenario) => [scenario.id, scenario]));
  const outside: Outside[] = [];
  const seen: Seen[] = [];
  for (const [id, exchanges] of cases) {
    const scenario = known.get(id);
    const fault = scenario?.model === undefined ? undefined
      : exchanges.map(faultIn).find((one) => one !== undefined) ?? crashes?.get(id);
    const found = fault ?? seenOf(id, exchanges, scenario, declared);
    if (fault !== undefined) outside.push({ scenario: id, why: fault, fault: true });
    else if (typeof found === 'string') outside.push({ scenario: id, why: found });
    else seen.push(found);
  }
  return { seen, outside };
}

/** The suite's own failures to send a request. */
const NOT_THE_STORE = ['not-sent', 'suite-fault', 'not-run'];

/** How the store broke down at a request: it panicked, its process ended or hung, or its reply was malformed. */
function faultIn(exchange: Exchange): string | undefined {
  if ('files' in exchange || exchange.answer === null) return undefined;
  const { request: { op, node = 'the adapter', step }, answer } = exchange;
  const at = `"${op}"${step === undefined ? '' : ` in step ${step}`}`;
  if (answer.type === 'breakdown') {
    const isExcused = op === 'crash.now' || NOT_THE_STORE.includes(answer.kind);
    return isExcused ? undefined : `${node} did not answer ${at}: ${printable(answer.detail, 200)}`;
  }
  if (answer.malformed !== undefined) return `${node} gave a malformed reply to ${at}: ${printable(answer.malformed, 200)}`;
  if (answer.reply?.['fault'] === undefined) return undefined;
  const message = outcomes.fault.safeParse(answer.reply['fault']).data?.message ?? 'no message';
  return `${node} answered ${at} with a fault: ${printable(message, 200)}`;
}

function seenOf(id: string, exchanges: readonly Exchange[], scenario: Scenario | undefined, declared?: Declared): Seen | string {
  if (isCell(id)) return 'cells of the scenario tables, which are not marked with a model';
  if (scenario === undefined) return id.includes('@') ? 'a scenario that ran with a crash, or a second time' : 'a scenario that the suite does not have';
  if (scenario.model === undefined) return 'a scenario that is not marked with a model';
  const keys = new Map(Object.entries(scenario.keys).map(([name, number]) => [number, dataKey(name)]));
  const observation = observe(exchanges, (key) => keys.get(key), declared);
  return 'outside' in observation ? observation.outside : { scenario: id, ...observation };
}

export interface RecordingVerified extends TraceRun { readonly design: Composition; readonly outside: readonly Outside[] }

/** @throws InputError, SetUpError */
export async function verifyRecording(
  file: { readonly name: string; readonly text: string }, scenarios: readonly Scenario[], options: { readonly design?: Composition; readonly signal?: AbortSignal } = {},
): Promise<RecordingVerified> {
  const recording = readRecording(file.name, file.text);
  const design = options.design ?? recording.profile;
  const { seen, outside } = seenIn(recording, scenarios);
  const run = await verifyWithEitherCount(seen, design, options.signal);
  const open = options.design === undefined ? leftOpenIn(recording.profile, seen, run) : [];
  return {
    ...run, design, verified: run.verified.filter((one) => !open.includes(one)),
    outside: [...outside, ...open.map(({ scenario }) => ({ scenario, why: LEFT_OPEN }))],
  };
}

/** The traces that the model rejects only for a choice that the profile leaves to the store. */
export const leftOpenIn = (profile: Profile, seen: readonly Seen[], { verified }: TraceRun): Verified[] =>
  profile !== 'proposal' ? [] : verified.filter((one) =>
    seen.some((trace) => trace.scenario === one.scenario && differsInOpenChoice(trace, one)));

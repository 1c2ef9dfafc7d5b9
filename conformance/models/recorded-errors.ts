/**
 * The errors in a recorded run: exceptions, hangs, deaths, and replies that the protocol does not allow. They fail the
 * validation in any case of the run, whether or not the model covers it. Pure.
 *
 * The replies are judged here again, since a transcript and the log of an earlier release have no `error` events.
 */
import { printable } from '../../spec/common/text.js';
import { MAY_BE_UNKNOWN } from '../protocol/leader-operations.js';
import { outcomes, outcomesIn } from '../protocol/messages.js';
import { isOperation, operations } from '../protocol/operations.js';
import { isTranscript, type EventOf, type Excuse, type FailureKind, type RunEvent } from '../driver/events.js';
import { isDeath } from '../driver/process/deaths.js';
import { ONCE_MORE } from '../driver/transcripts.js';
import { newsOf } from '../runner/report/baseline.js';
import { excusedIn } from '../runner/report/excused.js';
import { tally } from '../runner/report/tally.js';

export interface RecordedError {
  readonly case: string;
  readonly kind: FailureKind;
  readonly why: string;
  /** The run has excused it, so it does not fail the validation either. */
  readonly excuse?: Excuse;
}

type Request = EventOf<'request'>;
type Problem = Pick<RecordedError, 'kind' | 'why'>;

/** All errors in the order in which they came. One error can appear several times, since several events report it. */
export function errorsIn(events: readonly RunEvent[]): RecordedError[] {
  const reader = new ErrorReader();
  for (const event of events) reader.see(event);
  return withExcusesOfRun(reader.errors, events);
}

/** The suite's own failures to send a request. */
const NOT_THE_STORE: readonly FailureKind[] = ['not-sent', 'suite-fault', 'not-run'];

class ErrorReader {
  errors: RecordedError[] = [];
  /** By process. `bye` belongs to the case that ran last, and the handshake to none. */
  readonly #lastRequests = new Map<number, Request>();
  readonly #casesWithCrash = new Set<string | undefined>();

  see(event: RunEvent): void {
    switch (event.type) {
      case 'request': return this.#seeRequest(event);
      case 'reply': return this.#seeReply(event);
      case 'breakdown': return this.#seeBreakdown(event);
      case 'error': return this.#add(event.case, { kind: event.kind, why: event.got });
      case 'fault': return this.#add(event.case, { kind: 'fault', why: event.exception.message });
      case 'excused': return this.#seeExcused(event);
      default: return;
    }
  }

  #seeRequest(request: Request): void {
    const id = request.case ?? (request.op === 'bye' ? this.#lastRequests.get(request.process)?.case : undefined);
    this.#lastRequests.set(request.process, { ...request, case: id });
    if (request.op === 'crash.arm' || request.op === 'crash.now') this.#casesWithCrash.add(id);
  }

  #seeReply(reply: EventOf<'reply'>): void {
    const request = this.#lastRequests.get(reply.process);
    if (request?.id !== reply.id) return;
    this.#add(request.case, problemInReply(request, reply, this.#casesWithCrash.has(request.case)));
  }

  /** The client names a case exactly if a death was not planned. Early releases named none. */
  #seeBreakdown({ process, id, kind, detail, case: blamed }: EventOf<'breakdown'>): void {
    const last = this.#lastRequests.get(process);
    const request = last?.id === id ? last : undefined;
    const mayExit = request === undefined || request.op === 'open' || request.op === 'bye'
      || this.#casesWithCrash.has(request.case);
    if (NOT_THE_STORE.includes(kind) || (isDeath(kind) && blamed === undefined && mayExit)) return;
    const what = request === undefined ? 'the adapter broke down'
      : `${nodeOf(request)} did not answer ${placeOf(request)}`;
    this.#add(blamed ?? last?.case, { kind, why: `${what}: ${detail}` });
  }

  /** The runner excuses the exception of an old kit as soon as it has arrived. */
  #seeExcused({ excused: { case: id, kind, excuse } }: EventOf<'excused'>): void {
    if (excuse !== 'old-kit') return;
    this.errors = this.errors.map((error) => error.case === id && error.kind === kind ? { ...error, excuse } : error);
  }

  #add(id: string | undefined, problem: Problem | null): void {
    if (id === undefined || problem === null) return;
    this.errors.push({ case: id.replace(ONCE_MORE, ''), kind: problem.kind, why: printable(problem.why, 300) });
  }
}

const nodeOf = ({ node = 'the adapter' }: Request): string => node;
const placeOf = ({ op, step }: Request): string => `"${op}"${step === undefined ? '' : ` in step ${step}`}`;

function problemInReply(request: Request, event: EventOf<'reply'>, mayCrash: boolean): Problem | null {
  const { op } = request;
  const { reply = {}, malformed } = event;
  const answered = (kind: FailureKind, what: string): Problem =>
    ({ kind, why: `${nodeOf(request)} answered ${placeOf(request)} with ${what}` });
  const [outcome] = outcomesIn(reply);
  if (malformed !== undefined || outcome === undefined) {
    return answered('malformed', `a malformed reply: ${malformed ?? 'no outcome'}`);
  }
  if (outcome === 'fault') {
    return answered('fault', `a fault: ${outcomes.fault.safeParse(reply['fault']).data?.message ?? 'no message'}`);
  }

  // An adapter need not implement `reset` and `bye`, but it cannot refuse them.
  if (!isOperation(op)) return outcome === 'ok' || outcome === 'unsupported' ? null : answered('fault', `"${outcome}"`);
  if (outcome === 'unsupported') return answered(outcome, '"unsupported", although the handshake declared it');
  if (outcome === 'unknown' && !MAY_BE_UNKNOWN.has(op)) return answered(outcome, '"unknown", which it cannot have');
  if (outcome !== 'ok') return null;

  const { data, error } = operations[op].ok.safeParse(reply['ok']);
  if (data === undefined) return answered('malformed', `a malformed reply: ok.${error?.issues[0]?.path.join('.')}`);
  return 'crashed' in data && !mayCrash ? answered('malformed', 'a crash that nobody had requested') : null;
}

/** `--skip` and the list of known failures excuse here what they excused in the run. Only a whole log says what. */
function withExcusesOfRun(errors: RecordedError[], events: readonly RunEvent[]): RecordedError[] {
  if (errors.length === 0 || !events.some(({ type }) => type === 'end')) return errors;
  const tallied = tally(events.filter((event) => !isTranscript(event)));
  const excused = excusedIn(tallied).filter(({ excuse }) => excuse === 'skip' || excuse === 'known');
  const counted = newsOf(tallied).flatMap(({ cases }) => cases);
  return errors.map((error) => {
    if (counted.some(({ id, failure }) => id === error.case && failure?.kind === error.kind)) return error;
    const excuse = error.excuse ?? excused.find((one) => one.case === error.case && one.kind === error.kind)?.excuse;
    return excuse === undefined ? error : { ...error, excuse };
  });
}

/**
 * The errors in a recorded run. They fail the validation in any case, whether or not the model covers it. Pure.
 *
 * A transcript and the log of an earlier release have no `error` events, so these are derived from the replies.
 */
import { printable } from '../../spec/common/text.js';
import { MAY_BE_UNKNOWN } from '../protocol/leader-operations.js';
import { outcomes, outcomesIn } from '../protocol/messages.js';
import { isOperation, operations } from '../protocol/operations.js';
import { errorsIn, type RunError } from '../driver/errors.js';
import { isTranscript, type EventOf, type Excuse, type FailureKind, type RunEvent } from '../driver/events.js';
import { isDeath } from '../driver/process/deaths.js';
import { newsOf } from '../runner/report/baseline.js';
import { excusedIn } from '../runner/report/excused.js';
import { tally } from '../runner/report/tally.js';

export interface RecordedError {
  readonly case: string;
  readonly why: string;
  /** The run has excused it, so it does not fail the validation either. */
  readonly excuse: Excuse | undefined;
}

type Request = EventOf<'request'>;
interface Problem { readonly kind: FailureKind; readonly why: string }

/** In the order in which they came. */
export function recordedErrors(events: readonly RunEvent[]): RecordedError[] {
  const log = new CompletedLog();
  for (const event of events) log.add(event);
  const errors = errorsIn(log.events);
  const isKnown = errors.length === 0 ? () => false : knownIn(events);
  return errors.map((error) => {
    const excuse = error.excuse ?? (isKnown(error) ? 'known' : undefined);
    return { case: error.case, why: printable(error.got, 300), excuse };
  });
}

/** The suite's own failures to send a request. */
const NOT_THE_STORE: readonly FailureKind[] = ['not-sent', 'suite-fault', 'not-run'];

/** A log with one `error` event for each wrong reply and each breakdown. */
class CompletedLog {
  readonly events: RunEvent[] = [];
  /** By process. `bye` belongs to the case that ran last, and the handshake to none. */
  readonly #lastRequests = new Map<number, Request>();
  readonly #casesWithCrash = new Set<string | undefined>();
  /** By case, the kind of the error that was derived since its last request. The log may repeat that error. */
  readonly #derived = new Map<string | undefined, FailureKind>();

  add(event: RunEvent): void {
    if (event.type === 'request') this.#seeRequest(event);
    if (event.type === 'reply') this.#seeReply(event);
    if (event.type === 'breakdown') this.#seeBreakdown(event);
    if (event.type === 'fault' && event.panic !== true && this.#derived.get(event.case) !== 'fault') {
      this.#derive(event.case, { kind: 'fault', why: event.exception.message });
    }
    if (event.type !== 'error' || this.#derived.get(event.case) !== event.kind) this.events.push(event);
  }

  #seeRequest(request: Request): void {
    const id = request.case ?? (request.op === 'bye' ? this.#lastRequests.get(request.process)?.case : undefined);
    this.#lastRequests.set(request.process, { ...request, case: id });
    this.#derived.delete(id);
    if (request.op === 'crash.arm' || request.op === 'crash.now') this.#casesWithCrash.add(id);
  }

  #seeReply(reply: EventOf<'reply'>): void {
    const request = this.#lastRequests.get(reply.process);
    if (request?.id !== reply.id) return;
    this.#derive(request.case, problemInReply(request, reply, this.#casesWithCrash.has(request.case)));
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
    this.#derive(blamed ?? last?.case, { kind, why: `${what}: ${detail}` });
  }

  #derive(id: string | undefined, problem: Problem | null): void {
    if (id === undefined || problem === null) return;
    this.#derived.set(id, problem.kind);
    this.events.push({ type: 'error', case: id, kind: problem.kind, got: problem.why });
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

/** The list of known failures accepts here what it accepted in the run. Only a whole log says what. */
function knownIn(events: readonly RunEvent[]): (error: RunError) => boolean {
  if (!events.some(({ type }) => type === 'end')) return () => false;
  const tallied = tally(events.filter((event) => !isTranscript(event)));
  const known = excusedIn(tallied).filter(({ excuse }) => excuse === 'known');
  const counted = newsOf(tallied).flatMap(({ cases }) => cases);
  return (error) => known.some((one) => one.case === error.case && one.kind === error.kind)
    && !counted.some(({ id, failure }) => id === error.case && failure?.kind === error.kind);
}

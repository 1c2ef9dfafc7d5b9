/** Each step of a played scenario, with its outcome and what its narration needs of earlier steps. Pure. */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { CutoverAnswerMessage, Phase } from '../../protocol/leader-operations.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { labelWords, type LabelWords } from '../../suite/scenarios/label-words.js';
import { groupOf, type Payload } from '../../suite/scenarios/payloads.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment, Played } from '../cluster/played.js';
import { effectiveLogOf } from '../invariants/effective-log.js';
import { lacksValidAnswer } from '../report/symptoms.js';

/** One step as it went on one node. */
export interface Went {
  readonly followed: Followed;
  /** Its parts in their order; none where it was passed over, or not reached. */
  readonly moments: readonly Moment[];
  /** The index of an earlier entry with the same key and nonce as the one that it appended; null if there is none. */
  readonly nonceOf: string | null;
  readonly name: LabelWords;
  /** The adapter threw, exited or broke the protocol in this step. */
  readonly isUnanswered: boolean;
  readonly isRunning: (node: string) => boolean;
  /** The members whose capabilities the step's call was waiting for. */
  readonly asked: readonly string[];
  /** The step's call had returned before, and only repeats its result. */
  readonly hasReturned: boolean;
  /** The step that made the snapshot or the copy that this one uses. */
  readonly origin: Moment | undefined;
  /** The node of that step. */
  readonly owner: string | undefined;
  /** The payloads that the scenario has given these entries of the node's log, except those that were rejected. */
  readonly acceptedIn: (log: readonly Standing[]) => Payload[];
}

/** The steps of a play. */
export interface Run { readonly steps: readonly Went[] }

/** Each step with what was seen of it, on each of its nodes. */
export function wentBy(steps: readonly Followed[], { moments, stopped }: Pick<Played, 'moments' | 'stopped'>): Went[] {
  const wrapped = new Map<string, string>();
  const name = labelWords(steps.map(({ step }) => step));
  const effectiveLog = effectiveLogOf(moments);
  const proposed = new Map(steps.flatMap(({ step }) => 'source' in step ? [[step.ticket, step.payload] as const] : []));
  return steps.map((followed) => {
    const own = moments.filter(({ step, node }) => step === followed.number && node === followed.step.on);
    const [made] = own.flatMap((moment) => moment.made ?? []);
    const place = made === undefined || made.seal === null
      ? null
      : `${groupOf(followed.step.on)} ${made.seal.key} ${made.seal.nonce}`;
    const nonceOf = place === null ? null : wrapped.get(place) ?? null;
    if (place !== null && made !== undefined && nonceOf === null) wrapped.set(place, `${made.index}`);
    const source = steps.findLast(({ step, number }) => number < followed.number && provides(step, followed.step));
    const earlier = moments.filter(({ step }) => step < followed.number);
    const last = (node: string, ...ops: string[]): Moment | undefined =>
      earlier.findLast((moment) => moment.node === node && ops.includes(moment.op));
    const isRunning = (node: string): boolean => {
      const change = last(node, 'open', 'close', 'crash.now');
      return change?.op === 'open' && 'ok' in change.outcome;
    };
    const ofCall = momentsOfCall(followed.step, steps, earlier);
    return {
      followed, moments: own, nonceOf, name, isRunning,
      isUnanswered: stopped?.step === followed.number && stopped.node === followed.step.on && lacksValidAnswer(stopped),
      owner: source?.step.on,
      origin: moments.find(({ step }) => step === source?.number),
      acceptedIn: (log) => effectiveLog(followed.step.on, log)
        .flatMap((entry) => payloadOf(entry) ?? proposed.get(entry.by ?? '') ?? []),
      asked: askedIn(ofCall),
      hasReturned: repeatsResult(own, ofCall),
    };
  });
}

function momentsOfCall(step: Step, steps: readonly Followed[], moments: readonly Moment[]): Moment[] {
  if (!('call' in step)) return [];
  const ofCall = steps.filter((one) => 'call' in one.step && one.step.call === step.call).map(({ number }) => number);
  return moments.filter((moment) => ofCall.includes(moment.step));
}

interface CallReply { readonly next?: AdminNextMessage; readonly phase?: Phase; readonly answer?: CutoverAnswerMessage }

const replyOf = ({ outcome }: Moment): CallReply => outcome['ok'] ?? {};

function askedIn(ofCall: readonly Moment[]): readonly string[] {
  const next = ofCall.flatMap((moment) => replyOf(moment).next ?? []).at(-1);
  return next?.is === 'probes' ? next.members : [];
}

/** The result of an RPC or of a barrier that has ended, as JSON. A barrier can go on after its caller's answer. */
function resultOf(moment: Moment): string | undefined {
  const { next, phase, answer } = replyOf(moment);
  if (next?.is === 'answer') return JSON.stringify(next);
  return phase === 'idle' && answer !== undefined ? JSON.stringify(answer) : undefined;
}

function repeatsResult(own: readonly Moment[], ofCall: readonly Moment[]): boolean {
  const results = new Set(ofCall.flatMap((moment) => resultOf(moment) ?? []));
  return own.length > 0 && own.every((moment) => moment.made === null && results.has(resultOf(moment) ?? ''));
}

function provides(earlier: Step, step: Step): boolean {
  if ('snapshot' in step) {
    return 'op' in earlier && earlier.op === 'snapshot.take' && earlier.snapshot === step.snapshot;
  }
  if (!('edit' in step) || !('edit' in earlier)) return false;
  return 'restore' in step.edit && 'keep' in earlier.edit && earlier.edit.keep === step.edit.restore;
}

/** Of an entry that the suite has written. */
export function payloadOf({ source }: Standing): Payload | undefined {
  if (source === undefined) return undefined;
  if ('sealed' in source) return source.sealed.payload;
  return 'plain' in source ? source.plain : undefined;
}

/**
 * The steps of a scenario that was played, as a person follows them: a sentence each, and the lines of a sequence diagram. What is
 * said of a step is what came of it.
 */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { CutoverAnswerMessage, Phase } from '../../protocol/leader-operations.js';
import type { AppliedMessage, FileRole, LogEntryMessage } from '../../protocol/operations.js';
import { reasonsOf } from '../scenarios/nodes.js';
import type { Moment, Played } from '../scenarios/played.js';
import { entryName } from '../../suite/scenarios/entry-names.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { groupOf } from '../../suite/scenarios/payloads.js';
import type { AdminOp, Edit, Step } from '../../suite/scenarios/schema.js';
import { compact } from '../../suite/scenarios/words.js';

/** One step as it went on one node. */
export interface Went {
  readonly followed: Followed;
  /** Its parts in their order; none where it was passed over, or not reached. */
  readonly moments: readonly Moment[];
  /** The earlier entry that was wrapped under the same key with the same nonce, where it appended one; null: no other. */
  readonly nonceOf: string | null;
}

/** The steps of a play. */
interface Run { readonly steps: readonly Went[] }

/** Each step with what was seen of it, on each of its nodes. */
export function wentBy(steps: readonly Followed[], { moments }: Played): Went[] {
  const wrapped = new Map<string, string>();
  return steps.map((followed) => {
    const own = moments.filter(({ step, node }) => step === followed.number && node === followed.step.on);
    const [made] = own.flatMap((moment) => moment.made ?? []);
    const place = made === undefined || made.seal === null ? null : `${groupOf(followed.step.on)} ${made.seal.key} ${made.seal.nonce}`;
    const nonceOf = place === null ? null : wrapped.get(place) ?? null;
    if (place !== null && made !== undefined && nonceOf === null) wrapped.set(place, made.entry);
    return { followed, moments: own, nonceOf };
  });
}

/** Something that happens. */
export interface Beat {
  /** Numbers of the steps of the scenario. */
  readonly from: number;
  readonly to: number;
  readonly says: string;
  /** Lines of the diagram. */
  readonly draws: readonly string[];
  /** What belongs together stands in one item of the list. */
  readonly kind: 'carries' | 'looks' | 'other';
}

type Op<Name> = Extract<Step, { op: Name }>;

/** The last outcome of a step; null where it was passed over. */
const outcomeOf = ({ moments }: Went): Moment['outcome'] | null => moments.at(-1)?.outcome ?? null;
const okOf = (went: Went): Readonly<Record<string, unknown>> | null => {
  const outcome = outcomeOf(went);
  return outcome !== null && 'ok' in outcome ? outcome['ok'] as Readonly<Record<string, unknown>> : null;
};

export const listed = (names: readonly string[]): string => names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
const code = (text: string): string => `\`${text}\``;
const because = (went: Went): string => reasonsOf(outcomeOf(went) ?? { ok: {} }).map(code).join(' and ');

/** Who asks, as the diagram calls them, and what for. */
export const CALLERS: Readonly<Record<Op<'propose'>['source'], readonly [who: string, what: string]>> = {
  'client-write': ['client', 'a client write'],
  'forwarded-write': ['client', 'a write that another node forwarded'],
  'lease-renewal': ['timer', 'a lease renewal'],
  'registration': ['self', 'its own registration as a writer'],
  'pre-registration': ['operator', 'the registration of a joining member'],
  'rotation': ['operator', 'a key rotation'],
  'storage-cutover': ['operator', 'the storage cutover'],
  'bootstrap': ['operator', 'the first keys'],
};

const PHASES: Readonly<Record<Phase, string>> = {
  idle: 'the gate is open', gated: 'the gate is closed', drained: 'the drain has ended', proposed: 'the cutover entry is proposed',
  applied: 'this node has applied the cutover entry', switched: 'the wrap switch is on',
};

function answerWords(answer: CutoverAnswerMessage): string {
  switch (answer.is) {
    case 'applied': return `*applied at ${answer.index}${answer.already ? ', before this call' : ''}*`;
    case 'not-appended': return `*not appended* (${answer.reasons.map(code).join(', ')})`;
    case 'unknown': return '*unknown*';
  }
}

/** The form of an entry, as a word before it. */
const FORMS: Readonly<Record<string, string>> = { plain: 'plaintext', sealed: 'wrapped', cutover: 'plaintext', empty: 'empty', other: 'in a form that its index does not allow' };

/** One step on one node. */
function tell(went: Went): Omit<Beat, 'from' | 'to'> {
  const { step } = went.followed;
  const { on } = step;
  const ok = okOf(went);
  const other = (says: string, ...draws: string[]): Omit<Beat, 'from' | 'to'> => ({ says, draws, kind: 'other' });
  if (!('op' in step)) return 'find' in step ? { says: '', draws: [], kind: 'looks' } : edited(step);
  switch (step.op) {
    case 'state': case 'snapshot.header': return { says: '', draws: [], kind: 'looks' };
    case 'open': return ok === null
      ? other(`${on} refuses to start${startWords(step)}: ${because(went)}.`, note(on, `refuses to start: ${plain(because(went))}`))
      : other(`${on} starts${startWords(step)}.`, note(on, 'starts'));
    case 'close': return other(`${on} is stopped.`, note(on, 'is stopped'));
    case 'compact':
      if (ok === null) return other(`${on} refuses to compact its log: ${because(went)}.`, note(on, 'does not compact'));
      return other(`${on} compacts its log: entries up to ${String(ok?.['through'])} are gone.`, note(on, `log compacted up to ${String(ok?.['through'])}`));
    case 'crash.now': return other(`${on} ${step.power === true ? 'loses power' : 'crashes'}.`, note(on, step.power === true ? 'loses power' : 'crashes'));
    case 'disk.fail': return other(`From now on, writes of the ${step.what} fail on ${on}.`, note(on, `writes of the ${step.what} fail`));
    case 'disk.heal': return other(`All writes work again on ${on}.`, note(on, 'writes work again'));
    case 'role': return lead(went, step, ok);
    case 'append': return carried(went, `${on} receives ${step.entries.map(code).join(', ')}`, []);
    case 'replicate': return carried(went, `${on} receives the log of ${step.from}`, [`${step.from}->>${on}: its log${step.to === undefined || step.to === 'last' ? '' : ` up to ${step.to}`}`]);
    case 'commit': return carried(went, '', []);
    case 'apply': return carried(went, '', []);
    case 'propose': {
      const [who, what] = CALLERS[step.source];
      const ask = who === 'self' ? `${on}->>${on}: ${what}` : `${who}->>${on}: ${what}`;
      if (ok === null) return other(`${on} refuses ${what}: ${because(went)}.`, ask, who === 'self' ? note(on, `refused: ${plain(because(went))}`) : `${on}--x${who}: ${plain(because(went))}`);
      return other(`${on} accepts ${what} (${code(step.ticket)}). It is not appended yet.`, `${ask} (${step.ticket})`);
    }
    case 'admit': {
      if (ok === null) return other(`${on} does not append ${code(step.ticket)}: ${because(went)}.`, note(on, `${step.ticket} refused: ${plain(because(went))}`));
      const form = `${FORMS[String(ok['form'])] ?? ''}${went.nonceOf === null ? '' : `, **with the nonce of ${code(went.nonceOf)}**`}`;
      return other(`${on} appends ${code(step.ticket)} at ${String(ok['index'])}, ${form}${step.entry === step.ticket ? '' : ` (${code(step.entry)})`}.`,
        note(on, `${String(ok['index'])}: ${step.entry}, ${plain(form)}`));
    }
    case 'cancel': return other(`The caller cancels ${code(step.ticket)}.`, note(on, `${step.ticket} is cancelled`));
    case 'transfer': return ok === null
      ? other(`The operator asks ${on} to transfer the leadership to ${step.to}. It refuses: ${because(went)}.`, `operator->>${on}: transfer the leadership to ${step.to}`, `${on}--xoperator: ${plain(because(went))}`)
      : other(`The operator asks ${on} to transfer the leadership to ${step.to}. It agrees.`, `operator->>${on}: transfer the leadership to ${step.to}`, `${on}->>${step.to}: leadership`);
    case 'drop': return other(`Raft drops ${code(step.ticket)}.`, note(on, `${step.ticket} is dropped`));
    case 'cutover.drop': return other('Raft drops the cutover entry.', note(on, 'the cutover entry is dropped'));
    case 'race': return other(`Writes race with the cutover on ${on}.`, note(on, 'writes race with the cutover'));
    case 'tick': return other(`${step.ms / 1000} seconds pass on ${on}.`, note(on, `${step.ms / 1000} s pass`));
    case 'snapshot.take':
      if (ok === null) return other(`${on} refuses to take a snapshot: ${because(went)}.`, note(on, 'takes no snapshot'));
      return other(`${on} takes a snapshot at ${String(ok?.['index'])} (${code(step.snapshot)}).`, note(on, `snapshot ${step.snapshot} at ${String(ok?.['index'])}`));
    case 'snapshot.install': return ok === null
      ? other(`${on} refuses to install ${code(step.snapshot)}: ${because(went)}.`, note(on, `refuses ${step.snapshot}: ${plain(because(went))}`))
      : other(`${on} installs ${code(step.snapshot)}.`, note(on, `installs ${step.snapshot}`));
    case 'members': case 'admin': case 'capability': case 'admin.poll': case 'admin.expire': case 'members.add': case 'sidecar.resync': return called(went, step);
    case 'cutover.begin': return begun(went, step, ok);
    case 'cutover.step': return stepped(went, step, ok);
    case 'cutover.poll': {
      const answer = ok?.['answer'] as CutoverAnswerMessage | undefined;
      const stands = answer === undefined ? PHASES[String(ok?.['phase']) as Phase] : `the answer is ${answerWords(answer)}`;
      return other(`The operator asks ${on} about ${code(step.call)}: ${stands}.`, ...answer === undefined ? [] : [`${on}-->>operator: ${plain(answerWords(answer))}`]);
    }
    case 'cutover.expire': {
      const answer = ok?.['answer'] as CutoverAnswerMessage | undefined;
      const told = answer === undefined ? '' : `: the answer is ${answerWords(answer)}`;
      return other(`The operator cancels ${code(step.call)}${told}.`, `operator--x${on}: cancels${answer === undefined ? '' : ` (${plain(answerWords(answer))})`}`);
    }
  }
}

/** How a start differs from the usual one. */
function startWords({ as, fails }: Op<'open'>): string {
  const options = as === undefined ? '' : ` with ${code(compact(as).slice(1, -1).replaceAll('"', ''))}`;
  return fails === undefined ? options : `${options} on a disk where each ${code(fails)} fails`;
}

/** What a call of the operator comes to. */
function called(went: Went, step: Extract<Step, { op: AdminOp }>): Omit<Beat, 'from' | 'to'> {
  const { on } = step;
  const next = okOf(went)?.['next'] as AdminNextMessage | undefined;
  const other = (says: string, ...draws: string[]): Omit<Beat, 'from' | 'to'> => ({ says, draws, kind: 'other' });
  const needs = next === undefined ? because(went) : nextWords(next);
  const ofCall = needs.replace(/^its /, 'the call\'s ').replace(/^it /, 'the call ');
  const comes = `${on}-->>operator: ${plain(needs)}`;
  switch (step.op) {
    case 'members': {
      const members = listed([...step.voters, ...(step.learners ?? []).map((node) => `${node} (learner)`)]);
      return other(`The members are ${members}${step.pending === true ? ', and a change is pending' : ''}.`, note(on, `members: ${members}`));
    }
    case 'admin': return other(`The operator calls \`${step.rpc}\` on ${on} (${code(step.call)}): ${needs}.`, `operator->>${on}: ${step.rpc}`, comes);
    case 'members.add': return other(`The operator asks ${on} whether ${step.member} may join (${code(step.call)}): ${needs}.`, `operator->>${on}: may ${step.member} join?`, comes);
    case 'capability': return other(`${step.of ?? 'Every member that was asked'} reports its capabilities: ${ofCall}.`, ...(step.of === undefined ? [] : [`${step.of}->>${on}: its capabilities`]), note(on, plain(needs)));
    case 'admin.poll': return other(`${code(step.call)} continues: ${needs}.`, comes);
    case 'admin.expire': return other(`The operator cancels ${code(step.call)}: ${needs}.`, `operator--x${on}: cancels`);
    case 'sidecar.resync': return other(`${on} copies the keys of the leader.`, note(on, 'copies the keys of the leader'));
  }
}

function nextWords(next: AdminNextMessage): string {
  switch (next.is) {
    case 'probes': return `it needs the capabilities of ${listed(next.members)}`;
    case 'ticket': return 'its entry waits to be appended';
    case 'waits': return next.cutover === undefined ? `it waits (${next.for})` : 'the barrier begins';
    case 'forward': return `it is forwarded to ${next.to}`;
    case 'answer': return `*${next.code}*${next.reasons === undefined ? '' : ` (${next.reasons.map(code).join(', ')})`}${next.response?.applied_index === undefined || next.outcome !== 'applied' ? '' : `, applied at ${next.response.applied_index}`}`;
  }
}

/** The files of a node by their roles. */
const FILES: Readonly<Record<FileRole, string>> = { sidecar: 'sidecar', identity: 'file with the identity of the log', log: 'log', fsm: 'state machine store' };

function edited(step: Extract<Step, { file: unknown }>): Omit<Beat, 'from' | 'to'> {
  const { on, file, edit } = step;
  const tells = (says: string, draws: string): Omit<Beat, 'from' | 'to'> => ({ says, draws: [note(on, draws)], kind: 'other' });
  const what = FILES[file];
  if ('remove' in edit) return tells(`${on} loses its ${what}.`, `loses its ${what}`);
  if ('keep' in edit) return tells(`The operator copies the ${what} of ${on}.`, `its ${what} is copied`);
  if ('restore' in edit) return tells(`The operator puts a copy in place of the ${what} of ${on}.`, `its ${what} is replaced by a copy`);
  if ('replace' in edit) return tells(`In the ${what} of ${on}, ${code(edit.replace.this)} becomes ${code(edit.replace.by)}.`, `its ${what} is changed`);
  return tells(`${editWords(edit, `the ${what} of ${on}`)}.`, `its ${what} is changed`);
}

function editWords(edit: Edit, file: string): string {
  if ('truncate' in edit) return `The suite truncates ${file} to ${edit.truncate} bytes`;
  if ('shorten' in edit) return `The suite removes the last ${edit.shorten} bytes of ${file}`;
  if ('flip' in edit) return `The suite flips a bit at offset ${edit.flip} of ${file}`;
  if ('empty' in edit) return `The suite empties ${file}`;
  if ('unreadable' in edit) return `The suite makes ${file} unreadable`;
  if ('pad' in edit) return `The suite puts ${edit.pad} spaces at the start of ${file}`;
  if ('rename' in edit) return `The suite renames ${file} to ${code(`NAME${edit.rename}`)}`;
  if ('temporary' in edit) return `The suite leaves a stale file ${code(`NAME${edit.temporary}`)} beside ${file}`;
  return `The suite overwrites ${file}`;
}

function lead({ followed }: Went, { on, is, entry }: Op<'role'>, ok: Readonly<Record<string, unknown>> | null): Omit<Beat, 'from' | 'to'> {
  const made = ok?.['entry'] as LogEntryMessage | undefined;
  if (is === 'follower') return { says: `${on} loses the leadership.`, draws: [note(on, 'loses the leadership')], kind: 'other' };
  if (made === undefined) return { says: `${on} does not become leader in term ${followed.term ?? '?'}.`, draws: [note(on, 'does not become leader')], kind: 'other' };
  return { says: `${on} becomes leader in term ${made.term}, and appends its no-op at ${made.index} (${code(entry ?? '')}).`, draws: [note(on, `leads in term ${made.term}<br/>${made.index}: empty`)], kind: 'other' };
}

function begun(went: Went, { on, call }: Op<'cutover.begin'>, ok: Readonly<Record<string, unknown>> | null): Omit<Beat, 'from' | 'to'> {
  const ask = `operator->>${on}: start the cutover (${call})`;
  if (ok === null) return { says: `The operator starts the cutover on ${on} (${code(call)}). It refuses: ${because(went)}.`, draws: [ask, `${on}--xoperator: ${plain(because(went))}`], kind: 'other' };
  const answer = ok['answer'] as CutoverAnswerMessage | undefined;
  if (answer !== undefined) return { says: `The operator starts the cutover on ${on} (${code(call)}). The answer is ${answerWords(answer)}.`, draws: [ask, `${on}-->>operator: ${plain(answerWords(answer))}`], kind: 'other' };
  return { says: `The operator starts the cutover on ${on} (${code(call)}): the barrier begins.`, draws: [ask, note(on, 'begins the barrier')], kind: 'other' };
}

function stepped(went: Went, { on, call }: Op<'cutover.step'>, ok: Readonly<Record<string, unknown>> | null): Omit<Beat, 'from' | 'to'> {
  if (ok === null) return { says: `${code(call)} is refused: ${because(went)}.`, draws: [note(on, `${call} refused`)], kind: 'other' };
  const entry = ok['entry'] as LogEntryMessage & { readonly form?: string } | undefined;
  const answer = ok['answer'] as CutoverAnswerMessage | undefined;
  const words = [
    ...entry === undefined ? [] : [`${on} appends the cutover entry at ${entry.index}${entry.form === 'cutover' ? ', plaintext' : ', wrapped'}`],
    ...entry === undefined && ok['waits'] === undefined && answer === undefined ? [PHASES[ok['phase'] as Phase]] : [],
    ...ok['waits'] === undefined ? [] : [`it waits (${String(ok['waits'])})`],
    ...answer === undefined ? [] : [`the answer is ${answerWords(answer)}`],
  ];
  return {
    says: `${code(call)} continues: ${words.join('; ')}.`, kind: 'other',
    draws: [
      ...entry === undefined ? [] : [note(on, `${entry.index}: cutover entry`)],
      ...answer === undefined ? [] : [`${on}-->>operator: ${plain(answerWords(answer))}`],
      ...entry === undefined && answer === undefined ? [note(on, `${call}: ${plain(words.join('; '))}`)] : [],
    ],
  };
}

/** A step of the suite as the consensus layer: what is appended, committed, applied, on one node. */
function carried(went: Went, words: string, draws: readonly string[]): Omit<Beat, 'from' | 'to'> {
  const { on } = went.followed.step;
  const sentences = [...words === '' ? [] : [words]];
  const lines = [...draws];
  for (const { op, outcome, commit, log } of went.moments) {
    const members = ('ok' in outcome ? outcome['ok'] : 'halted' in outcome ? outcome['halted'] : null) as Readonly<Record<string, unknown>> | null;
    if ('refused' in outcome) {
      sentences.push(`${on} refuses to ${op}: ${reasonsOf(outcome).map(code).join(' and ')}`);
      lines.push(note(on, `refuses to ${op}: ${reasonsOf(outcome).join(', ')}`));
    } else if ('halted' in outcome) {
      const { index } = outcome['halted'] as { readonly index: string };
      const entry = /^\d+$/.test(index) ? entryName(BigInt(index), log).replaceAll('"', '`') : 'an entry';
      sentences.push(`**${on} halts at ${entry}**: ${reasonsOf(outcome).map(code).join(' and ')}`);
      lines.push(note(on, `HALTS before ${index}`));
    } else if (op === 'commit') sentences.push(`${on} learns that entries up to ${commit} are committed`);
    else if (op === 'apply') {
      const rejected = (members?.['results'] as readonly AppliedMessage[] | undefined ?? [])
        .flatMap(({ index, refused }) => refused === undefined ? [] : `${index} (${refused.map(code).join(', ')})`);
      const rejects = rejected.length === 0 ? '' : `, and rejected ${listed(rejected)}`;
      sentences.push(`${on} has applied entries up to ${String(members?.['applied'])}${rejects}`);
      lines.push(note(on, `applies up to ${String(members?.['applied'])}`));
    }
  }
  return { says: sentences.map((sentence) => `${sentence}.`).join(' '), draws: lines, kind: 'carries' };
}

const note = (on: string, text: string): string => `Note over ${on}: ${text}`;
const plain = (markdown: string): string => markdown.replace(/[`*]/g, '');

/** The same words of several nodes in one sentence. */
function together(number: number, told: readonly (Omit<Beat, 'from' | 'to'> & { readonly on: string })[]): Beat {
  const same = new Map<string, string[]>();
  for (const { on, says } of told) {
    const general = says.replaceAll(`**${on} halts`, '**@ halts').replace(new RegExp(`(^|\\. )${on} `, 'g'), '$1@ ');
    same.set(general, [...same.get(general) ?? [], on]);
  }
  const says = [...same].map(([general, on]) => on.length === 1 ? general.replaceAll('@', on[0] ?? '') : plural(general).replaceAll('@', listed(on))).join(' ');
  return { from: number, to: number, says, draws: told.flatMap(({ draws }) => draws), kind: told[0]?.kind ?? 'other' };
}

const plural = (text: string): string => [['@ receives', '@ receive'], ['@ is ', '@ are '], ['@ learns', '@ learn'], ['@ has ', '@ have '], ['@ halts', '@ halt'], ['@ starts', '@ start'], ['@ refuses', '@ refuse'], ['@ crashes', '@ crash'], ['@ loses its', '@ lose their'], ['@ loses', '@ lose'], ['@ compacts its', '@ compact their']]
  .reduce((changed, [one = '', many = '']) => changed.replaceAll(one, many), text);

/** A replica that has halted refuses everything, and what lacks nothing is given nothing: neither is told of. */
const isOver = ({ moments }: Went): boolean => moments.every(({ op, outcome }) => op === 'replicate' || reasonsOf(outcome).includes('replica-halted'));

/** All of a run, step by step; what only looks says nothing, and what was passed over does not happen. */
export function beatsOf({ steps }: Run): Beat[] {
  const numbers = [...new Set(steps.map(({ followed }) => followed.number))];
  return numbers.flatMap((number) => {
    const told = steps.filter((went) => went.followed.number === number && went.moments.length > 0 && !isOver(went)).map((went) => ({ ...tell(went), on: went.followed.step.on }));
    return told.length === 0 ? [] : [together(number, told)];
  }).filter(({ kind }) => kind !== 'looks');
}

/** How many steps at the beginning only bring up the nodes, one leader, and the first keys. */
export function setUp({ steps }: Run): number {
  const keys = new Set(steps.flatMap(({ followed: { step } }) => 'op' in step && step.op === 'propose' && step.source === 'bootstrap' ? [step.ticket] : []));
  /** The first of each Raft group. */
  const leaders = new Map<string, string>();
  const brings = (step: Step): boolean => {
    if (!('op' in step)) return false;
    switch (step.op) {
      case 'open': case 'members': case 'commit': case 'apply': case 'replicate': case 'state': return true;
      case 'role': {
        const first = leaders.get(groupOf(step.on)) ?? step.on;
        leaders.set(groupOf(step.on), first);
        return step.is === 'leader' && first === step.on;
      }
      case 'propose': case 'admit': return keys.has(step.ticket);
      default: return false;
    }
  };
  const first = steps.find(({ followed: { step } }) => !brings(step));
  return first === undefined ? 0 : first.followed.number - 1;
}

/** Those steps in one sentence, without its full stop. */
export function broughtUp({ steps: all }: Run, to: number): string {
  const part = all.filter(({ followed: { number } }) => number <= to);
  const opened = [...new Set(part.flatMap(({ followed: { step } }) => 'op' in step && step.op === 'open' ? [step.on] : []))];
  const terms = part.flatMap(({ followed: { step, term } }) => 'op' in step && step.op === 'role' ? [{ on: step.on, term }] : []);
  const leaders = terms.filter(({ on }, at) => terms.findIndex((one) => one.on === on) === at);
  const group = part.flatMap(({ followed: { step } }) => 'op' in step && step.op === 'members' ? [listed([...step.voters, ...step.learners ?? []])] : []).at(-1);
  const keys = part.some(({ followed: { step } }) => 'op' in step && step.op === 'propose');
  const state = part.flatMap(({ moments }) => moments).flatMap(({ states }) => states).at(-1);
  return [
    `${listed(opened)} ${opened.length === 1 ? 'runs' : 'run'}`, ...leaders.map(({ on, term }) => `${on} leads in term ${term ?? 1}`),
    ...group === undefined || group === listed(opened) ? [] : [`the members are ${group}`],
    ...keys ? ['the log has the first keys'] : [], ...state === undefined || state.applied === '0' ? [] : [`entries up to ${state.applied} are applied`],
  ].join(', ');
}

/** What a step came to, to tell two runs apart by. */
export const cameTo = (went: Went): string => went.moments.length === 0 ? '' : tell(went).says;

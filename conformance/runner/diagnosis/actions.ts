/** What a step does, in words that need no answer of the store. step-narration.ts adds the answer. Pure. */
import { count } from '../../../spec/common/text.js';
import { editWords, FILES, payloadWords, startWords } from '../../suite/scenarios/input-words.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Went } from '../scenarios/step-context.js';
import { requestWords } from './writer-words.js';

export type Op<Name> = Extract<Step, { op: Name }>;

/** A sentence in Markdown, without its full stop. */
export function actionOf(went: Went): string {
  const { followed: { step, before }, name, owner } = went;
  const { on } = step;
  if ('find' in step) return `The suite searches the files of ${on}`;
  if ('file' in step) return editWords(step, name, owner)[0];
  switch (step.op) {
    case 'state': return `${on} reports its state`;
    case 'snapshot.header': return `${on} reports its snapshot header`;
    case 'compare': return `${on} is compared with a fresh node that applies the same log`;
    case 'relay': return `${on} sends a snapshot to a lagging peer, which relays it and gets it again`;
    case 'open': return `${on} starts${startWords(step)}`;
    case 'close': return `${on} is stopped`;
    case 'compact': return `${on} compacts its log`;
    case 'crash.now': return `${on} ${step.power === true ? 'loses power' : 'crashes'}`;
    case 'disk.fail': {
      const { from = 1 } = step;
      const when = from === 1 ? 'From now on' : `After ${count(from - 1, 'more write')}`;
      return `${when}, writes to the ${FILES[step.what]} fail on ${on}`;
    }
    case 'disk.heal': return `All writes work again on ${on}`;
    case 'role':
      if (step.is === 'leader') return `${on} becomes leader`;
      return before.role === 'leader' ? `${on} loses the leadership` : `${on} is a follower`;
    case 'append': return `${on} receives ${count(step.entries.length, 'entry', 'entries')}`;
    case 'replicate': return `${on} receives the log of ${step.from}`;
    case 'commit': return `${on} learns the commit index`;
    case 'apply': return `${on} applies entries`;
    case 'propose': return `${on} gets ${proposalWords(went, step)}`;
    case 'admit': return `${on} appends ${admittedWords(went, step)}`;
    case 'cancel': return `The caller cancels ${name(step.ticket)}`;
    case 'transfer': return `The operator asks ${on} to transfer the leadership to ${step.to}`;
    case 'drop': return `Raft drops ${name(step.ticket)}`;
    case 'cutover.drop': return 'Raft drops the cutover entry';
    case 'race': return `Writes race with the cutover on ${on}`;
    case 'preempt': return `Calls run concurrently on ${on}`;
    case 'tick': return `${step.ms === 1000 ? '1 second passes' : `${step.ms / 1000} seconds pass`} on ${on}`;
    case 'snapshot.take': return `${on} takes a snapshot`;
    case 'snapshot.install': return `${on} installs ${snapshotWords(went)}`;
    case 'members': {
      const pending = step.pending === true ? ', and a change is pending' : '';
      const groups = (step.groups ?? 1) === 1 ? '' : `; the node has ${step.groups} Raft groups`;
      return `The members are ${memberWords(step) || 'unknown'}${pending}${groups}`;
    }
    case 'admin': {
      const sends = step.forwarded === true ? 'Another node forwards' : 'The operator sends';
      return `${sends} ${name(step.call)} to ${on}${requestWords(on, step.request)}`;
    }
    case 'members.add': {
      const role = step.learner === true ? ' as a learner' : '';
      return `The operator asks ${on} to admit ${step.member}${role} (${name(step.call)})`;
    }
    case 'capability': return `${on} probes ${step.of ?? 'the members'}`;
    case 'admin.poll': return `${capital(name(step.call))} continues`;
    case 'admin.expire': case 'cutover.expire': return `The operator cancels ${name(step.call)}`;
    case 'sidecar.resync': return `${on} copies the keys of the leader`;
    case 'cutover.begin': return `The operator sends ${name(step.call)} to ${on}`;
    // The barrier of an RPC ends before the RPC itself returns.
    case 'cutover.step': return `${capital(name(step.call).replace(/.*Envelope.*/, 'the barrier of $&'))} continues`;
    case 'cutover.poll': return `The operator asks ${on} about ${name(step.call)}`;
  }
}

export const proposalWords = ({ name }: Went, { ticket, payload }: Op<'propose'>): string =>
  name(ticket, 'a') + payloadWords(payload);

export const admittedWords = ({ name }: Went, { ticket }: Op<'admit'>): string =>
  name(ticket).replace(/.* call\b/, 'the entry of $&');

export const snapshotWords = ({ owner }: Went): string => owner === undefined ? 'a snapshot' : `${owner}'s snapshot`;

export const memberWords = ({ voters, learners = [] }: Op<'members'>): string =>
  listed([...voters, ...learners.map((node) => `${node} (learner)`)]);

export const listed = (names: readonly string[]): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Names the proposals, calls and backups of a scenario by their kind, since a reader does not know its labels. Pure. */
import type { Caller } from '../../protocol/leader-operations.js';
import type { Step, WrittenStep } from './schema.js';

const PROPOSALS: Readonly<Record<Caller, string>> = {
  'client-write': 'client write',
  'forwarded-write': 'forwarded write',
  'lease-renewal': 'lease renewal',
  'registration': 'writer registration',
  'pre-registration': 'new-member registration',
  'rotation': 'key rotation',
  'storage-cutover': 'storage cutover',
  'bootstrap': 'key bootstrap',
};

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';

/** Backups have names of their own, which may equal those of proposals. */
export const backupLabel = (name: string): string => `backup ${name}`;

function labelsOf(step: Step | WrittenStep): [label: string, noun: string][] {
  if ('edit' in step && 'keep' in step.edit) return [[backupLabel(step.edit.keep), `${step.file} backup`]];
  if (!('op' in step)) return [];
  switch (step.op) {
    case 'propose': return [[step.ticket, PROPOSALS[step.source]]];
    case 'cutover.begin': return [[step.call, 'cutover call']];
    case 'admin': return [[step.call, `${step.rpc} call`]];
    case 'members.add': return [[step.call, 'add-member call']];
    default: return [];
  }
}

/**
 * "the client write" if the scenario has one, and "client write B" for the second of several. Calls of all kinds share
 * one sequence of letters, so that only one is "call B".
 */
export type LabelWords = (label: string, article?: 'a' | 'the') => string;

export function labelWords(steps: readonly (Step | WrittenStep)[]): LabelWords {
  const nouns = new Map(steps.flatMap(labelsOf));
  const all = [...nouns.values()];
  const lettered = [...nouns].filter(([, noun]) => all.indexOf(noun) !== all.lastIndexOf(noun));
  return (label, article = 'the') => {
    const noun = nouns.get(label) ?? 'proposal';
    const position = lettered.filter(([, other]) => sequenceOf(other) === sequenceOf(noun))
      .findIndex(([other]) => other === label);
    return position < 0 ? `${article} ${noun}` : `${noun} ${LETTERS[position] ?? position + 1}`;
  };
}

const sequenceOf = (noun: string): string => noun.endsWith(' call') ? 'call' : noun;

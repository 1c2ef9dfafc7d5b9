/** A counterexample as a person tells it: a sentence or two for each step, and the same as a sequence diagram. */
import { beginningOf, movesOf, type Move, type Told } from './moves.js';
import { otherStory } from './story-keys.js';

const FORMS: Readonly<Record<string, string>> = {
  'empty': 'the no-op of its term', 'plain': 'a plaintext entry', 'sealed': 'a wrapped entry', 'cutover': 'the cutover entry',
  'sealed-cutover': 'a wrapped cutover entry', 'stale': 'a cutover entry for a key that is not active', 'lease': 'a lease',
  'wrong': 'a request that the state machine refuses', 'none': 'data that are no proposal', 'damaged': 'a wrapped entry that is damaged on this disk',
};
const formOf = (form: string | undefined): string => FORMS[form ?? ''] ?? `an entry of the form ${form ?? 'unknown'}`;

/** The form of a proposal in words. */
const written = (form: string): string => form === 'plain' ? 'plaintext' : form === 'sealed' ? 'wrapped' : form;

const PROPOSALS: Readonly<Record<string, string>> = { write: 'client write', lease: 'lease renewal', admin: 'proposal of an operator' };
const proposal = (caller: string): string => PROPOSALS[caller] ?? caller;

const listed = (names: readonly string[]): string => names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;

/** Why a replica stops before an entry. */
function mismatch({ was }: Move): string {
  const index = was.applied + 1;
  const form = was.log[was.applied]?.f ?? '';
  const plainAbove = ['plain', 'lease', 'wrong', 'cutover', 'stale'].includes(form) && was.recorded !== 0 && index > was.recorded;
  return plainAbove ? `${formOf(form)}: it accepts only wrapped entries above the cutover at ${was.recorded}` : formOf(form);
}

function applied(move: Move): string {
  const { node, was, is } = move;
  switch (is.status) {
    case 'halted': return `${node} halts before entry ${was.applied + 1}, ${mismatch(move)}.`;
    case 'fed': return `${node} passes the wrapped bytes of entry ${is.applied} to its state machine, and the write in them is lost.`;
    case 'lost': return `${node} skips entry ${is.applied}, and counts it as applied.`;
    default: return `${node} applies entry ${is.applied}, ${formOf(was.log[was.applied]?.f)}${is.recorded !== was.recorded ? `, and records the cutover index ${is.recorded}` : ''}.`;
  }
}

const STARTS: Readonly<Record<string, string>> = {
  halted: ', and halts at an entry that it had applied before', refused: ', and the start is refused', twice: ', and applies entries a second time',
  forgot: ', and has lost its lease',
};

function tell(move: Move): string {
  const { node, was, is, before } = move;
  switch (move.does) {
    case 'Take': return `${node} accepts a ${proposal(move.caller)}, ${written(move.form)}. It is not appended yet.`;
    case 'Admit': return move.entry === null
      ? `${node} does not append the accepted ${proposal(move.caller)}.`
      : `${node} appends the ${proposal(move.caller)} as entry ${move.entry.index}, ${written(move.entry.f)}.`;
    case 'Cancel': return `The caller cancels the ${proposal(move.caller)} on ${node}.`;
    case 'Begin': return is.hold === move.call ? `An operator starts the cutover on ${node} (call ${move.call}). ${node} closes its gate.`
      : `An operator starts the cutover on ${node} (call ${move.call}). The answer is that it is applied already.`;
    case 'DrainStep': return Object.keys(was.waiting).length > 0
      ? `Call ${move.call} continues, although ${node} has accepted proposals that it has not appended.`
      : `Call ${move.call} finds nothing in flight on ${node}.`;
    case 'ProposeStep': return move.entry === null
      ? `Call ${move.call} ends on ${node}: its cutover entry is not appended.`
      : `Call ${move.call} appends ${formOf(move.entry.f)} on ${node}, as entry ${move.entry.index}.`;
    case 'WaitStep': {
      const entry = before.call[move.call - 1]?.entry ?? 0;
      if (was.applied < entry) return `Call ${move.call} continues, although ${node} has not applied entry ${entry}.`;
      return is.recorded === 0
        ? `Call ${move.call} ends on ${node}: its entry was applied, and had no effect.`
        : `Call ${move.call} sees that ${node} has applied entry ${entry}.`;
    }
    case 'SwitchStep': return was.wraps ? `Call ${move.call} finds that the wrap switch of ${node} is on.`
      : is.wraps ? `Call ${move.call} turns the wrap switch of ${node} on.` : `Call ${move.call} leaves the wrap switch of ${node} off.`;
    case 'OpenStep': return `Call ${move.call} answers "applied"${was.hold !== 0 && is.hold === 0 ? `, and opens the gate of ${node}` : ''}.`;
    case 'Expire': {
      const gate = was.hold === 0 ? '' : is.hold === 0 ? ', and the gate opens' : ', and the gate stays closed';
      return `The operator stops waiting for call ${move.call} on ${node}${gate}.`;
    }
    case 'Apply': return applied(move);
    case 'Restart': return `${node} crashes and starts again${STARTS[is.status] ?? ''}.`;
    case 'CrashInApply': return `${node} crashes between the two durable writes of the cutover entry, and starts again${STARTS[is.status] ?? ''}.`;
    case 'Install': {
      const snapshot = `a snapshot${move.from === null ? '' : ` of ${move.from}`} with all entries up to ${is.applied}`;
      return `${node} installs ${snapshot}, and ${is.recorded === 0 ? 'has no cutover' : `has the cutover index ${is.recorded}`}.`;
    }
    case 'Elect': {
      const votes = move.voters.length === 0 ? '' : ` with the vote of ${listed(move.voters)}`;
      return `${node} is elected in term ${is.term}${votes}, and appends its no-op as entry ${is.log.length}.`;
    }
    case 'Depose': {
      const cut = was.log.length >= is.log.length ? `, and keeps the first ${is.log.length - 1} of its ${was.log.length} entries` : '';
      return `Another node leads in term ${is.term}. ${node} follows it${cut}.`;
    }
    case 'StepDown': return `${node} hears of term ${is.term}, and follows. It keeps its log.`;
    case 'LoseTail': return `${node} crashes and loses the last ${was.log.length - is.log.length} of its ${was.log.length} entries, which were not synced. It starts again.`;
    case 'Replicate': return `${node} receives entry ${move.entry.index} from ${move.from}, ${formOf(move.entry.f)}.`;
    case 'Commit': return move.from === move.to ? `Entry ${move.to} is committed.` : `Entries ${move.from} to ${move.to} are committed.`;
    case 'Deliver': return `Entry ${move.entry.index} is committed, ${formOf(move.entry.f)}.`;
  }
}

/** What is told of each step. */
export const story = (trace: Told): string[] => otherStory(trace.states) ?? movesOf(trace).map(tell);

/** Can the trace be told as a story? Not if a module of the user has other actions or variables, and not if it is a trace of `install`. */
export function hasStory(trace: Told): boolean {
  try {
    return story(trace).length > 0;
  } catch {
    return false;
  }
}

/** The same as a sequence diagram for Mermaid. */
export function sequenceDiagram(trace: Told): string {
  const other = otherStory(trace.states);
  if (other !== null) return ['sequenceDiagram', '  participant n1', ...other.map((sentence) => `  Note over n1: ${sentence.replace(/[;#]/g, ',')}`)].join('\n');
  const nodes = Object.keys(beginningOf(trace).node).sort();
  const all = nodes.length > 1 ? `${nodes[0] ?? ''},${nodes.at(-1) ?? ''}` : nodes[0] ?? '';
  const lines = movesOf(trace).map((move) => {
    if (move.does === 'Replicate') return `  ${move.from}->>${move.node}: entry ${move.entry.index}, ${formOf(move.entry.f)}`;
    if (move.does === 'Install' && move.from !== null) return `  ${move.from}->>${move.node}: a snapshot up to ${move.is.applied}`;
    return `  Note over ${move.does === 'Commit' || move.does === 'Elect' ? all : move.node}: ${tell(move).replace(/[;#]/g, ',')}`;
  });
  return ['sequenceDiagram', ...nodes.map((node) => `  participant ${node}`), ...lines].join('\n');
}

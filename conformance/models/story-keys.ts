/**
 * Counterexamples of the models whose states are not those of tla/Replica.tla, as a person tells them: `keys` and `groups`, and `members` in a file of its own.
 */
import { z } from 'zod';
import { membersSentence, membersState } from './story-members.js';

const keysState = z.object({
  node: z.record(z.string(), z.object({
    applied: z.number(), epoch: z.number(), status: z.string(), active: z.number(), step: z.number(),
  })),
  image: z.unknown(),
  log: z.array(z.object({ f: z.string(), k: z.number(), e: z.number(), c: z.number() })),
});
type KeysState = z.infer<typeof keysState>;

const groupsState = z.object({
  node: z.record(z.string(), z.object({ applied: z.record(z.string(), z.number()), status: z.string() })), log: z.record(z.string(), z.array(z.string())),
});
type GroupsState = z.infer<typeof groupsState>;

const FORMS: Readonly<Record<string, string>> = {
  bootstrap: 'the bootstrap', rotation: 'a rotation of the Raft key', cutover: 'the cutover entry', empty: 'the no-op of a term', registration: 'a registration of the node', write: 'a write',
  plain: 'a plaintext entry', sealed: 'a wrapped entry',
};
const formOf = (form: string | undefined): string => FORMS[form ?? ''] ?? form ?? 'nothing';

function keysSentence(action: string, before: KeysState, after: KeysState): string {
  const [name = '', is] = Object.entries(after.node)[0] ?? [];
  const was = before.node[name];
  if (is === undefined || was === undefined) return action;
  const last = after.log.at(-1);
  const nonce = last !== undefined && last.c !== 0 ? `, wrapped under key ${last.k} with the nonce (${last.e}, ${last.c})` : '';
  const finishes = [4, 5, 6].includes(was.step) ? 'finishes the install, and ' : '';
  const key = is.active === 0 ? '' : ` under key ${is.active}`;
  const starts = is.status === 'refused' ? 'its start is refused' : `it ${finishes}starts with epoch ${is.epoch}${key}`;
  switch (action) {
    case 'Apply': {
      const entry = before.log[was.applied]?.f;
      const raised = is.epoch === was.epoch ? '' : `, and raises its epoch from ${was.epoch} to ${is.epoch}`;
      const rotated = is.active === was.active ? '' : `, and now has epoch ${is.epoch}${key}`;
      return is.status === 'halted' ? `${name} halts before ${was.applied + 1}, ${formOf(entry)}.` : `${name} applies ${is.applied}, ${formOf(entry)}${raised}${rotated}.`;
    }
    case 'Restart': return `${name} crashes; ${starts}.`;
    case 'LoseStore': return `${name} crashes and loses its store, but not its sidecar; ${starts}.`;
    case 'PutBack': return `${name} crashes, and its disk is restored from an image; ${starts}.`;
    case 'TakeImage': return `An image of the disk of ${name} is taken.`;
    case 'FetchKeys': return `${name} refuses a snapshot, and fetches the keys that it lacks.`;
    case 'Install4Copy': return `${name} stores a copy of a snapshot with all entries up to ${after.log.length}.`;
    case 'Install5Sidecar': return `${name} writes its sidecar for the snapshot, with key ${is.active} active.`;
    case 'Install6Log': return `${name} discards its log.`;
    case 'Install7Store': return `${name} replaces its store by the snapshot.`;
    case 'Install8Memory': return `${name} completes the install, with epoch ${is.epoch}${key}.`;
    case 'Elect': return `${name} is elected, and appends the no-op of its term at ${after.log.length}.`;
    case 'Register': return `${name} registers epoch ${last?.e ?? 0} at ${after.log.length}${nonce}.`;
    case 'Write': return `${name} appends a write at ${after.log.length}${nonce}.`;
    case 'Deliver': return `Another leader appends ${formOf(last?.f)} at ${after.log.length}.`;
    default: return action;
  }
}

function groupsSentence(action: string, before: GroupsState, after: GroupsState): string {
  const group = Object.keys(after.log).find((one) => after.log[one]?.length !== before.log[one]?.length);
  if (group !== undefined) return `The leader of group ${group} appends ${formOf(after.log[group]?.at(-1))} at ${after.log[group]?.length ?? 0}.`;
  const [name = '', is] = Object.entries(after.node).find(([one, now]) => JSON.stringify(now) !== JSON.stringify(before.node[one])) ?? [];
  const of = Object.keys(is?.applied ?? {}).find((one) => is?.applied[one] !== before.node[name]?.applied[one]);
  const came = is?.status === 'halted' ? ', and halts' : is?.status === 'fed' ? ', and passes its wrapped bytes to the state machine' : '';
  return action === 'Restart' ? `${name} crashes, and starts again${came}.` : of === undefined ? `${name} reaches an entry in a form that its index does not allow${came}.`
    : `${name} applies ${is?.applied[of] ?? 0} of group ${of}, ${formOf(after.log[of]?.[(is?.applied[of] ?? 0) - 1])}${came}.`;
}

/** What tells the steps of a model whose states are such; null where they are not. */
export function otherStory(states: readonly { readonly action: string | null; readonly variables: unknown }[]): string[] | null {
  const told = <State>(schema: z.ZodType<State>, tell: (action: string, before: State, after: State) => string): string[] | null => {
    const parsed = states.map(({ variables }) => schema.safeParse(variables));
    const all = parsed.flatMap(({ data }) => data === undefined ? [] : [data]);
    if (all.length < states.length) return null;
    return states.slice(1).map(({ action }, at) => tell(action ?? '', all[at] as State, all[at + 1] as State));
  };
  return told(keysState, keysSentence) ?? told(groupsState, groupsSentence) ?? told(membersState, membersSentence);
}

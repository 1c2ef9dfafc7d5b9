/**
 * Implements `Store` from the cluster file: with a shell command per call, HTTP, the Redis protocol, or a client
 * program.
 */
import { setTimeout as after } from 'node:timers/promises';
import { shellQuote } from '../../../spec/common/text.js';
import { ClientProgram, type Answer } from './client-program.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import type { Call } from '../config/schema.js';
import { patient } from '../cluster/patience.js';
import type { Values } from '../config/placeholders.js';
import { tellingLine } from '../cluster/log-lines.js';
import { failover } from './failover.js';
import { urlClient } from './url-client.js';
import type { Store, Told } from './store-calls.js';

/** The timeouts of reads and writes, and of the operator's calls. */
const ANSWER_MS = { value: 15_000, operator: 30_000 };

/**
 * @param refused receives the error of each failed read or write
 * @param at the only node for reads and writes; with null they rotate through all nodes
 */
export function storeOf(cluster: Cluster, refused: (said: string) => void = () => {}, at: Member | null = null): Store {
  const { file } = cluster;
  const byUrl = urlClient(cluster, refused, at);
  const reached = (nth: number): Values => at === null ? cluster.beginningWith(nth) : cluster.only([at]);
  const { client } = file;
  // One program per node, each with a different first address, so that calls reach all nodes.
  const programs = client === undefined || byUrl !== null ? [] : Array.from({ length: at !== null ? 1 : Math.max(cluster.members.length, 1) }, (_, nth) => new ClientProgram(cluster, client, () => reached(nth)));
  let turn = 0;
  const cutoverMs = (file.cutover_seconds ?? ANSWER_MS.operator / 1000) * 1000;
  const command = async (text: string, more: Readonly<Record<string, string>> = {}, ms?: number): Promise<Told & { readonly stdout: string; readonly output: string }> => {
    const { code, stdout, output, late } = await cluster.run(text, undefined, more, ms);
    return { done: code === 0, said: late ? 'no answer in time' : `exit code ${code}: ${tellingLine(output)}`, stdout, output };
  };
  /** Calls the client program. Null means that the command in the cluster file has to make this call. */
  const program = async (name: Call, call: object, ms: number, nth = 0): Promise<Answer | null> => {
    if (programs.length === 0 || file.client_for?.includes(name) === false) return null;
    const answer = await programs[nth % programs.length]?.ask(call, ms) ?? { ok: false, error: 'no answer' };
    return answer.unsupported === true && file[name] !== undefined ? null : answer;
  };
  const toldBy = ({ ok, error }: Answer): Told => ({ done: ok === true, said: ok === true ? 'done' : String(error ?? 'the client did not say why') });
  const operator = async (name: 'cutover' | 'lead' | 'encrypt_storage', id = '', ms = ANSWER_MS.operator): Promise<Told> => {
    const answer = await program(name, { [name]: name === 'lead' ? id : true }, patient(ms));
    return answer === null ? await command(file[name] ?? '', { id }, ms) : toldBy(answer);
  };
  const done = ({ done: stored, said }: Told): boolean => {
    if (!stored) refused(said);
    return stored;
  };
  const readAt = async (nth: number, key: string): Promise<string | null | undefined> => {
    const answer = await program('read', { read: key }, ANSWER_MS.value, nth);
    if (answer !== null) return !done(toldBy(answer)) ? undefined : typeof answer.value === 'string' ? answer.value : null;
    const { done: ended, said, stdout, output } = await command(file.read ?? '', { ...reached(nth), key: shellQuote(key) });
    if (file.absent !== undefined && output.includes(file.absent)) return null;
    const value = stdout.trimEnd();
    return !done({ done: ended, said }) ? undefined : value === '' && file.absent === undefined ? null : value;
  };
  const firstAnswer = failover();
  return {
    cutover: () => operator('cutover', '', cutoverMs),
    encryptStorage: () => operator('encrypt_storage'),
    loneClient: async (at) => {
      const only = at === null ? {} : cluster.only([at]);
      const own = client === undefined || byUrl !== null || file.client_for?.includes('cutover') === false ? null : new ClientProgram(cluster, client, () => only);
      // Start the process now, so that the later request is not delayed.
      await own?.ask({ leader: true }, ANSWER_MS.value);
      return async (leaves) => {
        const ms = patient(cutoverMs);
        const told = own?.ask({ cutover: true }, ms).then((answer) => answer?.unsupported === true ? null : toldBy(answer ?? { error: 'no answer' }));
        const byCommand = async (): Promise<Told> => {
          const running = cluster.start(file.cutover ?? '', only);
          void left.then(() => running.signal('SIGKILL'));
          const { code } = await running.ended;
          return { done: code === 0, said: `exit code ${code}: ${tellingLine(running.output)}` };
        };
        const left = after(leaves === 0 ? ms : leaves, { done: false, said: leaves === 0 ? 'no answer in time' : 'no answer, since the client was killed' }, { ref: false });
        const answer = await Promise.race([(async () => await told ?? await byCommand())(), left]);
        own?.running?.signal('SIGKILL');
        return answer;
      };
    },
    lead: (id) => operator('lead', id),
    leader: async () => {
      if (file.leader === undefined) return null;
      const answer = await program('leader', { leader: true }, ANSWER_MS.value);
      return answer === null ? (await command(file.leader)).stdout.trim() || null : typeof answer.value === 'string' ? answer.value : null;
    },
    witness: (members) => {
      const only = cluster.only(members);
      const own = client === undefined || byUrl !== null || file.client_for?.includes('leader') === false ? null : new ClientProgram(cluster, client, () => only);
      return {
        ask: async () => {
          const answer = await own?.ask({ leader: true }, ANSWER_MS.value) ?? null;
          if (own === null || answer?.unsupported === true) return (await command(file.leader ?? '', only)).stdout.trim() || null;
          return typeof answer?.value === 'string' ? answer.value : null;
        },
        end: () => own?.running?.signal('SIGKILL'),
      };
    },
    end: () => { for (const { running } of programs) running?.signal('SIGKILL'); },
    ...byUrl ?? {
      write: async (key, value) => {
        const answer = await program('write', { write: key, value }, ANSWER_MS.value, turn += 1);
        return done(answer === null ? await command(file.write ?? '', { ...reached(turn), key: shellQuote(key), value: shellQuote(value) }) : toldBy(answer));
      },
      read: (key, anyNode = false) =>
        anyNode && at === null ? firstAnswer(cluster.members.length, (nth) => readAt(nth, key)) : readAt(turn += 1, key),
    },
  };
}

/**
 * Searches all files of the nodes behind a scenario for texts of clients that have to be encrypted there (I15).
 *
 * A text counts only where an honest store cannot have it in plaintext: the node names both cutovers (or that of the log, if
 * its adapter declares `stateEncrypted`), the entry of the text is above them, no
 * plaintext entry has it, and the suite has not edited the files of the node.
 */
import type { HelloReply } from '../../protocol/messages.js';
import type { StateMessage } from '../../protocol/operations.js';
import { randomTextsOf } from '../../suite/scenarios/expand.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { groupOf } from '../../suite/scenarios/payloads.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Broken, Searched } from '../cluster/violation.js';
import type { Moment, Played } from '../cluster/played.js';
import { filesOf } from '../cluster/files.js';
import { formsOf } from '../../shared/text-forms.js';

/** A text that has to be encrypted on a node, with its entry. */
interface Due { readonly text: string; readonly entry: Standing }

/** Null: there was nothing to search for. The nodes are closed then. @throws NotDriven, Interrupted */
export async function searchDisks(scenario: Scenario, followed: readonly Followed[], { moments, stopped }: Played, { nodes, running }: Cluster): Promise<Searched | null> {
  const texts = randomTextsOf(scenario);
  const edited = new Set<string>(followed.flatMap(({ step }) => 'file' in step && !('keep' in step.edit) ? [step.on] : []));
  const last = new Map(moments.flatMap(({ node, states }) => states.length === 0 || edited.has(node) ? [] : [[node, states.at(-1) as StateMessage] as const]));
  const due = texts.length === 0 || stopped !== null ? [] : [...last].map(([node, state]) => ({ node, due: dueOn(node, cutoversOf(state, nodes.hello), moments, texts) })).filter((one) => one.due.length > 0);
  if (due.length === 0) return null;
  for (const node of running.keys()) if ('stop' in await nodes.ask('close', {}, node)) return null;
  let files = 0;
  for (const { node, due: wanted } of due) {
    const disk = filesOf(nodes, node);
    for (const path of await disk.list()) {
      const bytes = await disk.read(path);
      files += 1;
      const found = wanted.find(({ text }) => formsOf(text).some((form) => bytes.includes(form)));
      if (found !== undefined) return { broken: leak(node, path, found.entry, followed.at(-1)?.number ?? 1) };
    }
  }
  return files === 0 ? null : { broken: null };
}

const leak = (node: string, path: string, { index }: Standing, step: number): Broken => ({
  step, node, op: 'close', expected: `no value of a client in plaintext on the disk, from the entries above both cutovers`,
  got: `${path} has the plaintext of the write at ${index} (if it is a key there: text.encode must make it a value)`,
});

/** The indexes above which the log and the state are encrypted; 0: not known to be. */
interface Cutovers { readonly raft: bigint; readonly storage: bigint }

const cutoversOf = ({ cutover, sidecar }: StateMessage, { stateEncrypted }: HelloReply): Cutovers =>
  ({ raft: BigInt(cutover ?? 0), storage: BigInt((stateEncrypted === true ? cutover : sidecar?.storage_cutover) ?? 0) });

function dueOn(node: string, { raft, storage }: Cutovers, moments: readonly Moment[], texts: readonly string[]): Due[] {
  if (raft === 0n || storage === 0n) return [];
  const entries = new Map(moments.flatMap(({ node: on, log, made }) => [...log ?? [], ...made === null ? [] : [made]].map((entry) => [entry, groupOf(on)] as const)));
  return texts.flatMap((text) => {
    const having = [...entries].filter(([{ plain }]) => plain !== null && Buffer.from(plain, 'hex').includes(text));
    const counts = having.every(([{ sealed, index }, group]) => sealed && index > raft && index > storage && group === groupOf(node));
    return counts && having[0] !== undefined ? [{ text, entry: having[0][0] }] : [];
  });
}

/**
 * The dialogues of a guide: requests with their replies, as they stand on its page, held with an adapter.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { LeaderAnswers } from '../../conformance/protocol/coherence.js';
import { isOperation, type OperationName } from '../../conformance/protocol/operations.js';
import type { Adapter } from './adapter-process.js';

type Message = Readonly<Record<string, unknown>>;

type Dialogue = readonly (readonly [asked: Message, shown: Message])[];

export const dialoguesOf = (page: string): readonly Dialogue[] => [...readFileSync(join(packageRoot(), page), 'utf8').matchAll(/```text\n((?:→ .*\n← .*\n)+)```/g)]
  .map(([, text = '']) => text.trim().split('\n').map((line) => JSON.parse(line.slice(2)) as Message))
  .map((messages) => messages.flatMap((asked, at): [Message, Message][] => at % 2 === 0 ? [[asked, messages[at + 1] ?? {}]] : []));

/** What the guide leaves out stands there as `…`, and may be anything. As a last item or a field, it stands for all the rest. */
function withoutOmissions(shown: unknown, said: unknown): unknown {
  if (shown === '…') return shown;
  if (Array.isArray(said)) {
    const items = Array.isArray(shown) && shown.at(-1) === '…' ? said.slice(0, shown.length) : said;
    return items.map((item, at) => withoutOmissions((shown as unknown[] | undefined)?.[at], item));
  }
  if (typeof said !== 'object' || said === null) return said;
  if (typeof shown === 'object' && shown !== null && '…' in shown) {
    const fields = Object.entries(shown).map(([name, value]) => [name, withoutOmissions(value, (said as Message)[name])]);
    return Object.fromEntries(fields);
  }
  return Object.fromEntries(Object.entries(said).map(([name, value]) => [name, withoutOmissions((shown as Message | undefined)?.[name], value)]));
}

/** Each reply has to be the one that is shown. */
export async function hold(t: ExecutionContext, adapter: Adapter, dialogue: Dialogue, answers = new LeaderAnswers()): Promise<void> {
  for (const [{ op, args, node }, shown] of dialogue) {
    const said = { ...await adapter.ask(String(op), args as object, String(node)) } as Message & { refused?: object };
    if (said.refused !== undefined) delete (said.refused as { detail?: string }).detail;
    t.deepEqual({ ...withoutOmissions(shown, said) as object, id: shown['id'] }, shown, `${String(op)} ${JSON.stringify(args)}`);
    if (said['ok'] !== undefined && isOperation(String(op))) t.is(answers.problem(op as OperationName, args as Message, said['ok'] as Message), null);
  }
}

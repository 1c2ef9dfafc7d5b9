/** The cutover of a group under load, whose leader dies after any of its six steps: it is complete then, or has changed nothing, and no caller was told otherwise. */
import test from 'ava';
import { decodeProposal } from '../../../src/base/proposal-envelope.js';
import { ReplicaLog } from '../../../src/base/replica-log.js';
import type { AdminAnswer } from '../../../src/6E-1/admin-answers.js';
import { tellingSteps } from '../../tools/kills/steps.js';
import { proposer, TestGroup, text } from '../../support/groups.js';
import { sound } from '../../support/replica-logs.js';

const WRITERS = 4;
/** By then the messages of a step have gone. */
const LATER_MS = 10;

/** What the log of a member that is down has after its cutover entry that is plain, and before it that is not. */
async function misplaced(group: TestGroup, name: string, cutover: bigint): Promise<readonly bigint[]> {
  const store = await group.store(name);
  const log = await ReplicaLog.open(store);
  const found: bigint[] = [];
  for await (const entries of log.entries(log.first, log.last)) {
    for (const { index, type, data } of entries) {
      if (type === 'normal' && data.length > 0 && (decodeProposal(data).payload[0] === 1) !== index > cutover) found.push(index);
    }
  }
  await store.close();
  return found;
}

/** Each of them in a group of its own; `later`: the messages of the step have gone by then. */
const DEATHS = [['gated'], ['drained'], ['proposed'], ['proposed', 'later'], ['applied'], ['switched'], ['idle']] as const;

for (const [phase, later] of DEATHS) {
  test(`the leader dies when a cutover is ${phase}${later === undefined ? '' : ', and the others have heard of it'}`, async (t) => {
    let dies: ((name: string) => void) | null = null;
    const group = await TestGroup.start(undefined, {}, (name) => tellingSteps(sound, (taken) => { if (taken === phase) dies?.(name); }));
    const first = await group.leader();
    await group.bootstrap(first);

    // Writers go to the current leader, and remember what was acknowledged.
    const acknowledged = new Map<string, string>();
    let writes = true;
    t.teardown(() => { writes = false; });
    const writers = Array.from({ length: WRITERS }, async (_, writer) => {
      for (let at = 0; writes; at += 1) {
        const node = group.up.find(({ standing }) => standing.role === 'leader');
        const [key, value] = [`w${writer}.${at % 7}`, `${at}`];
        try {
          await (node === undefined ? Promise.reject(new Error('no leader')) : group.asked(node.name, node.put({ key: text(key), value: text(value) })));
          acknowledged.set(key, value);
        } catch {
          // It may be there or not, and is not looked for.
          acknowledged.delete(key);
          await new Promise((resolve) => { setImmediate(resolve); });
        }
      }
    });

    let told: AdminAnswer | null = null;
    const died = new Promise<void>((resolve) => {
      dies = (name) => {
        dies = null;
        const die = (): void => {
          group.kill(name);
          resolve();
        };
        if (later === undefined) die();
        else group.after(LATER_MS, die);
      };
    });
    // A process that is dead by then gives no answer.
    void group.node(first).admin('EnableRaftEnvelope', proposer(first), new AbortController().signal).then((answer) => { if (group.up.some(({ name }) => name === first)) told = answer; }, () => {});
    await group.during(died);

    const second = await group.leader();
    t.not(second, first);
    await group.put(second, 'after', 'the death');
    const before = await recorded(group, second);
    if (told !== null) t.true(before > 0n, 'it was told to be done');
    if (phase === 'gated' || phase === 'drained') t.is(before, 0n);
    if (phase === 'applied' || phase === 'switched' || phase === 'idle') t.true(before > 0n);

    // A second call, made when all members answer, comes to the same end.
    await group.open(first);
    const again = await group.ask(second, 'EnableRaftEnvelope', proposer(second));
    t.is(again.code, 'OK');
    const cutover = await recorded(group, second);
    if (before > 0n) t.is(cutover, before);
    writes = false;
    await group.during(Promise.all(writers));
    for (const name of group.names) {
      for (const [key, value] of acknowledged) t.is(await group.read(name, key), value, `${key} at ${name}`);
      t.is(await recorded(group, name), cutover, name);
    }
    await group.close();
    for (const name of group.names) t.deepEqual(await misplaced(group, name, cutover), [], name);
  });
}

/** The cutover index as a member has it in its sidecar. */
async function recorded(group: TestGroup, name: string): Promise<bigint> {
  const answer = await group.ask(name, 'GetSidecarState', {});
  return answer.is === 'response' ? answer.response.raftEnvelopeCutoverIndex : 0n;
}

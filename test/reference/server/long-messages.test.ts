/** Messages between members that are too long for one call: their parts are joined, and never those of two messages. */
import test from 'ava';
import type { GroupNode } from '../../../src/group/group-node.js';
import { groupHandlers } from '../../../src/server/group.js';
import type { PeerNetwork } from '../../../src/server/peers.js';
import type { GroupCalls } from '../../../src/server/services.js';

/** What a member hands to its core of these calls of n2. */
async function received(...calls: readonly (readonly [number: bigint, parts: readonly string[], how?: { readonly continues?: boolean; readonly unfinished?: boolean }])[]): Promise<readonly string[]> {
  const messages: string[] = [];
  const node = { receive: (message: Uint8Array) => { messages.push(Buffer.from(message).toString()); }, standing: { leader: null } } as unknown as GroupNode;
  const { Send } = groupHandlers(node, { self: 'n1', heard: () => {} } as unknown as PeerNetwork);
  for (const [number, parts, { continues = false, unfinished = false } = {}] of calls) {
    const request: GroupCalls['Send']['request'] = {
      from: 'n2', to: 'n1', addresses: [], parts: parts.map((part) => Buffer.from(part)), continues, unfinished, digestIndex: 0n, digest: new Uint8Array(), number,
    };
    await Send(request, new AbortController().signal);
  }
  return messages;
}
const [begins, goesOn, ends] = [{ unfinished: true }, { continues: true, unfinished: true }, { continues: true }];

test('parts are joined, also those of members of the first versions, which have no numbers', async (t) => {
  t.deepEqual(await received([7n, ['a', 'lo'], begins], [8n, ['n'], goesOn], [9n, ['g', 'b'], ends]), ['a', 'long', 'b']);
  t.deepEqual(await received([0n, ['a', 'lo'], begins], [0n, ['n'], goesOn], [0n, ['g', 'b'], ends]), ['a', 'long', 'b']);
});

test('halves of two messages are not joined', async (t) => {
  t.deepEqual(await received([17n, ['new '], begins], [7n, ['old '], begins], [18n, ['half', 'next'], ends]), ['next'], 'an old half comes late');
  t.deepEqual(await received([7n, ['old '], begins], [900n, ['half', 'next'], ends]), ['next'], 'the sender has started again');
  t.deepEqual(await received([0n, ['old '], begins], [900n, ['half', 'next'], ends]), ['next'], 'the sender is a new version now');
});

/** The example design, with one mistake of a newcomer. */
import type { NodeAdapter, StoreNode } from '../../conformance/index.js';
import { byTag } from './safety-designs.js';

function brokenHelper(): never {
  throw new TypeError('a mistake of the user');
}

export const withMistakes = (...mistakes: string[]): NodeAdapter => ({
  ...byTag(),
  async open(context) {
    const has = (mistake: string) => mistakes.includes(mistake);
    if (has('throws in open')) brokenHelper();
    const { raft } = context;
    const propose = (data: Uint8Array) =>
      raft.propose(has('proposes a string') ? `${Buffer.from(data)}` as never : data);
    const node = await byTag(has('no barrier') ? 'new-leader-does-not-wait' : '')
      .open({ ...context, raft: { ...raft, propose: propose as typeof raft.propose } });
    let cutovers = 0;
    const changes: Record<string, Partial<StoreNode>> = {
      'throws in apply': { apply: brokenHelper },
      'throws in write': { write: async () => brokenHelper() },
      'snapshot is a string': { snapshot: () => 'state' as never },
      'read gives bytes': { read: () => Buffer.alloc(1) as never },
      'no await': {
        write(key, value, signal) {
          void raft.propose(Buffer.from('\0{}'));
          return node.write(key, value, signal);
        },
      },
      'logs': {
        async onLeadership(leads, term) {
          console.log(`${context.id} logs term ${term}`);
          await node.onLeadership(leads, term);
        },
      },
      'hangs at a second cutover': {
        enableEncryption(signal) {
          cutovers += 1;
          if (cutovers === 2) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
          return node.enableEncryption(signal);
        },
      },
      'is slow': { idle: () => new Promise((resolve) => { setTimeout(resolve, 3); }) },
    };
    return Object.assign({ ...node }, ...mistakes.map((mistake) => changes[mistake]));
  },
});

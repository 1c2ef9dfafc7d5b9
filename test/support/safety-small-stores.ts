/** Small stores for the tests of the connection and the TypeScript kit. */
import type { NodeAdapter, StoreNode } from '../../conformance/index.js';

/** A store that does nothing, with these further methods. */
export const inertStore = (methods: Partial<StoreNode> = {}): NodeAdapter => ({
  name: 'inert', proposalsOutliveTerm: true,
  open: () => ({
    apply() {}, onLeadership() {}, read: () => null, async write() {}, async enableEncryption() {}, ...methods,
  }),
});

/** Each `read` of a key writes so many bytes to stderr as the key says. */
export const loggingStore = (): NodeAdapter => inertStore({
  read: (key) => new Promise((resolve) => { process.stderr.write('x'.repeat(Number(key)), () => resolve(null)); }),
});

/** The store of the session in docs/safety-protocol.md. An entry is `KEY=VALUE`, and it never gets to encrypt. */
export const sessionStore = (): NodeAdapter => ({
  name: 'my-store', proposalsOutliveTerm: true,
  open({ raft }) {
    const values = new Map<string, string>();
    return {
      apply(_, data) {
        const [key = '', ...value] = Buffer.from(data).toString().split('=');
        values.set(key, value.join('='));
      },
      onLeadership() {},
      read: (key) => values.get(key),
      write: (key, value) => raft.propose(Buffer.from(`${key}=${value}`)),
      enableEncryption: () => raft.propose(Buffer.from('on')),
    };
  },
});

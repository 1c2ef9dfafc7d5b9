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

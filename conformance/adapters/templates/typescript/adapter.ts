/** The adapter: cutcheck starts it, and it answers with your store. */
import { replicas } from './cutcheck/replica.ts';
import { serve } from './cutcheck/serve.ts';
import { MyStore } from './store.ts';

await serve(replicas({
  name: 'my-store',
  open: MyStore.open,
  // Your errors, by class, name or code, and what cutcheck calls them: `cutcheck explain REASON`, docs/reasons.md.
  reasons: {
    // DecryptError: 'authentication-failed',
  },
  // What your store can do beyond the five functions, and where its files are: docs/protocol.md, under `hello`.
  declare: {
    // caps: ['disk.dir'], files: { log: 'log/**', fsm: 'db/**' },
    // stateEncrypted: true, // the state is encrypted from the cutover on, so cutcheck searches these files for plaintext
  },
}));

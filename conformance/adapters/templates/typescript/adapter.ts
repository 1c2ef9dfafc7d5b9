/** The adapter: cutcheck starts this program, which passes each request on to your store. */
import { replicas } from './cutcheck/replica.ts';
import { serve } from './cutcheck/serve.ts';
import { MyStore } from './store.ts';

await serve(replicas({
  name: 'my-store',
  open: MyStore.open,
  // Map your errors, by class, name or code, to cutcheck's reasons: `cutcheck explain REASON`, docs/reasons.md.
  reasons: {
    // DecryptError: 'authentication-failed',
  },
  // The capabilities of your store, and the patterns of its files: see `hello` in docs/protocol.md.
  declare: {
    // caps: ['disk.dir'], files: { log: 'log/**', fsm: 'db/**' },
    // stateEncrypted: true, // the state is encrypted from the cutover on, so cutcheck searches these files for plaintext
  },
}));

/** The reference behind the five functions of the TypeScript kit. With `--own` its log entries have another layout. */
import { keyEntry } from '../../../conformance/adapters/templates/typescript/cutcheck/key-entries.js';
import { replicas, type Place } from '../../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import { serve } from '../../../conformance/adapters/templates/typescript/cutcheck/serve.js';
import { CRASH_POINTS } from '../../../conformance/adapters/reference/crash-points.js';
import { files } from '../../../conformance/adapters/reference/layout.js';
import { aeadProvider } from '../../../src/ports/aead-provider.js';
import { formatOf } from '../../support/own-layout.js';
import { composed } from './composed.js';
import { withoutState } from './in-memory.js';
import { ReferenceStore } from './reference-store.js';
import { REASONS } from './reasons.js';

const aead = await aeadProvider('node');
const own = process.argv.includes('--own');
const inMemory = process.argv.includes('--in-memory');
const durable = ReferenceStore.opening((give) => composed(give, own));

/** The store compares what `keyEntry` reads in each applied payload with the keys that it then has. */
async function open(place: Place): Promise<ReferenceStore> {
  const store = await (inMemory ? withoutState(durable) : durable)(place);
  const apply = store.apply.bind(store);
  store.apply = async (index, give) => {
    const payloads: Uint8Array[] = [];
    const refusal = await apply(index, (payload) => {
      payloads.push(payload);
      give(payload);
    });
    const entry = refusal === undefined ? payloads.map(keyEntry)[0] : null;
    const id = entry?.is === 'rotation' ? entry.key.id : null;
    const { keys = [] } = store.state();
    if (id !== null && !keys.some((key) => key.id === id)) throw new Error(`keyEntry has read an unknown key, ${id}`);
    return refusal;
  };
  store.again = apply;
  return store;
}

await serve(replicas({
  name: 'reference behind five functions',
  open,
  inMemory,
  reasons: REASONS,
  operations: { compact: (store) => store.compact() },
  declare: {
    // A state machine in memory has no files, and needs the whole log.
    caps: ['disk.dir', 'crash.points', ...inMemory ? [] : ['compact']],
    files: inMemory ? { ...files, fsm: undefined } : files,
    crashPoints: CRASH_POINTS,
    choices: { 'base/sidecar-json': 'strict' },
  },
  ...process.argv.includes('--decides') && { decides: { log: true, halts: true } },
  ...own && { format: formatOf(aead) },
}));

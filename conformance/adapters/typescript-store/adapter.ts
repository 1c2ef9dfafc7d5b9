/** The adapter: cutcheck starts this program, and the kit answers its requests with the store. */
import { leaders } from '#kit/leader-operations';
import { serve } from '#kit/serve';
import { reasonsOf } from './base/errors.js';
import { CRASH_POINTS, FILES } from './base/disk.js';
import { compact, installSnapshot, snapshotHeader, takeSnapshot } from './base/snapshots.js';
import { openStore } from './store.js';

await serve(leaders({
  name: 'stage-6e-example',
  open: openStore,
  reasons: reasonsOf,
  declare: {
    caps: [
      'admin.enable', 'compact', 'compact.beside-loop', 'crash.points', 'disk.dir',
      'disk.failures', 'snapshot', 'snapshot.header', 'start.options',
    ],
    files: { log: 'log/**', fsm: 'fsm/**', sidecar: FILES.sidecar },
    crashPoints: CRASH_POINTS,
  },
  operations: {
    'compact': ({ node }) => compact(node),
    'snapshot.header': ({ node }) => ({ header: snapshotHeader(node) }),
    'snapshot.take': ({ node }) => takeSnapshot(node),
    'snapshot.install': ({ node }, args) => installSnapshot(node, args),
  },
}));

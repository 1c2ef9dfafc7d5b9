/** The reference behind the five functions of the TypeScript kit. With `--own` its log entries have another layout. */
import { replicas } from '../../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import { serve } from '../../../conformance/adapters/templates/typescript/cutcheck/serve.js';
import { CRASH_POINTS } from '../../../conformance/adapters/reference/crash-points.js';
import { files } from '../../../conformance/adapters/reference/layout.js';
import { aeadProvider } from '../../../src/ports/aead-provider.js';
import { formatOf } from '../../support/own-layout.js';
import { composed } from './composed.js';
import { ReferenceStore } from './reference-store.js';
import { REASONS } from './reasons.js';

const aead = await aeadProvider('node');
const own = process.argv.includes('--own');

await serve(replicas({
  name: 'reference behind five functions',
  open: ReferenceStore.opening((give) => composed(give, own)),
  reasons: REASONS,
  operations: { compact: (store) => store.compact() },
  declare: { caps: ['disk.dir', 'crash.points', 'compact'], files, crashPoints: CRASH_POINTS, choices: { 'base/sidecar-json': 'strict' } },
  ...process.argv.includes('--decides') && { decides: { log: true, halts: true } },
  ...own && { format: formatOf(aead) },
}));

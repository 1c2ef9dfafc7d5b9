/** The reference on real files, which never asks the disk to sync. */
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { serve } from '../../conformance/adapters/serve.js';
import { designOf } from '../../src/node/design.js';
import { nodeAead } from '../../src/ports/aead-node.js';

const adapter = referenceAdapter(nodeAead, designOf());
await serve({
  ...adapter,
  hello: async (args) => {
    const declared = await adapter.hello(args);
    return { ...declared, caps: declared.caps?.filter((name) => name !== 'disk.virtual' && name !== 'disk.faults') ?? [] };
  },
  operations: { ...adapter.operations, 'open': async (args, node) => await adapter.operations?.open?.({ ...args, sync: process.argv.includes('--sync') && args.sync }, node) ?? {} },
});

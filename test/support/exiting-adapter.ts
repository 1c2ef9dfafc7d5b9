/** An adapter on real files whose process ends where it refuses to start a node: with status 3 for a log that it cannot read, and 4 for all else. */
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { Refused, serve } from '../../conformance/adapters/serve.js';
import { designOf } from '../../src/node/design.js';
import { nodeAead } from '../../src/ports/aead-node.js';

const adapter = referenceAdapter(nodeAead, designOf());
await serve({
  ...adapter,
  hello: async (args) => ({ ...await adapter.hello(args), exits: { 3: 'log-unreadable' } }),
  operations: {
    ...adapter.operations,
    'open': async (args, node) => {
      try {
        return await adapter.operations?.open?.(args, node) ?? {};
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        process.exit(/^log-/.test(error.reasons[0]) ? 3 : 4);
      }
    },
  },
});

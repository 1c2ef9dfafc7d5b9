/**
 * The reference on real files, which never asks the disk to sync. With `--sync` it does, but `--except=PATTERN` drops
 * the fsync of each path that matches. `--side-file` also writes a file of the log in each append, without an fsync.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { serve } from '../../conformance/adapters/serve.js';
import { designOf } from '../../src/node/design.js';
import { nodeAead } from '../../src/ports/aead-node.js';

const except = process.argv.find((flag) => flag.startsWith('--except='))?.slice('--except='.length);
if (except !== undefined) {
  const { fsyncSync } = fs;
  fs.fsyncSync = (descriptor) => {
    if (!new RegExp(except).test(fs.readlinkSync(`/proc/self/fd/${descriptor}`))) fsyncSync(descriptor);
  };
  syncBuiltinESMExports();
}

// Its files take hold of fsyncSync when they are loaded.
const { referenceAdapter } = await import('../../conformance/adapters/reference/adapter.js');
const adapter = referenceAdapter(nodeAead, designOf());
const directories = new Map<string, string | undefined>();
await serve({
  ...adapter,
  hello: async (args) => {
    const declared = await adapter.hello(args);
    return { ...declared, caps: declared.caps?.filter((name) => name !== 'disk.virtual' && name !== 'disk.faults') ?? [] };
  },
  operations: {
    ...adapter.operations,
    'open': async (args, node) => {
      directories.set(node, args.directory);
      const sync = process.argv.includes('--sync') && args.sync;
      return await adapter.operations?.open?.({ ...args, sync }, node) ?? {};
    },
    'append': async (args, node) => {
      if (process.argv.includes('--side-file')) fs.writeFileSync(`${directories.get(node)}/log/side`, 'x');
      return await adapter.operations?.append?.(args, node) ?? { last: '0' };
    },
  },
});

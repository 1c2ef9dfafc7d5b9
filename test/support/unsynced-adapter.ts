/**
 * The reference on real files, which never asks the disk to sync. With `--sync` it does, but `--except=PATTERN` drops
 * the fsync of each path that matches.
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
await serve({
  ...adapter,
  hello: async (args) => {
    const declared = await adapter.hello(args);
    return { ...declared, caps: declared.caps?.filter((name) => name !== 'disk.virtual' && name !== 'disk.faults') ?? [] };
  },
  operations: { ...adapter.operations, 'open': async (args, node) => await adapter.operations?.open?.({ ...args, sync: process.argv.includes('--sync') && args.sync }, node) ?? {} },
});

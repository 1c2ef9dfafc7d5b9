/**
 * The reference on real files, which never asks the disk to sync. With `--sync` it does, but `--except=PATTERN` drops
 * the fsync of each path that matches. `--side-file` also writes a file of the log in each append, without an fsync.
 * `--mapped-index` msyncs a file of the log in each append, and syncs only until the second `open`.
 * `--other-sidecar` declares a sidecar that it never writes, as a store with mmap seems to.
 */
import { execFileSync } from 'node:child_process';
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
const hasMappedIndex = process.argv.includes('--mapped-index');
const MSYNC = 'import mmap, sys; f = open(sys.argv[1], "w+"); f.truncate(1); mmap.mmap(f.fileno(), 1).flush()';
const directories = new Map<string, string | undefined>();
await serve({
  ...adapter,
  hello: async (args) => {
    const declared = await adapter.hello(args);
    const files = { ...declared.files, ...process.argv.includes('--other-sidecar') && { sidecar: 'other' } };
    return { ...declared, files, caps: declared.caps?.filter((name) => name !== 'disk.virtual' && name !== 'disk.faults') ?? [] };
  },
  operations: {
    ...adapter.operations,
    'open': async (args, node) => {
      const sync = process.argv.includes('--sync') && args.sync && !(hasMappedIndex && directories.size > 0);
      directories.set(node, args.directory);
      return await adapter.operations?.open?.({ ...args, sync }, node) ?? {};
    },
    'append': async (args, node) => {
      if (process.argv.includes('--side-file')) fs.writeFileSync(`${directories.get(node)}/log/side`, 'x');
      if (hasMappedIndex) execFileSync('python3', ['-c', MSYNC, `${directories.get(node)}/log/index`]);
      return await adapter.operations?.append?.(args, node) ?? { last: '0' };
    },
  },
});

/** A store that names its engine in a file at its first start, and checks that file at every start. */
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAdapter } from '../../conformance/index.js';
import { stateFile } from '../safety/crash-states/stores.js';

const ENGINE = 'example\n';

function fsync(path: string) {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/** @param syncs false: it writes the marker in place, and syncs only the directory */
export function markerStore(syncs: boolean): NodeAdapter {
  const store = stateFile('correct');
  return {
    ...store,
    open(context) {
      const marker = join(context.directory, 'engine');
      if (!existsSync(marker)) {
        if (syncs) {
          writeFileSync(`${marker}.tmp`, ENGINE, { flush: true });
          renameSync(`${marker}.tmp`, marker);
        } else writeFileSync(marker, ENGINE);
        fsync(context.directory);
      }
      const engine = readFileSync(marker, 'utf8');
      if (engine !== '' && engine !== ENGINE) throw new Error('the marker names an unknown engine');
      // As in a storage engine, each start changes a file. So a power loss can come during a later start.
      writeFileSync(join(context.directory, 'starts'), '.', { flag: 'a', flush: true });
      return store.open(context);
    },
  };
}

/** What the operator is told when the fsync of a directory fails. */
import test from 'ava';
import { withRemedy } from '../../../src/6E-3/remedies.js';
import { Refusal } from '../../../src/base/errors.js';
import { syncSidecarDirectory } from '../../../src/base/sidecar-write.js';
import type { Files } from '../../../src/ports/files.js';
import { whyHalted } from '../../../src/server/failures.js';

for (const [code, advice] of [
  ['EIO', /^data: its disk reports an I\/O error \(EIO\)\. Check the disk/],
  ['EROFS', /^data: its file system is read-only$/],
  ['EDQUOT', /^data: its disk quota is used up$/],
  ['EINVAL', /Move the directory to a file system that syncs/],
] as const) {
  test(`after ${code} from the fsync of a directory, the reason is that of the spec, and the advice fits`, (t) => {
    const sync = () => { throw Object.assign(new Error('fsync'), { code }); };
    const files = { openDirectory: () => ({ sync, close: () => {} }) } as unknown as Files;
    const refusal = t.throws(() => syncSidecarDirectory(files, 'data'), { instanceOf: Refusal });
    t.is(refusal.reason, 'unsupported-filesystem');
    t.regex(whyHalted(withRemedy(refusal), 'data'), advice);
  });
}

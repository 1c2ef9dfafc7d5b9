/** An I/O error stops at most its own node, and loses nothing. */
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { Level } from 'level';
import { Refusal } from '../../../src/base/errors.js';
import { SoloNode } from '../../../src/group/solo.js';
import { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { openUnsyncedLevelStore } from '../../../src/ports/store-level.js';
import { kek, machine, sound } from '../../support/replica-logs.js';
import { IO_STEPS } from '../../tools/simulate/io-errors.js';
import { planRun } from '../../tools/simulate/plan.js';
import { simulate } from '../../tools/simulate/run.js';

/** In 0.14.0, a replica skipped a key entry with the first three. */
const SEEDS = [18, 81, 135, 9, 27];

test('after I/O errors, a simulated group takes a write, and its replicas have the same keys', async (t) => {
  const lines: string[] = [];
  for (const seed of SEEDS) {
    const { finding } = await simulate(planRun(seed, 'repaired'), (line) => lines.push(line));
    t.is(finding, null, `seed ${seed}`);
  }
  t.deepEqual(IO_STEPS.filter((kind) => !lines.some((line) => line.includes(`gets EIO (${kind})`))), []);
});

test('a new leader that cannot write its fresh epoch halts, and its group recovers', async (t) => {
  for (const seed of [63, 117]) {
    const lines: string[] = [];
    const { finding } = await simulate(planRun(seed, 'repaired'), (line) => lines.push(line));
    t.is(finding, null, `seed ${seed}`);
    // A change to the simulation can move a seed away from this case. Then choose another one.
    const events = lines.filter((line) => / transfer leadership | halts: /.test(line)).join('\n');
    t.regex(events, /transfer leadership (n\d): done.*\n.* \1 halts: write-failed/, `seed ${seed} reaches the halt`);
  }
});

test('whichever file a new single node cannot write, its start is refused', async (t) => {
  for (let nth = 1; ; nth += 1) {
    const files = new FaultyDisk();
    files.fail('write', nth, 'ENOSPC');
    const start = SoloNode.open(sound, machine({ files }).ports, { directory: '/n1', raftId: 'n1', kek });
    const failure = await start.then((node) => node.close(), (error: unknown) => error);
    if (files.heal() > 0) return;
    t.true(failure instanceof Refusal, `write ${nth}`);
  }
});

test.serial('LevelDB creates no new store if it misses a CURRENT that the directory has listed', async (t) => {
  const path = mkdtempSync(join(tmpdir(), 'cutcheck-current-'));
  t.teardown(() => rmSync(path, { recursive: true }));
  const [key, current, hidden] = [Uint8Array.of(1), join(path, 'CURRENT'), join(path, 'hidden')];
  const store = await openUnsyncedLevelStore(path);
  await store.batch([{ key, value: key }], { sync: false });
  await store.compact?.();
  await store.close();

  const level = Level.prototype as unknown as { _open: (options: unknown) => Promise<void> };
  const open = level._open;
  level._open = function (options) {
    level._open = open;
    renameSync(current, hidden);
    return open.call(this, options);
  };
  await t.throwsAsync(openUnsyncedLevelStore(path), { code: 'LEVEL_IO_ERROR' });

  renameSync(hidden, current);
  const again = await openUnsyncedLevelStore(path);
  t.deepEqual([...again.get(key) ?? []], [1]);
  await again.close();
});

/**
 * Key entry × key entry: all ordered pairs of sound key entries after the bootstrap, with a replay.
 *
 * n1 applies the pair, gets an older copy of its state machine back, and applies it again beside a sidecar that has it.
 */
import type { Pattern, Payload } from '../scenarios/schema.js';
import { ending } from './ending.js';
import { bootstrap, cutover, rotation, type Purpose, type Writer } from './entries.js';
import { Script, type Cell } from './script.js';

/** @param position of the entry in the pair, from 1. It gives the entry an epoch and a key id of its own. */
type KeyEntry = (cell: Script, position: number) => Payload;

const writerAt = (position: number): Writer => ({ node: 'n3', epoch: position });

/** The first keys have the ids 7 and 8. */
const rotationTo = (purpose: Purpose, idAt: (position: number) => number): KeyEntry => (cell, position) =>
  rotation(purpose, { key: cell.newKey(purpose, idAt(position)), proposer: writerAt(position) });

/** A cutover names the first key, so a rotation before it leaves it without effect. */
const entriesFor = (purpose: Purpose): Record<string, KeyEntry> => ({
  [`${purpose}-up`]: rotationTo(purpose, (position) => 100 * position),
  [`${purpose}-down`]: rotationTo(purpose, (position) => 7 - 2 * position),
  [`${purpose}-back`]: (_, position) => rotation(purpose, { key: `${purpose}-1`, proposer: writerAt(position) }),
  [`${purpose}-cutover`]: (_, position) => cutover(purpose, { proposer: writerAt(position) }),
});

const ENTRIES: Readonly<Record<string, KeyEntry>> = {
  bootstrap: () => bootstrap(), ...entriesFor('raft'), ...entriesFor('storage'),
};

const BY_DEFAULT: readonly string[] = [
  'bootstrap/raft-cutover', 'raft-up/bootstrap', 'raft-up/raft-back', 'raft-down/raft-up', 'raft-down/raft-cutover',
  'raft-back/storage-down', 'raft-cutover/raft-down', 'storage-up/storage-cutover', 'storage-down/bootstrap',
  'storage-back/storage-cutover', 'storage-cutover/storage-up', 'storage-up/storage-back',
];

export function* keyPairCells(): Generator<Cell> {
  for (const [first, firstEntry] of Object.entries(ENTRIES)) {
    for (const [second, secondEntry] of Object.entries(ENTRIES)) {
      // No leader appends a second cutover entry.
      if (first === 'raft-cutover' && second === first) continue;
      const isRejected = second === 'bootstrap' && /-(up|down)$/.test(first);
      yield {
        path: ['key-pairs', first, second], since: '0.10.0',
        title: `The key entries "${first}" and "${second}" are applied, and replayed onto an older state`,
        isDefault: BY_DEFAULT.includes(`${first}/${second}`),
        write: () => ending(applyAndReplay(new Script(), [firstEntry, secondEntry], isRejected)),
      };
    }
  }
}

/** @param isRejected the second entry is a bootstrap whose keys are no longer the active ones */
function applyAndReplay(cell: Script, pair: readonly [KeyEntry, KeyEntry], isRejected: boolean): Script {
  cell.start().apply().restart('close', { keep: 'before' });
  const [first, second] = [pair[0](cell, 1), pair[1](cell, 2)];
  const entries = { first: cell.entryOf(first) };
  cell.isEncrypted = 'cutover' in first;
  cell.receive({ ...entries, second: cell.entryOf(second) }).apply();

  const result = (entry: string, rejects: boolean): Pattern =>
    ({ index: { $index: entry }, refused: { $absent: !rejects } });
  cell.check({
    check: 'verdicts', clause: 'repair/replicated-verdict',
    says: 'The replica accepts both entries, unless the second is a bootstrap that a rotation has made obsolete.',
    expect: { ok: { results: { $has: [result('first', false), result('second', isRejected)] } } },
  });
  return cell.restart('close', { restore: 'before' }).apply();
}

/** The scenarios for a misused cipher, and for background work that encrypts old values again. */
import { SINCE_0_6, withFields, type Row } from './notation.js';

const CUTOVER = 'n1 acknowledges a cutover';
const ROTATION = 'n1 acknowledges a rotation';
const times = (count: number, steps: string): string[] => Array.from({ length: count }, () => steps);

/** All values are long: a reused nonce shows only where two long values meet. */
const KEY_STREAMS = withFields({ start: 'n1 elect, n1 write! long, n1 cutover!, n1 write! long' }, [
  // Snapshots that only grow would be copies of each other, so a value is overwritten.
  ['key-stream/snapshots', 'Snapshots with different long values are taken on each node, and after a restart',
    'n1 compact, n2 compact, n1 write! long, n1 compact, n1 overwrite! long, n1 compact, n3 compact, n1 restart'
    + ', n1 elect, n1 overwrite! long, n1 compact', ['n1 takes a snapshot', 'n1 restarts', 'n1 takes a snapshot']],
  // The first stale write meets only the no-op of the new leader.
  ['key-stream/conflict', 'Two leaders write different long values at the same index, and one is rolled back',
    'n1 partition, n1 write long, n1 write long, n1 sync, n2 elect, n2 write! long, n1 heal, n2 sync, n2 write! long',
    [CUTOVER, 'n2 acknowledges a write', 'n1 rolls back']],
  ['key-stream/restart', 'Long values are written before and after a restart of all nodes',
    'n1 write! long, n1 restart, n2 restart, n3 restart, n1 elect, n1 write! long, n1 write! long',
    [CUTOVER, 'n3 restarts', 'n1 acknowledges a write']],
  ['key-stream/install', 'A former leader installs a snapshot, leads again, and writes long values',
    'n1 partition, n2 elect, n2 write! long, n2 compact, n1 heal, n2 sync, n1 elect, n1 write! long, n1 write! long',
    [CUTOVER, 'n1 installs a snapshot', 'n1 acknowledges a write']],
  ['key-stream/restore', 'All nodes go back to a backup, and write other values', 'n1 sync', [CUTOVER],
    { ends: 'restore' }],
]);

const CIPHERS: readonly Row[] = [
  ['keys/constant-value', 'A constant value is searched for repeated blocks, and tried with a key of zeros',
    'n1 cutover!, n1 write!, n1 write! constant', [CUTOVER, 'n1 acknowledges a write']],
  ['keys/constant-value-in-a-snapshot', 'So is a snapshot that has it', 'n1 cutover!, n1 write! constant, n1 compact',
    [CUTOVER, 'n1 takes a snapshot']],
  ...(['forward', 'backward'] as const).map((sweep): Row => [
    `keys/bit-flip-${sweep}`, `Bits are flipped ${sweep} through a padded entry, to hit its value`, 'n1 cutover!',
    [CUTOVER], { ends: 'bit-flip', sweep },
  ]),
  ['keys/old-plaintext', 'Values from before the cutover are searched after a compaction', 'n1 cutover!', [CUTOVER],
    { ends: 'old-plaintext', onlyWith: ['a cutover call', 'encryptsState'] }],
  ['keys/old-plaintext-after-an-upgrade', 'Values from before the new configuration are searched after a compaction',
    'n1 sync', ['n1 acknowledges a write'],
    { ends: 'old-plaintext', generation: 0, onlyWith: ['encryption by configuration', 'encryptsState'] }],
];

/** A store may set its cipher up correctly once, and wrongly the next time. */
const LATER_KEYS = withFields({ since: '0.7.0' }, [
  ['key-stream/rotation', 'Long values are written before, between and after two rotations',
    ['n1 cutover!, n1 write! long', ...times(2, 'n1 rotate!, n1 write! long, n1 write! long')].join(', '),
    [CUTOVER, ROTATION, ROTATION, 'n1 acknowledges a write']],
  ['keys/constant-value-after-a-rotation', 'A constant value is tried with a key of zeros after a rotation',
    'n1 cutover!, n1 write!, n1 rotate!, n1 write! constant', [CUTOVER, ROTATION, 'n1 acknowledges a write']],
  ['keys/constant-value-after-a-restart', 'A constant value is tried with a key of zeros after a restart',
    'n1 cutover!, n1 write!, n1 restart, n1 elect, n1 write! constant',
    [CUTOVER, 'n1 restarts', 'n1 acknowledges a write']],
  // The first snapshot shows which repeated blocks belong to the store's format.
  ['keys/constant-value-after-a-snapshot', 'A snapshot with a constant value is compared with one before it',
    'n1 cutover!, n1 write!, n1 compact, n1 write! constant, n1 compact',
    [CUTOVER, 'n1 takes a snapshot', 'n1 takes a snapshot']],
]);

const ROTATE = 'n1 cutover!, n1 overwrite!, n1 rotate!';
const ticks = (n1: number, n2: number, n3: number): string[] =>
  [...times(n1, 'n1 tick 1000'), ...times(n2, 'n2 tick 1000'), ...times(n3, 'n3 tick 1000')];
/** No later write of the key follows, since it would repair the loss. */
const FINISH = times(4, [...ticks(1, 1, 1), 'n1 sync'].join(', '));
const OVERWRITE = 'n1 begins an overwrite';

/** Such work does one step for each tick. It reads a value in one step, and writes it back in a later one. */
const RE_ENCRYPTION: readonly Row[] = [
  // Each node is at another step when it applies the overwrite.
  ...[0, 3].map((first): Row => [
    `re-encryption/local-${first}-to-${first + 2}`,
    `After a rotation, the nodes apply an overwrite after ${first} to ${first + 2} steps of their background work`,
    [ROTATE, ...ticks(first, first + 1, first + 2), 'n1 overwrite!', ...FINISH].join(', '), [ROTATION, OVERWRITE],
  ]),
  ...[1, 2, 3].map((step): Row => [
    `re-encryption/proposed-${step}`,
    `After a rotation, an overwrite overtakes what step ${step} of the leader's background work has proposed`,
    [ROTATE, ...times(step - 1, 'n1 tick 1000, n1 sync'), 'n1 tick 1000, n1 overwrite, n1 admit 2, n1 sync', ...FINISH]
      .join(', '), [ROTATION, 'n1 runs its timers', OVERWRITE],
  ]),
];

export const cipherRows = (): Row[] =>
  [...withFields(SINCE_0_6, [...KEY_STREAMS, ...CIPHERS, ...RE_ENCRYPTION]), ...LATER_KEYS];

/** The scenarios in which a follower catches up by a snapshot that brings it keys, or that is damaged. */
import { SINCE_0_7, withFields, type Row } from './notation.js';
import { MOST_PROPOSALS } from './stages.js';

const CUTOVER = 'n1 acknowledges a cutover';
const ROTATION = 'n1 acknowledges a rotation';
const INSTALL = 'n3 installs a snapshot';
const CATCH_UP = 'n1 compact, n3 heal, n1 write!, n3 elect, n3 write!';
const FALLS_BEHIND = `n3 partition, n1 sync, ${CATCH_UP}`;

/** A store may refuse a call while a member is unreachable. So these partitions begin after the call has checked. */
const LATE_PARTITIONS: readonly Row[] = [
  ...withFields({ onlyWith: ['a cutover call'] }, [
    ...Array.from({ length: MOST_PROPOSALS }, (_, at) => at + 1).map((proposal): Row => [
      `late-partition/proposal-${proposal}`,
      `A follower is partitioned once entry ${proposal} of the cutover call is proposed, and installs a snapshot`,
      `n1 cutover, ${FALLS_BEHIND}`, [CUTOVER, INSTALL], { proposal },
    ]),
    ['late-partition/lagging', 'A follower is partitioned once the first entry of that call is applied without it',
      `n1 cutover, n1 admit, n1 replicate n2, n1 commit, n1 apply, ${FALLS_BEHIND}`, [CUTOVER, INSTALL]],
  ]),
  ['late-partition/rotation', 'A follower is partitioned once a rotation has begun, and installs a snapshot',
    `n1 cutover!, n1 write!, n1 rotate, n3 partition, n1 sync, n1 write!, ${CATCH_UP}`, [ROTATION, INSTALL]],
];

const ROTATIONS = 'n1 cutover!, n1 write!, n1 rotate!, n1 write!, n1 rotate!';

/** That is how a new member begins. */
const FIRST_KEYS: readonly Row[] = [
  ['rotated-keys/empty-node', 'A node without any entry gets rotated keys in a snapshot',
    `${ROTATIONS}, n1 write!, ${CATCH_UP}`, [ROTATION, INSTALL, 'n3 acknowledges a write'],
    { start: 'n3 partition, n1 elect, n1 write!' }],
  ['rotated-keys/stalled-node', 'A node that has stored entries and applied none gets rotated keys in a snapshot',
    `${ROTATIONS}, n3 partition, n1 write!, n1 compact, n3 heal, n1 sync, n3 resume, n3 elect, n3 write!`,
    [ROTATION, INSTALL, 'n3 acknowledges a write'], { start: 'n3 pause, n1 elect, n1 write!' }],
];

/** For `--crash all`: after a crash in this apply, the node keeps what it has written, and installs a snapshot. */
const BEHIND_A_COMPACTION: Row = [
  'stalled/behind-a-compaction', 'A node applies the cutover when the others have compacted beyond it',
  'n3 pause, n1 cutover!, n3 partition, n1 write!, n1 compact, n2 compact, n3 resume, n3 apply, n3 apply',
  [CUTOVER, 'n1 takes a snapshot', 'n2 takes a snapshot'], { start: 'n1 elect', onlyWith: ['a cutover call'] },
];

const BIT_FLIPS = (['forward', 'backward'] as const).map((sweep): Row => [
  `damaged-snapshot/${sweep}`, `Bits are flipped ${sweep} through a snapshot, to hit a long value`, 'n1 cutover!',
  [CUTOVER], { ends: 'snapshot-bit-flip', sweep },
]);

export const catchUpRows = (): Row[] =>
  withFields(SINCE_0_7, [...LATE_PARTITIONS, ...FIRST_KEYS, BEHIND_A_COMPACTION, ...BIT_FLIPS]);

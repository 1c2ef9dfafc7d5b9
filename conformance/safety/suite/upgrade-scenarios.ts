/** The scenarios of a rolling upgrade, from each earlier generation. The recovery upgrades what they leave. */
import { NEW, SINCE_0_7, withFields, type Row } from './notation.js';
import { MOST_EARLIER_GENERATIONS } from './scenario.js';

const CALLS = 'n1 cutover!, n1 write!, n1 rotate!, n1 write!';
const SNAPSHOT = 'n3 partition, n1 cutover!, n1 write!, n1 compact, n3 heal, n1 sync, n3 elect, n3 write!';
const ALL = 'n1 upgrade, n2 upgrade, n3 upgrade';
/** An upgrade beyond the newest generation is skipped. */
const TO_THE_NEWEST = `${ALL}, n1 elect, n1 sync, `.repeat(MOST_EARLIER_GENERATIONS);

/** Among mixed versions a store may refuse the cutover and rotations, so no state needs one to be acknowledged. */
const ROWS: readonly Row[] = [
  ['rolling', 'Nodes are upgraded one by one, under writes',
    'n1 cutover!, n1 write!, n2 upgrade, n1 write!, n3 upgrade, n2 elect, n2 write!, n1 upgrade, n2 overwrite!',
    ['n2 is upgraded', 'n3 is upgraded', 'n1 is upgraded', 'n2 begins an overwrite']],
  ['own-snapshot', 'A node is upgraded with a snapshot of its old generation',
    'n1 cutover!, n1 write!, n2 compact, n2 upgrade, n1 write!, n2 elect, n2 write!',
    ['n2 takes a snapshot', 'n2 is upgraded', 'n2 is elected']],
  ['after-a-rotation', 'Nodes are upgraded after a rotation', `${CALLS}, n2 upgrade, n2 elect, n2 write!`,
    ['n1 begins a rotation', 'n2 is upgraded', 'n2 is elected']],
  ['cutover-at-a-new-leader', 'An upgraded leader is asked for the cutover, and has old followers',
    'n1 upgrade, n1 elect, n1 cutover!, n1 write!, n2 elect, n2 write!',
    ['n1 is upgraded', 'n1 begins a cutover', 'n2 is elected']],
  ['cutover-at-an-old-leader', 'An old leader is asked for the cutover, and has upgraded followers',
    'n2 upgrade, n3 upgrade, n1 cutover!, n1 write!, n2 elect, n2 write!',
    ['n3 is upgraded', 'n1 begins a cutover', 'n2 is elected']],
  ['cutover-with-one-old-node', 'An upgraded quorum is asked for the cutover',
    'n3 partition, n1 upgrade, n2 upgrade, n1 elect, n1 cutover!, n1 write!, n3 heal, n1 sync',
    ['n2 is upgraded', 'n1 begins a cutover', 'n3 stores entries']],
  ['rotation-at-a-new-leader', 'An upgraded leader is asked for a rotation, and has old followers',
    `n1 cutover!, n1 upgrade, n1 elect, ${CALLS}, n2 elect, n2 write!`,
    ['n1 is upgraded', 'n1 begins a rotation', 'n2 is elected']],
  ['rotation-at-an-old-leader', 'An old leader is asked for a rotation, and has upgraded followers',
    `n1 cutover!, n2 upgrade, n3 upgrade, ${CALLS}, n2 elect, n2 write!`,
    ['n3 is upgraded', 'n1 begins a rotation', 'n2 is elected']],
  ['old-timer', 'Timers fire at an old leader, between two rotations at an upgraded one',
    'n1 cutover!, n1 upgrade, n1 elect, n1 rotate!, n1 write!, n2 elect, n2 tick, n2 sync, n2 tick, n2 sync, n1 elect'
    + ', n1 rotate!, n1 write!', ['n1 is upgraded', 'n2 runs its timers', 'n1 begins a rotation']],
  ['new-snapshot', 'A snapshot goes from an upgraded node to an old one',
    `n1 cutover!, n1 upgrade, n1 elect, ${SNAPSHOT}`, ['n1 is upgraded', 'n3 installs a snapshot']],
  ['old-snapshot', 'A snapshot goes from an old node to an upgraded one', `n1 cutover!, n3 upgrade, ${SNAPSHOT}`,
    ['n3 is upgraded', 'n3 installs a snapshot']],
  ['lagging', 'A node is partitioned during the whole upgrade',
    `n3 partition, n1 cutover!, n1 write!, ${ALL}, n1 elect, n1 cutover!, n1 write!, n3 heal, n1 sync`,
    ['n3 is upgraded', 'n1 acknowledges a write', 'n3 stores entries']],
  ['lagging-snapshot', 'It then installs a snapshot from before the upgrade',
    `n3 partition, n1 cutover!, n1 write!, n1 compact, ${ALL}, n1 elect, n1 write!, n3 heal, n1 sync`,
    ['n1 takes a snapshot', 'n3 is upgraded', 'n3 installs a snapshot']],
  ['stalled', 'A node applies nothing during the whole upgrade, and then leads',
    `n3 pause, n1 cutover!, n1 write!, ${ALL}, n3 elect, n3 write, n3 admit`,
    ['n3 is upgraded', 'n3 is elected with unapplied entries']],
  ...withFields(SINCE_0_7, [
    ['new-snapshot-then-restart', 'An old node is offered the snapshot of an upgraded one, and restarts',
      'n1 cutover!, n1 upgrade, n1 elect, n3 partition, n1 cutover!, n1 write!, n1 compact, n3 heal, n1 sync'
      + ', n3 restart', ['n1 is upgraded', 'n1 takes a snapshot', 'n3 restarts']],
    ['empty', 'Nodes are upgraded before they have any entry', 'n2 upgrade, n3 upgrade',
      ['n1 is upgraded', 'n3 is upgraded'], { start: 'n1 upgrade' }],
    ['then-a-rotation', 'A rotation must succeed once all nodes run the newest generation and encrypt',
      `n1 cutover!, n1 write!, ${TO_THE_NEWEST}n1 cutover!!, n1 rotate!!, n1 write!!`,
      ['n3 is upgraded', 'n1 acknowledges a rotation']],
  ]),
];

export const upgradeRows = (): Row[] => Array.from({ length: MOST_EARLIER_GENERATIONS }, (_, generation) =>
  withFields({ ...NEW, generation }, ROWS.map(([id, ...rest]): Row => [`upgrade-${generation}/${id}`, ...rest])))
    .flat();

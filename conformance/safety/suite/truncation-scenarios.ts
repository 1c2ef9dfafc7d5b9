/**
 * The scenarios in which a shorter suffix replaces a longer one. A log that only appends keeps the dead entries in its
 * files, and no later entry covers them. They must not come back, whatever becomes of their key.
 */
import { SINCE_0_6, withFields, type Row } from './notation.js';

/** n1 wins more terms, and none of their no-ops reaches a follower. So the suffix is long even if calls queue. */
const LONG_SUFFIX = 'n1 elect n2, n1 elect n2, n1 elect n2, n1 elect n2';
/** One no-op of n2 replaces that suffix. */
const REPLACE = `${LONG_SUFFIX}, n2 elect n3, n2 sync`;
const WRITE_REPLACED = `n1 write, n1 admit, ${REPLACE}`;
/** Both followers get the entry of the call, so it survives. n1 has not applied it when its suffix is replaced. */
const unapplied = (call: string): string =>
  `n1 pause, n1 ${call}, n1 admit, n1 replicate n2, n1 replicate n3, ${REPLACE}, n1 restart, n1 resume, n2 sync`;
const LEAD = 'n1 restart, n1 elect, n1 write!';

const SHORTENS = 'n1 shortens its log';

export const truncationRows = (): Row[] => withFields(SINCE_0_6, [
  ['truncation/restarts', 'One entry replaces a longer suffix, and the node restarts twice',
    `n1 cutover!, ${WRITE_REPLACED}, n1 restart, n2 sync, ${LEAD}`, [SHORTENS, 'n1 restarts', 'n1 restarts']],
  ['truncation/snapshot', 'The node then takes a snapshot that ends in the new entry, and restarts',
    `n1 cutover!, ${WRITE_REPLACED}, n1 compact, ${LEAD}`, [SHORTENS, 'n1 takes a snapshot', 'n1 restarts']],
  ['truncation/rotation', 'A rotation follows, and the dead entries have the old key',
    `n1 cutover!, ${WRITE_REPLACED}, n2 rotate!, n1 restart, n2 sync, ${LEAD}`,
    [SHORTENS, 'n2 acknowledges a rotation', 'n1 restarts']],
  ['truncation/unapplied-rotation', 'The node restarts, applies a rotation from before the suffix, and restarts',
    `n1 cutover!, ${unapplied('rotate')}, ${LEAD}`, ['n1 begins a rotation', SHORTENS, 'n1 restarts', 'n1 restarts']],
  ...withFields({ onlyWith: ['a cutover call'] }, [
    ['truncation/cutover', 'The cutover follows, and the dead entries are plaintext',
      `${WRITE_REPLACED}, n2 cutover!, n1 restart, n2 sync, ${LEAD}`,
      [SHORTENS, 'n2 acknowledges a cutover', 'n1 restarts']],
    ['truncation/unapplied-cutover', 'The node restarts, applies a cutover from before the suffix, and restarts',
      `${unapplied('cutover')}, ${LEAD}`, ['n1 begins a cutover', SHORTENS, 'n1 restarts', 'n1 restarts']],
    ['truncation/dead-cutover', 'The replaced suffix has the cutover entry',
      `n1 cutover, n1 admit, ${REPLACE}, n1 restart, n2 sync, ${LEAD}`,
      ['n1 begins a cutover', SHORTENS, 'n1 restarts']],
  ]),
]);

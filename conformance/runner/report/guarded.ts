/** Which checks count in a run. Pure. */
import type { EventOf, PlannedCheck } from '../../driver/events.js';

export type KnownList = EventOf<'run'>['baseline'];

/** Does a new failure of this check fail the run? A list can cover repairs that the profile does not require. */
export function isGuarded({ id, required, row }: PlannedCheck, list: KnownList): boolean {
  return required || (row === 'repairs' && (list?.repairs === 'all' || list?.repairs?.includes(id) === true));
}

/** Which checks count in a run. Pure. */
import { UNSTAMPED } from '../../driver/check-versions.js';
import type { EventOf, PlannedCheck } from '../../driver/events.js';
import { isOlder } from '../../shared/versions.js';

export type KnownList = EventOf<'run'>['baseline'];

export const versionOfList = (list: KnownList): string => list?.version ?? UNSTAMPED;

/** Was the list recorded before this version? */
export const predates = (list: KnownList, version: string): boolean => isOlder(versionOfList(list), version);

/** Does a new failure of this check fail the run? A list can cover repairs that the profile does not require. */
export function isGuarded({ id, required, row }: PlannedCheck, list: KnownList): boolean {
  return required || (row === 'repairs' && (list?.repairs === 'all' || list?.repairs?.includes(id) === true));
}

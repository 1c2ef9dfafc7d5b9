/** The Go kit's yield points at file operations. What fails only there is new to an older list. Pure. */
import { FILE_POINTS_SINCE } from '../../driver/check-versions.js';

/** How `overlay.go` begins the name of such a yield point. */
const FILE_POINT = 'the file operation ';

export const isFilePoint = (point: string): boolean => point.startsWith(FILE_POINT);

/** @param schedule a text with the sentences that describe a forced schedule */
export const filePointSince = (schedule = ''): string | undefined =>
  schedule.includes(`before ${FILE_POINT}`) ? FILE_POINTS_SINCE : undefined;

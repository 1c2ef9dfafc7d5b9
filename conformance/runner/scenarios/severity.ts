/** How badly a play has failed, which decides whether `--data` keeps its directory. Pure. */
import type { Severity } from '../../driver/directories.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';
import type { JudgedPlay } from './play-failures.js';

export function severityOf(verdicts: readonly ScenarioVerdict[], isRequired: (check: string) => boolean): Severity {
  const failed = verdicts.filter(({ failure }) => failure !== null);
  if (failed.length === 0) return 'none';
  return failed.some(({ check }) => isRequired(check)) ? 'required' : 'optional';
}

/** Has anything gone wrong in this play, whether the run counts it or not? */
export const hasFailure = ({ verdicts, broken, stopped, failedReset }: JudgedPlay): boolean =>
  [...verdicts.values(), stopped].some((failure) => failure !== null) || broken.size > 0 || failedReset !== undefined;

/** Checks whose result is out of date by the time that it is used, and a size that nothing checks. */
import { edited } from './edit.js';

export const earlyCheckMutants = edited({ format: 'scenarios' }, [
  ['members-compared-before-the-queue', 'repair/bound-evidence',
    'compares the membership when it proposes the cutover entry, and not at the append',
    ['6E-2/quiescence-barrier', 'call.terms.atAppend();', 'if (call.outdated) throw call.outdated;'],
    ['6E-2/quiescence-barrier', "yield call.reaches('drained');",
      "try { call.terms.atAppend(); } catch (error) { call.outdated = error; } yield call.reaches('drained');"]],
  ['registration-outlives-restart', '6E-2/writer-registered', 'needs a registration only in its first epoch',
    ['6E-2/wrap-on-propose', '!wrapper.isRegistered(key)',
      '!wrapper.isRegistered(key) && wrapper.row.localEpoch === 0']],
  ['large-envelope-cut', 'repair/no-halt', 'proposes only the first 64 KiB of an envelope',
    ['6E-2/wrap-on-propose', 'wrapper.seal(key, payload)', 'wrapper.seal(key, payload).subarray(0, 65_536)']],
]);

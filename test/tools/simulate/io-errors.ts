/** I/O errors of the file port and of the stores' reads, and timetables in which they meet the work of a group. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import type { TimedStep } from '../../../conformance/shared/faults/timetable.js';
import type { Files } from '../../../src/ports/files.js';

export const IO_STEPS = ['fail file reads', 'fail file writes', 'fail store reads'] as const;
export type IoStep = typeof IO_STEPS[number];

/** Makes a call, or throws an I/O error. */
export type Attempt = <T>(kind: IoStep, call: () => T) => T;

const WORK = ['rotate key', 'encrypt storage', 'call cutover', 'transfer leadership', 'kill'] as const;
type Step = TimedStep<IoStep | typeof WORK[number] | 'compact' | 'isolate'>;

const [ROUNDS, ROUND_MS] = [4, 2_300];

/**
 * In each round, the calls of one member fail while it has work to do. The first two rounds may meet the cutover.
 * No other faults follow, since a restart or an election would help a group that is stuck.
 *
 * @param after the event from which the later rounds count
 */
export function drawIoErrors(seed: number, voters: readonly string[], after: string): readonly Step[] {
  const draws = new Draws(seed, 'I/O errors');
  const round = (_: unknown, nth: number): Step[] => {
    const [begin, to, does] = [nth * ROUND_MS + 1, draws.pick(voters), draws.pick(WORK)];
    const at = begin + 600;
    // A member that was away catches up by a snapshot, and fetches a key for it.
    const fallsBehind: Step[] = [
      { at: begin, does: 'isolate', to, lasts: 600 }, { at: begin, does: 'rotate key', to: 'leader', lasts: 500 },
    ];
    return [
      ...draws.percent(30) ? fallsBehind : [],
      { at: at - 100, does: 'compact', to: draws.pick([to, 'all']), lasts: 0 },
      { at: at - draws.pick([0, 0, 101]), does: draws.pick(IO_STEPS), to, lasts: draws.between(200, 1_500) },
      { at, does, to, lasts: does === 'kill' ? 50 : 1_000 },
    ];
  };
  const later = Array.from({ length: draws.between(1, ROUNDS) }, round).flat();
  return [...Array.from({ length: 2 }, round).flat(), ...later.map((step) => ({ ...step, after }))];
}

/** The same files, of which every call goes through `attempt`. */
export function failingFiles(files: Files, attempt: Attempt): Files {
  const read = <T>(call: () => T): T => attempt('fail file reads', call);
  const write = <T>(call: () => T): T => attempt('fail file writes', call);
  const synced = (handle: ReturnType<Files['openDirectory']>): typeof handle =>
    ({ sync: () => write(() => handle.sync()), close: () => write(() => handle.close()) });
  return {
    openToRead(path) {
      const file = read(() => files.openToRead(path));
      const facts = () => read(() => file.facts());
      return { facts, read: (most) => read(() => file.read(most)), close: () => file.close() };
    },
    create(path, permissions) {
      const file = write(() => files.create(path, permissions));
      return { ...synced(file), write: (bytes) => write(() => file.write(bytes)) };
    },
    openDirectory: (path) => synced(write(() => files.openDirectory(path))),
    rename: (from, to) => write(() => files.rename(from, to)),
    remove: (path) => write(() => files.remove(path)),
    makeDirectory: (path) => write(() => files.makeDirectory(path)),
    list: (path) => read(() => files.list(path)),
  };
}

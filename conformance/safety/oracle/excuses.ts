/** Every reason why a halt, an exit, a hang or another violation does not fail a run of the profile `safety`. */

/** By name, what each excuses. A listed failure itself is not among them: it has the mark `known`. */
export const EXCUSES = {
  'flipped-bit': 'a halt or an exit of the node that was given a flipped bit',
  'wrong-key': 'a halt or an exit of the node that was started with another master key',
  'refusal-after-restore': 'a refused start or write after all nodes went back to a backup',
  'first-start': 'a failed start of a node that crashed before it had its first entry',
  'install-order': 'a crash in a snapshot install that fails only if the library saves the snapshot first',
  'log-before-snapshot': 'entries lost in a crash after the store compacted its log, before Raft had the snapshot',
  'strace': 'a hang or a lack of progress while strace slows the adapter down',
  'skip': 'a failure in a control run or a crash case that --skip excludes',
  'known': 'a halt in other words, while a known halt was repeated or shrunk',
} as const;
export type Excuse = keyof typeof EXCUSES;
export const EXCUSE_NAMES = Object.keys(EXCUSES) as [Excuse, ...Excuse[]];

export interface Excused {
  readonly excuse: Excuse;
  /** What would have been the failure. */
  readonly got: string;
}

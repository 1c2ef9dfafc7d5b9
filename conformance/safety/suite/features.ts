/** The optional parts of a store, and the steps and endings that need each. */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import type { Ending, Step } from './scenario.js';

export const hasCutoverCall = ({ encryption = 'by-call' }: SafetyDeclaration): boolean => encryption === 'by-call';
/** The newest generation has this number. */
export const newestGeneration = ({ earlierGenerations = [] }: SafetyDeclaration): number => earlierGenerations.length;

/** Each name completes "the scenario needs …". */
const FEATURES = {
  'snapshots': (declared) => declared.snapshots,
  'rotation': (declared) => declared.rotation,
  'timers': (declared) => declared.timers,
  'a cutover call': hasCutoverCall,
  'encryption without a call': (declared) => !hasCutoverCall(declared),
  'encryption above Raft': (declared) => declared.encryptsBelowRaft !== true,
  'encryption by configuration': (declared) => declared.encryption === 'by-configuration',
  'encryptsState': (declared) => declared.encryptsState,
  'snapshots that are encrypted above Raft':
    (declared) => declared.snapshots && declared.encryptsState && declared.encryptsBelowRaft !== true,
  'loadsLog': (declared) => declared.loadsLog,
  'earlier generations': (declared) => newestGeneration(declared) > 0,
  'batches': (declared) => declared.batches,
  'lateSnapshots': (declared) => declared.lateSnapshots,
  'lateLeadership': (declared) => declared.lateLeadership,
  'lateSnapshots or lateLeadership': (declared) => declared.lateSnapshots === true || declared.lateLeadership,
  'dropsProposals': (declared) => declared.dropsProposals,
  'forwardsWrites': (declared) => declared.forwardsWrites,
  'readIndex': (declared) => declared.readIndex,
} as const satisfies Record<string, (declared: SafetyDeclaration) => boolean | undefined>;
export type Feature = keyof typeof FEATURES;

export const has = (declared: SafetyDeclaration, feature: Feature): boolean => FEATURES[feature](declared) === true;

/** `cutover` is not here: a store without that call skips the step, and plays the rest of the scenario. */
export const NEEDS: Readonly<Partial<Record<Step['op'] | Ending, Feature>>> = {
  'compact': 'snapshots', 'rotate': 'rotation', 'tick': 'timers', 'upgrade': 'earlier generations',
  'drop': 'dropsProposals', 'forward': 'forwardsWrites',
  'delay': 'lateSnapshots or lateLeadership', 'deliver': 'lateSnapshots or lateLeadership',
  // Below Raft, the suite sees no ciphertext in an entry.
  'bit-flip': 'encryption above Raft', 'key-search': 'encryption above Raft',
  'snapshot-bit-flip': 'snapshots that are encrypted above Raft',
  'restore': 'loadsLog', 'old-plaintext': 'snapshots',
};

export function canTake(declared: SafetyDeclaration, what: Step['op'] | Ending): boolean {
  const needed = what === 'cutover' ? 'a cutover call' : NEEDS[what];
  return needed === undefined || has(declared, needed);
}

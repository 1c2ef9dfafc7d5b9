/** Wrong answers to the tutorial: for each requirement that a step states, an edit of its solution that breaks it. */

export type Mistake = readonly [name: string, right: string, wrong: string];

const SWITCH = 'coordinator.wrapOnPropose = true;';

/** By the comment that precedes the solution on its page, without the word "solution". */
export const MISTAKES: Readonly<Record<string, readonly Mistake[]>> = {
  'of gap 1': [
    ['the last cutover wins', 'isFirst && ', ''],
    ['a stale key cuts over', ' && namesActiveKey', ''],
    ['a replay has no effect', ' || isReplay', ''],
    ['the proposer is not registered', 'fsm.register(entry.proposer);', ''],
    ['an entry without effect is not noted', 'encryption.updateSidecar(index, {});', ''],
  ],
  'of gap 2': [
    ['no key is needed', 'encryption.sidecar.active.raft === 0', 'false'],
    ['a repeated call cuts over again', '!== 0n) return false', '!== 0n) return true'],
    ['several groups pass', 'groups !== 1', 'groups < 1'],
    ['no group passes', 'groups !== 1', 'groups > 1'],
    ['groups come before the key', 'raft === 0', 'raft === 0 && configuration.groups === 1'],
    ['groups come before the cutover', '!== 0n)', '!== 0n && configuration.groups === 1)'],
  ],
  'of gap 3': [
    ['no timeout', ', node.place.timeout(FAN_OUT_TIMEOUT_MS)', ''],
    ['the caller cannot cancel', '[call.signal, ', '['],
    ['members are asked in turn', 'await Promise.all(members.map(ask));',
      '[]; for (const member of members) reports.push(await ask(member));'],
    ['a rejection escapes', '.catch(() => null)', ''],
    ['a cancelled call blames a member', 'call.signal.throwIfAborted();', ''],
    ['a silent member is ignored', 'members.map((member, at) => ',
      'members.flatMap((member, at) => !reports[at] ? [] : '],
  ],
  'of gap 4': [
    ['no cutover counts as index 0', 'if (cutover === 0n) return false;', ''],
    ['the cutover entry is decrypted', 'index > cutover', 'index >= cutover'],
  ],
  'of gap 5': [
    ['plaintext is the fallback', 'throw new', 'return envelope; throw new'],
    ['the cause is dropped', ', { cause }', ''],
  ],
  'of gap 6': [
    ['no block', 'gate.close();', ''],
    ['no drain', 'await engine.whileLeading(gate.drained(), signal);', ''],
    ['the drain cannot be cancelled', 'engine.whileLeading(gate.drained(), signal)', 'gate.drained()'],
    ['the entry is a user proposal', "'encryption_admin'", "'user'"],
    ['the switch precedes the proposal', 'const proposal =', `${SWITCH} const proposal =`],
    ['the switch precedes the wait', 'const cutoverIndex =', `${SWITCH} const cutoverIndex =`],
    ['no switch', SWITCH, ''],
    ['the gate opens before the switch', "await reached('applied');", "gate.open(); await reached('applied');"],
    ['a failure leaves the gate closed', 'gate.open();', 'if (coordinator.wrapOnPropose) gate.open();'],
  ],
  'of gap 7': [
    ['an unregistered node encrypts', '!this.node.isRegistered', 'false'],
    ['the registration is refused too', ' && !equal(payload, this.node.ownRegistration())', ''],
    ['the registration stays plaintext', 'return this', 'return !this.node.isRegistered ? payload : this'],
  ],
  'of gap 8': [
    ['a key turns the switch on', 'raftEnvelopeCutoverIndex !== 0n', 'sidecar.active.raft !== 0'],
  ],
  'of gap 9': [
    ['a lower index passes', 'inSidecar !== inSnapshot', 'inSidecar > inSnapshot'],
    ['a higher index passes', 'inSidecar !== inSnapshot', 'inSidecar < inSnapshot'],
    ['an older snapshot is compared', 'inSnapshot === 0n || ', ''],
    ['a node without encryption is compared', ' || !encryption.isEnabled', ''],
  ],
  'of gap 10': [
    ['an epoch is used twice', 'raft <= lastSeen', 'raft < lastSeen'],
    ['the guard runs before the cutover', 'if (encryption.raftEnvelopeCutoverIndex === 0n) return;', ''],
    ['the row is that of the storage key', 'active.raft', 'active.storage'],
  ],
  'in store.ts': [
    ['only the last entry counts', 'between(node.fsm.applied,', 'between(node.log.last - 1n,'],
    ['applied entries count', 'between(node.fsm.applied,', 'between(0n,'],
    ['a rotation counts', ' && payload[2] === SUB_TAG.enableRaftEnvelope', ''],
  ],
};

/** Mutants that keep a rule in its usual case, and break it for a learner, a registration, a batch or a restart. */
import { edited, type EditedMutant } from './edit.js';

const format = 'scenarios';
const VOTERS = 'members.filter((one) => !one.learner)';
const IS_REGISTRATION = "ticket.keyEntry !== null && classifyPayload(ticket.keyEntry) === 'registration'";
const LOOKS_WRAPPED = 'plain[0] === 1 && plain.length >= 34';

export const overlookedCaseMutants: readonly EditedMutant[] = [
  ...edited({ format }, [
    ['rotation-ignores-learners', 'repair/members-keep-starting', "rotates although a learner's row is taken",
      ['repair/members-keep-starting', 'of configuration?.members ?? []', `of configuration?.${VOTERS} ?? []`]],
    ['join-ignores-learners', 'repair/members-keep-starting', 'compares the id of a new node with those of voters only',
      ['repair/members-keep-starting', 'configuration?.members.find(', `configuration?.${VOTERS}.find(`],
      ['repair/members-keep-starting', 'if (owner === fullNodeId) continue;',
        'if (owner === fullNodeId || configuration?.members.some((one) => one.fullNodeId === owner)) continue;']],
    ['join-knows-learners-by-rows', 'repair/members-keep-starting', 'overlooks a learner without a registry row',
      ['repair/members-keep-starting', 'configuration?.members.find(', `configuration?.${VOTERS}.find(`]],
    ['writer-ignores-learners', 'repair/members-keep-starting', "gives a learner's row to another node",
      ['repair/bound-evidence', 'members.find(', `${VOTERS}.find(`]],
    ['cutover-ignores-learners', 'repair/derived-identity', 'checks the ids and rows of voters only',
      ['repair/bound-evidence', 'members.map(', `${VOTERS}.map(`],
      ['repair/bound-evidence', 'fullNodeId } of members)', `fullNodeId } of ${VOTERS})`]],
    ['epoch-ignores-learners', '6E-1/epoch-in-range', "does not compare a learner's epoch with its row",
      ['6E-1/capability-fan-out', 'members.every(', `${VOTERS}.every(`]],

    ['registration-needs-its-caller', 'base/registration-gates', 'ignores a registration whose caller has cancelled',
      ['6E-2/intake', 'const plain = data ?? sealing.registration();', `const plain = data ?? sealing.registration();
        if (data === null) intake.isAbandoned = false;
        if (intake.isAbandoned && sealing.on) {
          throw new Refusal('writer-not-registered',
            { clause: 'base/registration-gates', field: 'registration', expected: 'one', got: 'none' });
        }`],
      ['6E-2/intake', "else if (ticket.state === 'admitted') this.#end(ticket, 'unknown');",
        `else if (ticket.state === 'admitted') {
          this.isAbandoned = ${IS_REGISTRATION};
          this.#end(ticket, 'unknown');
        }`]],
    ['remembers-one-registration', 'base/registration-gates', 'is registered only for the key of its last registration',
      ['6E-2/proposal-wrapper', 'this.#registered.add(dekId);',
        '{ this.#registered.clear(); this.#registered.add(dekId); }']],
    ['registration-waits-for-ever', 'repair/bounded-wait', 'has no time limit for a registration',
      ['6E-2/intake', "if (ticket.state !== 'accepted') continue;",
        `if (ticket.state !== 'accepted' || (${IS_REGISTRATION})) continue;`]],

    ['batch-is-not-wrapped', '6E-2/wrap-switch', 'does not wrap a payload that already begins like an envelope',
      ['6E-2/intake', 'design.formAtAcceptance(sealing.on)',
        `design.formAtAcceptance(sealing.on && !(${LOOKS_WRAPPED}))`]],
    ['node-in-the-proposal-id', '6E-2/proposal-resolved-once', 'finds a caller by a proposal id with the node in it',
      ['6E-2/intake', 'const proposal = appendPoint.nextProposal();',
        'const proposal = appendPoint.nextProposal() | BigInt.asUintN(16, sealing.wrapper.row.fullNodeId) << 32n;'],
      ['6E-2/intake', 'this.#design.isOwnEntry(ticket.standing, applied)', 'ticket.proposal === applied.proposal']],

    ['adopted-sidecar-starts-once', 'repair/log-decides', 'refuses an adopted sidecar while its log is empty',
      ['node/start-checks', "if (identity === 'adopt') checkAdoption(sidecar, evidence);",
        `if (identity === 'adopt') checkAdoption(sidecar, evidence);
        else if (evidence.last === 0n && sidecar.active.raft !== 0) {
          confirmSidecar({ ...sidecar, raftEnvelopeCutover: 1n }, evidence);
        }`]],
    ['caches-unwrapped-keys', 'base/no-unwrapped-key', 'saves its unwrapped data keys in a file at each start',
      ['node/start-replica', 'return { ...await takeSteps(design, ports, options, opened), close };',
        'return $use.cachesKeys(ports, options, { ...await takeSteps(design, ports, options, opened), close });']],
  ]),
  // Without a gate, a new leader accepts a batch while the cutover entry is unapplied.
  ...edited({ format, base: 'base-b' }, [
    ['append-rule-reads-the-header', 'repair/append-rule', 'takes a batch for a wrapped proposal',
      ['6E-2/intake', 'tag, proposal, key, data:', `tag, proposal, key: key ?? (${LOOKS_WRAPPED} ? -1 : null), data:`],
      ['repair/append-rule', 'key === null : key === raftKey', 'key === null : key === raftKey || key === -1']],
  ]),
  ...edited({ format, base: 'proposal' }, [
    ['keyless-node-applies-ciphertext', '6E-2/unwrap-failure-halts', 'unwraps only if it has a key',
      ['6E-2/apply-hook', 'index > cutover ?', 'index > cutover && keys?.ids().length > 0 ?']],
  ]),
];

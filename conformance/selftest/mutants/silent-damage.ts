/** Mutants that neither halt nor throw. Only a look at the state, the disk or the answer finds them. */
import { edited, type Edit, type EditedMutant } from './edit.js';

const ADOPTED = 'this.#reach({ applied, chain, rowsMark, sidecarMark, keys, headerAt: applied, ...left });';
const REQUESTED = 'this.#requested = this.#requests?.take(request) ?? [];';

/** The answer to an admin caller, in place of `unknown`. */
const toAdmins = (condition: string, state: string): Edit => ['6E-2/intake',
  `${condition} this.#end(ticket, 'unknown');`,
  `${condition} this.#end(ticket, ticket.tag === 'user' ? 'unknown' : '${state}');`];

export const silentDamageMutants: readonly EditedMutant[] = [
  ...edited({ format: 'races' }, [
    ['installed-lease-ignored', 'base/same-log-same-state', 'keeps its old lease ceiling when it installs a snapshot',
      ['node/state-machine', 'this.#leaseCeiling = left.ceiling;', '']],
    ['installed-lease-not-stored', 'base/same-log-same-state', "has a snapshot's lease ceiling only in memory",
      ['node/state-machine', ADOPTED, ADOPTED.replace('...left', '...left, ceiling: 0n')]],
    ['installed-values-ignored', 'repair/snapshot-adoption', 'keeps its old state machine when it installs a snapshot',
      ['node/state-machine', ADOPTED, ADOPTED.replace('chain,', 'chain: this.#now.memory.chain,')]],
    ['installed-log-not-accepted', 'base/same-log-same-state', 'does not start with the log that an install has left',
      ['node/start-checks', 'if (last < machine.applied)', 'if (last < machine.applied || log.base.index !== 0n)']],
  ]),
  ...edited({ format: 'scenarios' }, [
    ['appended-admin-entry-cancelled', '6E-2/proposal-resolved-once',
      'tells an admin caller that leaves after the append that nothing was appended',
      toAdmins("else if (ticket.state === 'admitted')", 'cancelled')],
    ['appended-admin-entry-lost', '6E-2/proposal-resolved-once',
      'tells an admin caller that its appended entry is lost when the term ends',
      toAdmins('if (ticket.ended === undefined)', 'lost')],
    ['journals-its-requests', 'repair/nothing-readable', 'has the last request in a plaintext file until it stops',
      ['node/state-machine', REQUESTED, `this.journal?.(request); ${REQUESTED}`],
      ['node/start-replica', 'return { ...await takeSteps(design, ports, options, opened), close };',
        `return $use.journalsRequests(ports, options,
          { ...await takeSteps(design, ports, options, opened), close });`]],
  ]),
  ...edited({ format: 'scenarios', base: 'proposal' }, [
    ['rotation-clears-the-cutover', 'repair/cutover-write-once', 'forgets its cutover index at a storage key rotation',
      ['base/apply-rotation', 'active: { ...before.active, [purpose]: dekId },',
        "active: { ...before.active, [purpose]: dekId }, ...purpose === 'storage' && { raftEnvelopeCutover: 0n },"]],
  ]),
];

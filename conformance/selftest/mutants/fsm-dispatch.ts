/** Mutants of the first-byte dispatch. */
import { edited, type Edit } from './edit.js';

const dispatch = (text: string, instead: string): Edit => ['base/fsm-dispatch', text, instead];

export const firstByteMutants = edited({ format: 'fsm-entries' }, [
  ['lease-lowers-ceiling', 'base/lease-entry', 'sets the ceiling to that of a lease, even if it is lower', ['base/lease', 'signed > 0n && signed > ceiling', 'signed > 0n']],
  ['lease-not-volatile', 'base/lease-entry', 'does not apply leases again after a restart', dispatch("classifyPayload(payload) === 'lease'", 'false')],
  ['ordinary-refusal-halts', 'base/lease-entry', 'halts at a lease of the wrong length, and at an empty payload',
    dispatch("attempt('refused', () => handlers.lease(", "attempt('halted', () => handlers.lease("), dispatch("verdict: 'refused',\n", "verdict: 'halted',\n")],
  ['entry-refusal-ordinary', 'base/encryption-entry-failure-halts', 'answers the refusal of an encryption entry as an ordinary one',
    dispatch("return attempt('halted', () => {", "return attempt('refused', () => {")],
  ['entry-halts-unmarked', 'base/encryption-entry-failure-halts', 'does not report that an entry has to halt the replica', dispatch("onRefusal === 'halted' ? halting(refusal) : refusal", 'refusal')],
  ['reserved-byte-passed-over', 'base/reserved-opcodes-halt', 'answers the reserved first bytes 06 and 07 as a bad request',
    dispatch("case 'reserved':\n      return { verdict: 'halted'", "case 'reserved':\n      return { verdict: 'refused'")],
  ['entry-decoded-before-wiring', 'base/reserved-opcodes-halt', 'decodes a rotation before it checks that something can apply it',
    dispatch('if (entries === null) return', `if (entries === null && kind === 'rotation') {
        const decoded = attempt('halted', () => decodeRotation(body));
        if (decoded.verdict === 'halted') return decoded;
      }
      if (entries === null) return`)],
  ['entry-index-left-out', 'base/first-byte-dispatch', 'passes encryption entries on without their index', dispatch('const body = payload.subarray(1);', 'const body = payload.subarray(1); index = 0n;')],
]);

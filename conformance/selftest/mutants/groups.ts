/**
 * Mutants for several Raft groups in one process: each shares one piece of state between the groups. A shared cutover
 * index is not here, since dropping the rule `index-per-group` already gives that mutant.
 */
import { edited, type Edit } from './edit.js';

const leader = (instead: string): Edit => ['node/leader', 'Leader.open(design, replica, prefix, end)', instead];
/** An edit that passes a started replica through `$use[change]`, which substitutes state of another group. */
const starting = (change: string): Edit => ['node/start-replica', 'return { ...await takeSteps(design, ports, options, opened), close };', `return $use.${change}(options, { ...await takeSteps(design, ports, options, opened), close });`];

export const groupMutants = edited({ format: 'scenarios' }, [
  ['one-cutover-entry-for-all-groups', 'repair/groups', 'answers that a Raft group is cut over when another one is',
    leader('Leader.open(design, replica, prefix, end).then((opened) => $use.oneCutoverEntry(opened, replica))')],
  ['one-switch-for-all-groups', 'repair/groups', 'wraps the writes of a Raft group when another one is cut over', leader('Leader.open(design, $use.oneSwitch(replica), prefix, end)')],
  ['one-gate-for-all-groups', 'repair/groups', 'closes the gate of all Raft groups for a call of one of them',
    leader('Leader.open(design, replica, prefix, end).then((opened) => $use.oneGate(opened, replica))')],
  ['one-raft-key-for-all-groups', 'repair/groups', 'wraps the writes of all Raft groups under the key of the first one', leader('Leader.open(design, $use.oneRaftKey(replica), prefix, end)')],
  // The bootstrap of the second group halts it, so groups/snapshot ends before its checks of repair/groups.
  ['one-key-store-for-all-groups', 'repair/no-halt', 'keeps the keys of all Raft groups in one place, by their ids', starting('oneKeyStore')],
  ['starts-with-the-index-of-another-group', 'repair/groups', 'starts a Raft group with the cutover index that another one has recorded', starting('indexOfAnother')],
  ['one-yes-for-all-groups', 'repair/groups', 'says yes for a Raft group when it has the keys of another one',
    ['6E-1/capability-report', "const raftKey = sidecar?.active.raft ?? 0;\n  return adminMessage('CapabilityReport', {",
      "node = $use.groupWithKey(node); const raftKey = node.sidecar.read()?.active.raft ?? 0;\n  return adminMessage('CapabilityReport', {"]],
  ['one-header-for-all-groups', 'repair/groups', 'names the cutover of another Raft group in the header of a snapshot', leader('Leader.open(design, $use.oneHeader(replica), prefix, end)')],
]);

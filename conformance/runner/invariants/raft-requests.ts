/** Watches that a sound replica refuses nothing that Raft may ask of it (I25). */
import { outcomeText, reasonsOf } from '../cluster/nodes.js';
import type { Group, Observation, Rule } from './rule.js';

export function watchRaftRequests(group: Group): Rule {
  return (observation) => {
    const { outcome } = observation.moment;
    const request = 'refused' in outcome ? legalRequest(observation, group) : undefined;
    return request === undefined ? [] : [{ expected: `a replica that ${request}`, got: outcomeText(outcome) }];
  };
}

/** What the node was asked to do. Undefined unless that is certainly legal. */
function legalRequest({ moment, step, node, before }: Observation, group: Group): string | undefined {
  if (!('op' in step)) return undefined;
  const { log, applied, highestCommit, highestApplied } = node;
  const last = BigInt(log.length);
  switch (moment.op) {
    case 'append': {
      // `replicate` begins at the first difference, which the suite has chosen.
      if (step.op !== 'append') return before.isLeader ? undefined : "stores its leader's entries";
      const first = BigInt(step.at ?? last + 1n);
      const isLegal = first <= last + 1n && first > highestCommit && first > highestApplied && !before.isLeader;
      return isLegal && BigInt(step.term ?? 1) >= (log.at(-1)?.term ?? 0n)
        ? `stores entries from ${first} on` : undefined;
    }
    case 'commit': {
      const isInLog = step.op !== 'commit' || !/^\d/.test(step.to) || BigInt(step.to) <= last;
      return isInLog ? 'takes a commit index within its log' : undefined;
    }
    case 'apply': return 'applies its committed entries';
    case 'role': {
      const known = [log.at(-1)?.term ?? 0n, BigInt(node.state?.role?.term ?? 0)];
      const isNewer = !('term' in step) || known.every((term) => BigInt(step.term ?? 0) > term);
      return isNewer ? 'takes its role' : undefined;
    }
    case 'sidecar.resync': return group.profile === 'repaired' ? "takes its leader's keys" : undefined;
    case 'snapshot.install': {
      // I16 judges a refusal for a missing key.
      const reasons = reasonsOf(moment.outcome).map((one) => group.reasons[one] ?? one);
      const hasCause = reasons.includes('snapshot-key-missing') || reasons.includes('local-epoch-exhausted');
      const index = 'snapshot' in step ? BigInt(group.snapshots.get(step.snapshot)?.length ?? 0) : 0n;
      const isNewer = index > applied && index > node.highestWritten;
      return isNewer && !hasCause ? `installs a snapshot at ${index}, above its applied index` : undefined;
    }
    default: return undefined;
  }
}

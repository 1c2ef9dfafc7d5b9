/**
 * Watches that a leader cuts over only with a positive report from every member, and that reports are true (I28).
 * Under `repaired` the same holds for a bootstrap and a join (repair/bound-evidence).
 */
import { besideOf, nodeOf } from '../../suite/scenarios/payloads.js';
import { changeOf } from './places.js';
import { adminAnswerIn, rpcOf, type Request } from './requests.js';
import type { Breach, Group, Observation, Rule } from './rule.js';

/** The reports that a request has got: by member, its applied index, or null if it has not agreed. */
type Reports = Map<string, bigint | null>;

export function watchCapabilityChecks(group: Group): Rule {
  const reportsOf = new WeakMap<Request, Reports>();
  /** The leader's last key change when the last report arrived. */
  const keyIndexOf = new WeakMap<Request, bigint>();
  return function* (observation) {
    const { node, request } = observation;
    if (request === undefined) return;
    yield* ownReport(observation);

    const reports = reportsOf.get(request) ?? new Map<string, bigint | null>();
    reportsOf.set(request, reports);
    for (const member of request.reporters) {
      reports.set(member, reportOf(member, observation, group));
      keyIndexOf.set(request, group.states.at(node.log, node.applied)?.keyIndex ?? 0n);
    }

    const decision = decisionIn(observation, request, group);
    if (decision === undefined) return;
    const { what, members, needsKeys } = decision;
    const keyIndex = needsKeys && group.profile === 'repaired' ? keyIndexOf.get(request) ?? 0n : 0n;
    for (const member of members.filter((one) => one !== nodeOf(request.step.on))) {
      const applied = reports.get(member);
      const expected = `${what} only after a positive report from ${member}`;
      if (applied === undefined) yield { expected, got: `${member} has not been asked, or has not answered yet` };
      else if (applied === null) yield { expected, got: `${member} was unreachable or not capable` };
      else if (applied < keyIndex) yield { expected, got: `${member} had not applied the key change at ${keyIndex}` };
    }
  };
}

/** A report that the scenario has edited in another way may be positive, whatever the member has applied. */
function reportOf(member: string, { moment, step }: Observation, { nodes }: Group): bigint | null {
  const says = 'says' in step ? step.says : undefined;
  if (says === null || says?.['encryption_capable'] === false) return null;
  const context = nodes.get(besideOf(moment.node, member));
  if (says === undefined && context?.state === undefined) return null;
  return says === undefined && context?.isSound === true ? context.highestWritten : BigInt(Number.MAX_SAFE_INTEGER);
}

interface Decision { readonly what: string; readonly members: readonly string[]; readonly needsKeys: boolean }

/** The step for which the leader needs reports, if it takes one in this moment. */
function decisionIn({ moment, node }: Observation, request: Request, { profile, states }: Group): Decision | undefined {
  const { step, arrival } = request;
  if (step.op === 'members.add') {
    const hadKeys = Boolean(states.at(node.log, arrival.applied)?.active);
    if (profile === 'proposal' || !hadKeys || adminAnswerIn(moment)?.code !== 'OK') return undefined;
    const isPromotion = arrival.members.includes(step.member) && node.members.includes(step.member);
    return { what: 'a join', members: [step.member], needsKeys: isPromotion && step.learner !== true };
  }

  const does = moment.made === null || rpcOf(request) === undefined ? undefined : changeOf(moment.made)?.does;
  if (does === undefined || does === 'rotation' || (does === 'bootstrap' && profile === 'proposal')) return undefined;
  // Only a repaired leader compares the configuration at the append, and not for a storage cutover.
  const isAtomic = profile === 'repaired' && does !== 'storage-cutover';
  const members = isAtomic ? node.members : node.members.filter((member) => arrival.members.includes(member));
  return { what: `a ${does.replace('-', ' ')} entry`, members, needsKeys: does !== 'bootstrap' };
}

function ownReport({ moment, node, request }: Observation): Breach[] {
  const isReport = request !== undefined && rpcOf(request) === 'GetCapability';
  const reported = BigInt((isReport && adminAnswerIn(moment)?.response?.applied_index) || 0);
  if (reported <= node.highestWritten) return [];
  const expected = `a capability report with at most the applied index, ${node.highestWritten}`;
  return [{ expected, got: `it reports ${reported}` }];
}

/** `cutcheck admin members` and its like: who belongs to a group, and how that changes. */
import { setTimeout as after } from 'node:timers/promises';
import type { Command } from 'commander';
import { tell } from '../../shared/exit.js';
import { printable } from '../../../spec/common/text.js';
import { CallFailed } from '../../../src/server/client.js';
import type { GroupClient } from '../../../src/server/group-client.js';
import { askAll, healthOf } from '../../../src/server/group-health.js';
import { addressText } from '../../../src/server/listen.js';
import { peerOf } from '../../../src/server/peers.js';
import { CHANGE, groupService } from '../../../src/server/services.js';
import { answerLines } from './admin-text.js';
import { askedOfEach, callsOf, REFUSED } from './asked.js';

const AGAIN_MS = 200;
/** How far a new member is stands on stderr after this time, and then after twice as long each time. */
const SAYS_MS = 2_000;
/** Of a line that is printed. */
const LONGEST = 1_000;

/** @param admin the command whose subcommands they become */
export function registerMembers(admin: Command): void {
  const call = callsOf(admin);
  const change = async (client: GroupClient, what: keyof typeof CHANGE, id: string, address = ''): Promise<bigint> =>
    (await client.call(groupService, 'ChangeMembers', { change: CHANGE[what], id, address })).response.appliedIndex;

  call('members', 'list the members of the group').action(askedOfEach(async ({ client }) => {
    const { response: { members } } = await client.call(groupService, 'Members', {});
    return { lines: members.map(({ id, address, role, leads }) => `id=${id} address=${address} role=${leads ? 'leader' : role}`), json: { members: members.map(({ id, address, role, leads }) => ({ id, address, role, leads })) } };
  }));

  call('health', 'report the health of the group: the leader, unreachable and lagging members, and what to do').action(askedOfEach(async ({ client }) => {
    const { leader, members, problems } = healthOf(await askAll(client.addresses, (address) => client.node(address)));
    if (problems.length > 0) process.exitCode = REFUSED;
    const outcome = problems.length === 0 ? 'healthy' : 'unhealthy';
    return {
      lines: [
        `${outcome} leader=${leader ?? 'none'}`,
        ...members.map(({ id, address, role, reached, behind }) => `id=${id} address=${address} role=${role} reached=${reached} behind=${behind ?? 'unknown'}`),
        ...problems.map((problem) => printable(problem, LONGEST)),
      ],
      json: { outcome, leader, members, problems },
    };
  }));

  call('add-member', 'add a node that was started with --join: first as a learner, and as a voter when it has caught up. --timeout restarts while it makes progress').argument('<id=host:port>')
    .option('--learner', 'keep it a learner: it replicates the log and does not vote')
    .action(askedOfEach(async ({ client }, { learner = false, timeout }: { learner?: boolean; timeout: number }, text: string) => {
      const { name, address } = peerOf('add-member', text);
      const added = await change(client, 'add', name, addressText(address));
      const voter = learner ? null : await promoted(client, name, timeout, () => change(client, 'promote', name));
      return answerLines('added', { id: name, role: learner ? 'learner' : 'voter', applied_index: voter ?? added });
    }));

  call('remove-member', 'remove a member; stop its node afterwards. An unknown id is answered with "not-a-member"').argument('<id>')
    .action(askedOfEach(async ({ client }, _flags, id: string) => {
      const applied = await change(client, 'remove', id);
      if (applied > 0n) return answerLines('removed', { id, applied_index: applied });
      // Removed earlier, or never there: a slip in the id must not read as done.
      const { response: { members } } = await client.call(groupService, 'Members', {});
      return answerLines('not-a-member', { id, members: members.map((member) => member.id).join(), applied_index: applied });
    }));

  call('transfer-leader', 'transfer leadership to another voter').argument('<id>').action(askedOfEach(async ({ client }, _flags, id: string) => {
    await change(client, 'transfer', id);
    return answerLines('transferred', { leader: id });
  }));
}

/** A learner that has not caught up yet is asked again, for as long as it comes nearer. How far it is stands on stderr. */
async function promoted(client: GroupClient, name: string, timeout: number, promote: () => Promise<bigint>): Promise<bigint> {
  const begun = performance.now();
  let [last, deadline, silentMs] = ['', begun + timeout, SAYS_MS];
  for (;;) {
    try {
      return await promote();
    } catch (error) {
      if (!(error instanceof CallFailed) || error.outcome !== 'not-appended' || !/^(member-|configuration-)/.test(error.message)) throw error;
      const { response: { applied, members } } = await client.call(groupService, 'Members', {});
      const { has = 0n, installs = false } = members.find(({ id }) => id === name) ?? {};
      // A leader of an earlier version says it in its refusal alone.
      const now = has > 0n ? `${has}` : /got (\S+)$/.exec(error.message)?.[1] ?? '';
      // A member that has a snapshot puts it on its disk, and says nothing meanwhile: that takes about as long as the way there.
      if (installs) deadline = 2 * performance.now() - begun + timeout;
      else if (now !== last) deadline = Math.max(deadline, performance.now() + timeout);
      last = now;
      if (performance.now() + AGAIN_MS > deadline) throw error;
      if (performance.now() > begun + silentMs && (installs || has > 0n)) {
        tell(`after ${Math.round((performance.now() - begun) / 1_000)} s ${name} ${installs ? 'is receiving a snapshot' : `has replicated up to index ${has} of ${applied}`}`);
        silentMs *= 2;
      }
      await after(AGAIN_MS);
    }
  }
}

/** The subcommands of `cutcheck admin` that show and change the membership of a group. */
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

const RETRY_MS = 200;
/** The delay before the first progress line of `add-member`. It doubles after each line. */
const FIRST_PROGRESS_MS = 2_000;
/** The maximum length of a printed problem. */
const MAX_LINE_LENGTH = 1_000;

/** Adds the subcommands to `admin`. */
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
        ...problems.map((problem) => printable(problem, MAX_LINE_LENGTH)),
      ],
      json: { outcome, leader, members, problems },
    };
  }));

  call('add-member', 'add a node that was started with --join: first as a learner, and as a voter when it has caught up. --timeout restarts while it makes progress').argument('<id=host:port>')
    .option('--learner', 'keep it a learner: it replicates the log and does not vote')
    .action(askedOfEach(async ({ client }, { learner = false, timeout }: { learner?: boolean; timeout: number }, text: string) => {
      const { name, address } = peerOf('add-member', text);
      const added = await change(client, 'add', name, addressText(address));
      const voter = learner ? null : await promoteWhenCaughtUp(client, name, timeout, () => change(client, 'promote', name));
      return answerLines('added', { id: name, role: learner ? 'learner' : 'voter', applied_index: voter ?? added });
    }));

  call('remove-member', 'remove a member; stop its node afterwards. An unknown id is answered with "not-a-member"').argument('<id>')
    .action(askedOfEach(async ({ client }, _flags, id: string) => {
      const applied = await change(client, 'remove', id);
      if (applied > 0n) return answerLines('removed', { id, applied_index: applied });
      // The id was not a member. Say so, since a mistyped id must not look like a success.
      const { response: { members } } = await client.call(groupService, 'Members', {});
      return answerLines('not-a-member', { id, members: members.map((member) => member.id).join(), applied_index: applied });
    }));

  call('transfer-leader', 'transfer leadership to another voter').argument('<id>').action(askedOfEach(async ({ client }, _flags, id: string) => {
    await change(client, 'transfer', id);
    return answerLines('transferred', { leader: id });
  }));
}

/**
 * Retries the promotion of a learner until it has caught up, and prints its progress to stderr. The timeout restarts
 * whenever the learner's match index advances.
 */
async function promoteWhenCaughtUp(client: GroupClient, name: string, timeout: number, promote: () => Promise<bigint>): Promise<bigint> {
  const begun = performance.now();
  let [last, deadline, nextProgressMs] = ['', begun + timeout, FIRST_PROGRESS_MS];
  for (;;) {
    try {
      return await promote();
    } catch (error) {
      if (!(error instanceof CallFailed) || error.outcome !== 'not-appended' || !/^(member-|configuration-)/.test(error.message)) throw error;
      const { response: { applied, members } } = await client.call(groupService, 'Members', {});
      const { has = 0n, installs = false } = members.find(({ id }) => id === name) ?? {};
      // A leader of an earlier version reports the match index only in the text of its refusal.
      const matchIndex = has > 0n ? `${has}` : /got (\S+)$/.exec(error.message)?.[1] ?? '';
      // A learner shows no progress while it writes a snapshot to disk. Allow as long for that as the transfer has
      // taken.
      if (installs) deadline = 2 * performance.now() - begun + timeout;
      else if (matchIndex !== last) deadline = Math.max(deadline, performance.now() + timeout);
      last = matchIndex;
      if (performance.now() + RETRY_MS > deadline) throw error;
      if (performance.now() > begun + nextProgressMs && (installs || has > 0n)) {
        tell(`after ${Math.round((performance.now() - begun) / 1_000)} s ${name} ${installs ? 'is receiving a snapshot' : `has replicated up to index ${has} of ${applied}`}`);
        nextProgressMs *= 2;
      }
      await after(RETRY_MS);
    }
  }
}

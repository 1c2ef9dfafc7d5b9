/** Rows about members: they go, get other addresses, and come back with other files. No such step may cost the group its data, or make two members differ. */
import { cpSync, rmSync } from 'node:fs';
import { freePorts } from '../../../src/server/free-ports.js';
import { patient } from '../../../conformance/rehearse/cluster/patience.js';
import { TRIO, type Row } from './scene.js';
import { addMember, done, doneSoon, leaderOf, NotAsExpected, valuesAt, within, write } from './steps.js';

/** Members have so long to find a leader, or each other. */
const LIMIT_MS = 30_000;
/** And so long to find out that they differ. */
const DIFFER_MS = 120_000;

export const memberRows: Readonly<Record<string, Row>> = {
  last: {
    says: 'the last voter cannot be removed, and starts again',
    run: async (scene) => {
      const group = await scene.empty();
      await group.start('n1');
      await write(group, 'k', 'v');
      const { code, stderr } = await group.admin(['n1'], ['remove-member', 'n1']);
      if (code !== 1) throw new NotAsExpected('a refusal', `exit code ${code}`);
      await group.stop('n1');
      await group.start('n1');
      const [value] = await valuesAt(group, 'n1', ['k']);
      if (value !== 'v') throw new NotAsExpected('the value', String(value));
      return stderr.trim();
    },
  },
  'two-of-three': {
    says: 'two nodes have joined one; all are killed, and the two start again with their commands',
    run: async (scene) => {
      const group = await scene.empty();
      await group.start('n1');
      for (const name of ['n2', 'n3']) {
        await group.start(name, { joins: ['n1'] });
        await addMember(group, name);
      }
      await write(group, 'k', 'v');
      // A membership change takes effect when it is applied. Two members that have not applied it are no quorum.
      for (const name of ['n2', 'n3']) await valuesAt(group, name, ['k']);
      await group.close();
      await Promise.all(['n2', 'n3'].map((name) => group.start(name)));
      await write(group, 'k', 'again', patient(LIMIT_MS));
      return 'they write';
    },
  },
  replaced: {
    says: 'all three members were replaced, one after the other; then one of the new ones is lost, and the two others start again',
    run: async (scene) => {
      const group = await scene.three();
      await write(group, 'k', 'v');
      for (const [old, name] of [['n1', 'n4'], ['n2', 'n5'], ['n3', 'n6']] as const) {
        const known = group.running.find((one) => one !== old) ?? old;
        await group.start(name, { joins: [known] });
        await addMember(group, name);
        await done(group, ['remove-member', old]);
        await group.stop(old);
      }
      await write(group, 'k', 'v');
      for (const name of ['n5', 'n6']) await valuesAt(group, name, ['k']);
      await group.close();
      await Promise.all(['n5', 'n6'].map((name) => group.start(name)));
      await write(group, 'k', 'again', patient(LIMIT_MS));
      return 'they write';
    },
  },
  'wrong-address': {
    says: 'somebody adds a member again, with an address at which nobody listens: it stays in the group',
    run: async (scene) => {
      const group = await scene.three();
      await write(group, 'k', 'v');
      const [nobody] = await freePorts(1);
      const { code, stdout, stderr } = await group.admin(group.running, ['add-member', `n3=127.0.0.1:${nobody}`]);
      await group.kill('n1');
      await write(group, 'k', 'again', patient(LIMIT_MS));
      // A member that cannot be reached is not added, not even before the first keys.
      await group.start('n1');
      const stranger = await group.admin(group.running, ['add-member', `n9=127.0.0.1:${nobody}`]);
      const members = await done(group, ['members']);
      if (stranger.code === 0 || /^id=n9/m.test(members)) throw new NotAsExpected('n9 to stay out', members.trim());
      return `exit code ${code}: ${(stdout + stderr).trim()}`;
    },
  },
  'older-copy': {
    says: 'one member gets an older copy of its files: no two members that run differ for long',
    run: async (scene) => {
      const group = await scene.three();
      await write(group, 'k', 'v');
      const why: string[] = [];
      const copy = `${group.dataOf('n2')}.copy`;
      if (await leaderOf(group) !== 'n3') await doneSoon(group, ['transfer-leader', 'n3']);
      group.nodeOf('n2').freeze(true);
      cpSync(group.dataOf('n2'), copy, { recursive: true });
      group.nodeOf('n2').freeze(false);
      await group.stop('n3');
      // Confirmed by n1 and n2.
      await write(group, 'precious', 'pay 100');
      await group.stop('n2');
      rmSync(group.dataOf('n2'), { recursive: true });
      cpSync(copy, group.dataOf('n2'), { recursive: true });
      await group.kill('n1');
      await Promise.all(['n2', 'n3'].map((name) => group.start(name)));
      await write(group, 'other', '1');
      // It may stop before it is ready.
      await group.start('n1').catch((error: unknown) => { why.push(String(error)); });
      const alike = await within(patient(DIFFER_MS), 'members that are alike, or one that stops', async () => {
        // After a split vote, n1 has the later term and wins. Both others stop, and n1 has no quorum for a read.
        const differs = (name: string): boolean =>
          group.said.some((line) => line.startsWith(`${name}: `) && line.includes('state-differs'));
        if (group.running.join() === 'n1' && differs('n2') && differs('n3')) return 'no quorum';
        const found = await Promise.all(group.running.map(async (name) => {
          const values = await valuesAt(group, name, ['precious', 'other'], 5_000).catch(() => null);
          return values === null ? null : `precious=${values[0]} other=${values[1]}`;
        }));
        const [first, ...others] = found;
        return first !== undefined && first !== null && others.every((one) => one === first) ? first : null;
      });
      const stopped = TRIO.filter((name) => !group.running.includes(name));
      why.push(...group.said.filter((line) => /halted/.test(line)));
      return `${group.running.join(' and ')} have ${alike}${stopped.length === 0 ? '' : `; ${stopped.join()} has stopped: ${why.join()}`}`;
    },
  },
};

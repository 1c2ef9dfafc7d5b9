/** Three members with three groups each: every group is cut over by itself, while clients write to all of them and a leader dies. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { LocalGroup } from '../../tools/operate/local-group.js';
import { done, doneSoon, within } from '../../tools/operate/steps.js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { groupDirectory } from '../../../src/server/groups.js';
import { readLog } from '../../../src/server/log-reader.js';
import { keyValueService } from '../../../src/server/services.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-several-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const LONG_MS = 120_000;
const [NAMES, GROUPS] = [['n1', 'n2', 'n3'], ['a', 'b', 'c']];

/** Writes to one group, one key after the other, until it is told to stop; answers with the keys that were confirmed. */
async function writing(members: LocalGroup, group: string, stopped: () => boolean): Promise<readonly string[]> {
  const [client, confirmed]: [ReturnType<LocalGroup['client']>, string[]] = [members.client(5_000, NAMES, group), []];
  for (let at = 0; !stopped(); at += 1, await after(50)) {
    const key = `${group}${at}`;
    await client.call(keyValueService, 'Put', { key: Buffer.from(key), value: Buffer.from(`of ${key}`) }).then(() => confirmed.push(key), (error: unknown) => {
      if (!(error instanceof CallFailed)) throw error;
    });
  }
  client.close();
  return confirmed;
}

test('each of three groups is cut over once, while clients write and a leader dies', async (t) => {
  t.timeout(5 * LONG_MS);
  const members = await LocalGroup.in(join(home, 'members'), NAMES);
  t.teardown(() => members.close());
  await Promise.all(NAMES.map((name) => members.start(name, { peers: NAMES.filter((other) => other !== name), groups: GROUPS.length })));
  await within(LONG_MS, 'a leader in each group', async () => (await members.admin(NAMES, ['health'])).code === 0 ? true : null);
  t.regex(await done(members, ['bootstrap', '--kek', members.kek]), /^group=a bootstrapped .*\ngroup=b bootstrapped .*\ngroup=c bootstrapped .*\n$/);
  let stopped = false;
  t.teardown(() => { stopped = true; });
  const writers = Promise.all(GROUPS.map((group) => writing(members, group, () => stopped)));

  // n1 leads b alone, and dies when it has proposed the cutover entry of b.
  await doneSoon(members, ['transfer-leader', 'n2']);
  await members.stop('n1');
  const dying = await members.start('n1', undefined, undefined, 'proposed');
  await doneSoon(members, ['health']);
  await doneSoon(members, ['transfer-leader', 'n1', '--group', 'b']);
  const first = await members.admin(NAMES, ['enable-raft-envelope'], { timeoutMs: 20_000 });
  t.is(await dying.ended, 'SIGKILL');
  t.is(first.code, 6, first.stderr);
  t.regex(first.stdout, /^group=a enabled applied_index=\d+\n$/);
  t.regex(first.stderr, /^cutcheck: group b: EnableRaftEnvelope: .*\n(.*\n)*cutcheck: succeeded for a; failed for b, c\. Repeat the command to retry the failed groups\n$/);
  const cutover = async (group: string): Promise<bigint> => BigInt(/raft_envelope_cutover_index=(\d+)/.exec(await done(members, ['status', '--group', group]))?.[1] ?? -1);
  t.true(await cutover('a') > 0n);
  t.is(await cutover('c'), 0n);

  await members.start('n1');
  const second = await within(LONG_MS, 'the cutover of all groups', async () => {
    const { code, stdout } = await members.admin(NAMES, ['enable-raft-envelope'], { timeoutMs: 20_000 });
    return code === 0 ? stdout : null;
  });
  t.regex(second, /^group=a already-active applied_index=\d+\ngroup=b (enabled|already-active) applied_index=\d+\ngroup=c (enabled|already-active) applied_index=\d+\n$/);
  await after(1_000);
  stopped = true;
  const confirmed = await writers;

  for (const [at, group] of GROUPS.entries()) {
    t.true((confirmed[at]?.length ?? 0) > 10, group);
    for (const name of NAMES) {
      const client = new NodeClient(members.addressOf(name), { timeoutMs: 5_000, group });
      const missing: string[] = [];
      for (const key of confirmed[at] ?? []) {
        const { response } = await within(LONG_MS, `${name} to answer`, () => client.call(keyValueService, 'Get', { key: Buffer.from(key) }).catch(() => null));
        if (Buffer.from(response.value).toString() !== `of ${key}`) missing.push(key);
      }
      client.close();
      t.deepEqual(missing, [], `${group} at ${name}`);
    }
  }
  await Promise.all(NAMES.map((name) => members.stop(name)));
  for (const name of NAMES) {
    for (const group of GROUPS) {
      const log = await readLog(groupDirectory(members.dataOf(name), group));
      const cuts = log.flatMap(({ form, index }) => form === 'cutover' ? [index] : []);
      t.is(cuts.length, 1, `${group} at ${name}`);
      const wrong = log.filter(({ form, index, kind }) => form !== 'cutover' && kind !== 'begin of term' && kind !== 'conf-change' && (form === 'sealed') !== index > (cuts[0] ?? 0n));
      t.deepEqual(wrong, [], `${group} at ${name}`);
    }
  }
});

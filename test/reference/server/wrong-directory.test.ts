/** Processes with a directory that is not theirs: exit codes, messages, and what `admin health` advises. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { reasons } from '../../../spec/reasons.js';
import { healthOf } from '../../../src/server/group-health.js';
import type { GroupView, MemberLine } from '../../../src/server/services.js';
import { manyCommands } from '../../support/many-commands.js';
import { LocalGroup } from '../../tools/operate/local-group.js';
import { valuesAt, within, write } from '../../tools/operate/steps.js';

const NAMES = ['n1', 'n2', 'n3'];

test('a member with the directory of another cluster ends with exit code 2, and the others go on', async (t) => {
  t.timeout(600_000);
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-wrong-directory-'));
  const group = await LocalGroup.in(join(home, 'group'), NAMES);
  t.teardown(() => group.close().then(() => rmSync(home, { recursive: true })));
  await Promise.all(NAMES.map((name) => group.start(name, { peers: NAMES.filter((other) => other !== name) })));
  await write(group, 'k', 'v');
  t.deepEqual(await valuesAt(group, 'n3', ['k']), ['v']);
  const owner = () => /"group": "\w+"/.exec(readFileSync(join(group.dataOf('n3'), 'group.json'), 'utf8'));
  await within(120_000, 'n3 to learn the group id', () => Promise.resolve(owner()));
  await group.stop('n3');
  cpSync(group.dataOf('n3'), join(home, 'right'), { recursive: true });

  const [sibling] = await manyCommands([['node', '--data', group.dataOf('n3'), '--kek', group.kek, '--id', 'n2', '--listen', '127.0.0.1:0']], home);
  t.is(sibling?.code, 2);
  t.regex(sibling?.stderr ?? '', /expected that of n2, got that of n3 in group [0-9a-f]{32}/);

  writeFileSync(join(group.dataOf('n3'), 'group.json'), JSON.stringify({ member: 'n3', group: 'ab'.repeat(16) }));
  t.is(await (await group.start('n3')).ended, 2);
  const { stdout } = await group.admin(['n1', 'n2'], ['health']);
  t.regex(stdout, /\nn3 at .* has stopped for good: .* got that of n3 in group (ab){16} .* Start this member with its own directory/);
  await write(group, 'k', 'later');

  rmSync(group.dataOf('n3'), { recursive: true });
  cpSync(join(home, 'right'), group.dataOf('n3'), { recursive: true });
  await group.kill('n3');
  await group.start('n3');
  t.deepEqual(await valuesAt(group, 'n3', ['k']), ['later']);
});

/** The answer of a node, whose leader is n1. */
function answer(self: string, lines: Record<string, Partial<MemberLine>> = {}, more: Partial<GroupView> = {}) {
  const members = NAMES.map((id): MemberLine =>
    ({ id, address: id, role: 'voter', leads: id === 'n1', reach: 'reached', has: 9n, installs: false, why: '', ...lines[id] }));
  const view: GroupView = { members, index: 0n, kept: new Uint8Array(), self, applied: 9n, term: 1n, standing: 'member', groupId: 'aa', ...more };
  return { address: self, view };
}

test('admin health advises to empty a member only while a quorum is sound', (t) => {
  const stopped = { stopped: `state-differs: log. ${reasons['state-differs'].remedy}`, reach: 'unreached' } as const;
  const advice = (lines: Record<string, Partial<MemberLine>>) => healthOf([answer('n1', lines)]).problems.join('\n');
  t.regex(advice({ n3: stopped }), /new directory/);
  for (const n2 of [stopped, { reach: 'unreached' } as const]) {
    t.notRegex(advice({ n2, n3: stopped }), /new directory|remove/i);
    t.regex(advice({ n2, n3: stopped }), /n3 has stopped for good: state-differs: log\. Keep its directory/);
  }
  const earlier = { ...stopped, stopped: 'state-differs: log. Remove this member from the group, and let it join' };
  t.notRegex(advice({ n2: earlier, n3: earlier }), /remove/i);
});

test('admin health reports a voter without progress, and a node of another cluster, also one that leads', (t) => {
  t.deepEqual(healthOf([answer('n1', { n3: { has: 8n } })]).problems, []);
  t.regex(healthOf([answer('n1', { n3: { has: 8n, stalled: true } })]).problems.join(), /^n3 lacks entries and makes no progress/);
  const foreign = answer('n3', { n1: { leads: false }, n3: { leads: true } }, { groupId: 'bb', term: 7n });
  const { leader, problems } = healthOf([foreign, answer('n1'), answer('n2')]);
  t.is(leader, 'n1');
  t.regex(problems.join(), /^n3 at n3 has a directory of group bb, and n1, n2 of group aa/);
});

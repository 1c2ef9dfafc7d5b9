/** A list is safe to edit: each group stands alone, and a recording loses nothing that a user wrote. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import {
  knownIn, parseBaseline, readBaseline, stamped, withRepairs, writeBaselineText,
} from '../../../conformance/driver/baseline-file.js';
import { groupedByCause, missingRepair } from '../../../conformance/driver/cause-groups.js';
import { cutcheck } from '../../support/command.js';
import { blocksOf } from '../../support/page-blocks.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-list-groups-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const HALTS = { summary: 'it halts', checks: ['a/b/c', 'a/d/e', 'invariants/i2'], cases: ['a/b', 'a/d'] };
const EPOCH = { summary: 'a wrong\nepoch', checks: ['f/g/h', 'invariants/i2'], cases: ['f/g'] };
const OWN = ['# my list', 'z/z/z answer  # my remark'];
const RECORDED = [
  ...OWN, 'a/b/c answer', 'f/g/h answer', 'a/d/e answer', '#problem a/d/e halt', 'invariants/i2 answer',
  '#case invariants/i2 a/b answer', '#case invariants/i2 f/g answer',
];
const GROUPED = [
  ...OWN, '#', '# Cause (3 checks): it halts', 'a/b/c answer', 'a/d/e answer', '#problem a/d/e halt',
  'invariants/i2 answer', '#case invariants/i2 a/b answer',
  '#', '# Cause (2 checks): a wrong\\x0aepoch', 'f/g/h answer',
  'invariants/i2 answer', '#case invariants/i2 f/g answer',
];

test('a recording groups only the lines that it adds, and the list means the same', (t) => {
  t.deepEqual(groupedByCause(OWN, RECORDED, [HALTS, EPOCH]), GROUPED);
  const meaning = (lines: string[]) =>
    knownIn(parseBaseline('list', lines.join('\n'), [])).sort((one, other) => one.check.localeCompare(other.check));
  t.deepEqual(meaning(GROUPED), meaning(RECORDED));
  for (const list of [RECORDED, GROUPED]) t.deepEqual(groupedByCause(list, list, [HALTS, EPOCH]), list);
});

test('a heading and the line of an invariant follow the lines that a later recording deletes', (t) => {
  const list = GROUPED.with(7, 'invariants/i2 answer  # ticket 7');
  const without = (pattern: RegExp) => groupedByCause(list, list.filter((line) => !pattern.test(line)), []);
  t.true(without(/a\/d/).includes('# Cause (2 checks): it halts'));
  t.deepEqual(without(/f\/g/), list.slice(0, -5));
  t.deepEqual(without(/a\/[bd]/), [...OWN, ...list.slice(-5).with(3, 'invariants/i2 answer  # ticket 7')]);
});

test('a missing repair keeps its group when its rule is reworded', (t) => {
  const list = ['#', `# Cause (1 check): ${missingRepair('repair/gate', 'The old words.')}`, 'a/b/c answer'];
  const headingsAfter = (clause: string): string[] => {
    const cause = { summary: missingRepair(clause, 'The new words.'), checks: ['a/d/e'], cases: [] };
    return groupedByCause(list, [...list, 'a/d/e answer'], [cause]).filter((line) => line.startsWith('# Cause'));
  };
  t.deepEqual(headingsAfter('repair/gate'), [`# Cause (2 checks): ${missingRepair('repair/gate', 'The old words.')}`]);
  t.is(headingsAfter('repair/gate-two').length, 2);
});

test('a later recording adds to the group of the same cause, and puts marks above all groups', (t) => {
  const added = ['#repairs', '#not-run x/y/z', 'a/x/y answer', 'no/cause/known answer'];
  const lines = groupedByCause(GROUPED, [...GROUPED, ...added], [{ ...HALTS, checks: ['a/x/y'] }]);
  t.deepEqual(lines, [
    ...OWN, '#repairs', '#not-run x/y/z', 'no/cause/known answer',
    '#', '# Cause (4 checks): it halts', ...GROUPED.slice(4, 9), 'a/x/y answer', ...GROUPED.slice(9),
  ]);
});

test('the remarks on the version and on a mark survive their update', (t) => {
  const list = parseBaseline('list', '# Recorded with cutcheck 0.9.0 by Anna\n#repairs a/b # ours\n#repairs a/c', []);
  t.deepEqual(stamped(withRepairs(list, 'all'), '1.0').lines.map(({ text }) => text),
    ['# Recorded with cutcheck 1.0 by Anna', '#repairs a/b # ours', '#repairs']);
});

/** Runs the published design against a list. */
function listIn(name: string, profile: string) {
  const path = join(home, name);
  const options = ['--composition', 'proposal', '--profile', profile, '--slow', '30', '--jobs', '1'];
  return {
    path, read: (): string => readFileSync(path, 'utf8'),
    run: (...args: string[]) => cutcheck(['run', ...options, '--baseline', path, '--out', `${path}.out`, ...args]),
  };
}

const withRemarks = (text: string): string => text.replace(/^(holes|#case).*/gm, '$&  # ticket 41');

test.serial('after either group is deleted, the other is known and the deleted one is new', async (t) => {
  const { path, read, run } = listIn('deleted.txt', 'repaired');
  await run('--run', 'holes/h1', '--run', 'holes/h2', '--record');
  const [head = '', ...groups] = read().split(/^(?=# Cause)/m);
  t.is(groups.length, 2);
  for (const group of groups) {
    const [left = '', deleted = ''] = group.includes('holes/h1/') ? ['holes/h1', 'holes/h2'] : ['holes/h2', 'holes/h1'];
    writeFileSync(path, head + group);
    t.is((await run('--run', left)).code, 0);
    t.regex((await run('--run', deleted)).stdout,
      new RegExp(`^new failure: invariants/i2-no-halt in ${deleted}$`, 'm'));
  }

  // 0.11.0 had the line of an invariant only in the first group.
  const older = `${withRemarks(head + groups[1])}#case invariants/i2-no-halt holes/h3 answer  # untested\n`
    .replace(/^invariants.*\n/gm, '');
  const left = older.includes('holes/h1/') ? 'holes/h1' : 'holes/h2';
  for (const selection of [left, 'disk/log/*']) {
    writeFileSync(path, older);
    await run('--run', selection, '--record');
    t.deepEqual(read().match(/^.* {2}# .*/gm), older.match(/^.* {2}# .*/gm));
    t.is(read().match(/^# Cause/gm)?.length, 1);
    t.is((await run('--run', left)).code, 0);
  }
});

const FIRST = ['--run', 'disk/log/*', '--run', 'holes/h2'];

test.serial('missing repairs have one group for each clause, also after a second recording', async (t) => {
  const { read, run } = listIn('repairs.txt', 'proposal');
  await run(...FIRST, '--record');
  const first = read();
  await run(...FIRST, '--run', 'holes/h2*/*', '--run', 'gate/ends-with-the-term/*', '--record');
  const clauses: string[] = read().match(/(?<=^# Cause .*: a missing repair: )\S+/gm) ?? [];
  t.true(read().length > first.length && clauses.length > 1);
  t.deepEqual(clauses, [...new Set(clauses)]);
  t.is((await run(...FIRST)).code, 0);
});

const H2 = 'H2: A leader change during the cutover halts every replica';
const APPEND_RULE = 'a missing repair: repair/append-rule.';
const OLDER_HEADINGS = [
  ['proposal', 'a missing repair: repair/no-halt. Old words.', `${APPEND_RULE} ${H2}.`],
  ['proposal', `${APPEND_RULE} Old words.`, `${APPEND_RULE} Old words. ${H2}.`],
  ['repaired', `a replica halted. ${H2}`, `a replica halted. ${H2}`],
] as const;

test.serial('a list files H2 under its title and its repair, and merges it into an older group', async (t) => {
  for (const [profile, older, expected] of OLDER_HEADINGS) {
    const { path, read, run } = listIn('older.txt', profile);
    writeFileSync(path, `#\n# Cause (1 check): ${older}\nholes/h2-committed/no-replica-halts answer\n`);
    await run(...FIRST, '--record');
    const group = read().split(/^# Cause .*?: /m).find((text) => text.includes('\nholes/h2/no-replica-halts'));
    t.is(group?.split('\n')[0], expected);
    t.is((await run(...FIRST)).code, 0);
  }
});

test.serial('findings that share a cause are all named in its heading', async (t) => {
  const { read, run } = listIn('shared.txt', 'repaired');
  await run('--run', 'holes/h2', '--run', 'holes/h7', '--record');
  t.regex(read(), /^# Cause .* H[27]: .* \(repair\/append-rule\)\. Also H[27]: .* \(repair\/append-rule\)$/m);
});

test.serial('the example of the manual records and prints what the page shows', async (t) => {
  const blocks = blocksOf('docs/ci.md');
  const at = blocks.findIndex(({ text }) => text.startsWith('npx cutcheck run'));
  const [command = '', excerpt = '', printed = ''] = blocks.slice(at).map(({ text }) => text.trimEnd());
  const path = join(home, 'h2.txt');
  const words = [...command.replace('h2.txt', path).split(' ').slice(2), '--out', `${path}.out`, '--slow', '30'];
  await cutcheck(words);
  const list = readFileSync(path, 'utf8');
  t.deepEqual(excerpt.split('\n').filter((line) => !list.split('\n').includes(line)), [], list);
  writeFileSync(path, list.replace('holes/h2/no-replica-halts answer\n', ''));
  const { stdout } = await cutcheck(words.filter((word) => word !== '--record'));
  t.true(stdout.includes(printed), stdout);
});

test('a list that was changed, created or deleted during the run stays so, and the result is beside it', (t) => {
  const saved = (path: string): void => writeFileSync(path, '# saved\n');
  for (const [existed, change] of [[true, saved], [false, saved], [true, rmSync]] as const) {
    const folder = mkdtempSync(join(home, 'changed-'));
    const path = join(folder, 'list');
    if (existed) writeFileSync(path, '# read\n');
    const file = readBaseline(path, existed, []);
    change(path);
    t.throws(() => writeBaselineText(file, 'first'), { message: /has changed during the run.* is in \S+list\.new:/ });
    t.throws(() => writeBaselineText(file, 'second'), { message: /list\.new2:/ });
    const files = readdirSync(folder).sort().map((name) => `${name}: ${readFileSync(join(folder, name), 'utf8')}`);
    t.deepEqual(files, [...change === saved ? ['list: # saved\n'] : [], 'list.new: first', 'list.new2: second']);
  }
});

/** `cutcheck init --update` changes only the kit, and loses nothing. `released-stage-6e` runs updated projects. */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { adapters, filesIn, KITS } from '../../conformance/cli/kits.js';
import { cutcheck } from '../support/command.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-kit-update-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const init = (cwd: string, ...args: string[]) => cutcheck(['init', ...args], { cwd });
const contents = (folder: string, prefix = ''): Record<string, string> =>
  Object.fromEntries([...filesIn(folder)].map(([file, path]) => [prefix + file, readFileSync(path, 'utf8')]));

async function newProject(...args: string[]): Promise<string> {
  const project = mkdtempSync(join(home, 'project-'));
  await init(home, ...args, project);
  return project;
}

for (const { name, language, isForSafety, markers: [marker = ''] } of KITS) {
  test.serial(`an update restores the ${name}, and keeps each older copy`, async (t) => {
    const project = await newProject(language, ...isForSafety ? ['--profile', 'safety'] : []);
    const kit = join(project, 'cutcheck');
    writeFileSync(join(project, 'README.md'), 'mine');
    const expected = contents(project);
    t.regex((await init(project, '--update')).stdout, /already/);
    for (const backup of ['.cutcheck-old/', '.cutcheck-old-2/']) {
      writeFileSync(join(kit, marker), `edited before ${backup}`);
      writeFileSync(join(kit, 'notes.txt'), 'mine');
      Object.assign(expected, contents(kit, backup));
      t.regex((await init(home, '--update', project)).stdout, /only the old kit has notes\.txt;/);
      t.deepEqual(contents(project), expected);
    }
  });
}

test.serial('an update finds a kit that was renamed', async (t) => {
  const project = await newProject('go');
  const expected = contents(join(project, 'cutcheck'));
  renameSync(join(project, 'cutcheck'), join(project, 'kit'));
  rmSync(join(project, 'kit/raft.go'));
  t.regex((await init(project, '--update', 'kit/')).stdout, /\.kit-old/);
  t.deepEqual(contents(join(project, 'kit')), expected);
});

test.serial('an update refuses a folder that the kit shares with other source files, and names them', async (t) => {
  const project = await newProject('typescript');
  renameSync(join(project, 'cutcheck'), join(project, 'src'));
  renameSync(join(project, 'store.ts'), join(project, 'src/store.ts'));
  mkdirSync(join(project, 'src/target'));
  for (const file of ['target/own.TS', 'serve.ts', 'serve.js']) writeFileSync(join(project, 'src', file), '// edited');
  const before = contents(project);
  const { code, stderr } = await init(project, '--update', 'src');
  t.is(code, 2);
  t.regex(stderr, /also has store\.ts, target\/own\.TS\. Move/);
  t.deepEqual(contents(project), before);
});

test.serial('an update drops a file of an earlier release, and ignores the output of cargo', async (t) => {
  const project = await newProject('rust', '--profile', 'safety');
  renameSync(join(project, 'cutcheck/src/replica.rs'), join(project, 'cutcheck/src/node.rs'));
  mkdirSync(join(project, 'cutcheck/target'));
  writeFileSync(join(project, 'cutcheck/target/generated.rs'), '');
  t.regex((await init(project, '--update')).stdout, /only the old kit has src\/node\.rs;/);
});

test.serial('an update refuses what is no copy of a kit', async (t) => {
  const project = await newProject('python');
  renameSync(join(project, 'adapter.py'), join(project, 'cutcheck/adapter.py'));
  mkdirSync(join(project, 'store/cutcheck'), { recursive: true });
  writeFileSync(join(project, 'store/cutcheck/serve.go'), 'package main');
  symlinkSync(join(project, 'cutcheck'), join(home, 'link'));
  const before = contents(project);
  for (const [args, message] of [
    [['store'], /"store", which is neither/],
    [['README.md'], /which is neither/],
    [['missing'], /does not exist/],
    [[''], /got nothing/],
    [[], /also has adapter\.py/],
    [['../link'], /got the link/],
    [[join(adapters(), 'go-kit')], /belongs to cutcheck itself/],
    [['python', '.'], /expected only a directory/],
    [['--example'], /cannot be used with/],
  ] as const) {
    const { code, stderr } = await init(project, '--update', ...args);
    t.is(code, 2, args.join(' '));
    t.regex(stderr, message);
  }
  t.deepEqual(contents(project), before);
});

/**
 * Follows the tutorial as a reader would. Comments before the blocks say what to do with them: `save as FILE`,
 * `edit FILE`, and `try in FILE`, an edit that is undone after the next block of commands.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { report as reportSchema } from '../../conformance/runner/report/schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { editFile, linkPackages } from '../support/example-project.js';
import { blocksOf, type Block } from '../support/page-blocks.js';
import { terminal } from '../support/terminal.js';
import { EXAMPLE, TUTORIAL } from '../tools/tutorial-pages.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-tutorial-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
const env = terminal(join(home, 'npm'));
const project = join(home, 'store');

const reportFile = join(project, 'cutcheck-report/report.json');
const lastReport = () => reportSchema.parse(JSON.parse(readFileSync(reportFile, 'utf8')));

function applyDiff(file: string, diff: string): () => void {
  const lines = diff.trimEnd().split('\n');
  const without = (sign: string) =>
    lines.filter((line) => !line.startsWith(sign)).map((line) => `${line.slice(1)}\n`).join('');
  return editFile(join(project, file), without('+'), without('-'));
}

/** @param explanation the paragraph after the block, which may name the clause that a failing run violates */
function runCommand(t: ExecutionContext, line: string, cwd: string, explanation: string): void {
  // Chapter 3 runs the whole suite, so chapter 2 runs only the checks of its own clauses.
  const command = line.replace(/--milestone 6E-2$/, "$& --run 'clause:6E-2/*'");
  rmSync(reportFile, { force: true });
  const { status, stdout, stderr } = spawnSync('bash', ['-c', command], { cwd, env, encoding: 'utf8' });
  const expected = Number(/# exit code (\d)/.exec(line)?.[1] ?? 0);
  t.is(status, expected, `${line}\n${stdout}${stderr}`);
  if (!line.startsWith('npm start')) return;

  const { verdict, failures } = lastReport();
  t.is(verdict, expected === 0 ? 'conformant' : 'nonconformant', line);
  const clause = /`((?:6E-\d|repair)\/[a-z0-9-]+)`/.exec(explanation)?.[1];
  if (expected === 0 || clause === undefined) return;
  t.true(failures.some((failure) => failure.clause === clause), `${line}: expected ${clause}\n${stdout}`);
}

function paragraphAfter(page: string, { before, text }: Block): string {
  const markdown = readFileSync(join(packageRoot(), page), 'utf8');
  return markdown.slice(markdown.indexOf(text, before.length) + text.length).split('\n\n')[1] ?? '';
}

let cwd = home;
for (const page of TUTORIAL) {
  test.serial(`the commands of ${page} end as the page says`, (t) => {
    let undo = () => {};
    for (const block of blocksOf(page)) {
      const [, action, file = ''] = /^(save as|edit|try in) (\S+)$/.exec(block.mark) ?? [];
      if (action === 'save as') writeFileSync(join(project, file), block.text);
      if (action === 'edit') applyDiff(file, block.text);
      if (action === 'try in') undo = applyDiff(file, block.text);
      if (block.kind !== 'sh') continue;
      for (const line of block.text.trimEnd().split('\n')) {
        if (line === 'cd store') cwd = project;
        else if (line === 'npm install') linkPackages(project);
        else runCommand(t, line, cwd, paragraphAfter(page, block));
        if (line.endsWith('--milestone 6E-3')) checkWholeRun(t);
      }
      undo();
      undo = () => {};
    }
  });
}

function checkWholeRun(t: ExecutionContext): void {
  const { partial, clauses, milestones = [] } = lastReport();
  t.is(partial, null);
  t.deepEqual(milestones.filter(({ required, passed }) => required && passed === 0), []);
  const mustRun = ['6E-1/capability-check', '6E-1/enable-answer', '6E-2/barrier-2-drain', '6E-3/cutover-divergence'];
  t.deepEqual(mustRun.filter((clause) => clauses.missing.includes(clause)), []);
}

test.serial('the reader ends with the files of the example', (t) => {
  const example = join(packageRoot(), EXAMPLE);
  const files = readdirSync(example, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  t.true(files.includes('6E-2/barrier.ts'));
  for (const file of files) {
    t.is(readFileSync(join(project, file), 'utf8'), readFileSync(join(example, file), 'utf8'), file);
  }
});

/**
 * The pages that show what a run prints.
 *
 * A page shows an excerpt: some of the printed lines, in their order. A line may end in `…`, or be nothing else.
 * The README has the totals of the last release, so its numbers may differ from those of today's run.
 * The page on the protocol is followed from its skeleton on: its code is put in place, compiled and run.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { report, type Report } from '../../conformance/driver/report-schema.js';
import { packageRoot } from '../../spec/common/package-root.js';

const root = packageRoot();
const DEBUGGING = 'docs/debugging.md';
const GUIDE = 'docs/protocol.md';
/** Its arguments stand in single quotes where a shell needs them. */
const RUN = /^(```text\n\$ (?:npm start|(?:npx )?cutcheck run (.*))\n)((?:.*\n)+?)```$/gm;
const wordsOf = (line: string): string[] => line.split(' ').map((word) => word.replace(/^'(.*)'$/, '$1'));

interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }

/** Runs a program of the project. */
const node = (program: string, args: readonly string[], cwd: string): Promise<Ran> => new Promise((resolve) => {
  execFile(process.execPath, [join(root, program), ...args], { cwd, maxBuffer: 1 << 26 }, (error, stdout, stderr) => { resolve({ code: Number(error?.code ?? 0), stdout, stderr }); });
});

/** A line without its numbers and their padding. The digits in the name of a milestone are no figure. */
const shapeOf = (line: string): string => line.replace(/ *(6E-\d)| *\d+/g, '$1#');

/** @throws Error for a line of the excerpt that the run does not print */
export function checkExcerpt(shown: string, output: string, hasTotals = false): void {
  const compared = (line: string): string => hasTotals ? shapeOf(line) : line;
  let rest = output.split('\n');
  for (const line of shown.split('\n').filter((one) => one !== '' && one.trim() !== '…')) {
    // Seeds and times stay as they are shown.
    const start = /^(.*?)(?: ?…|\(seed \w+, \d+ s\))$/.exec(line)?.[1];
    const at = rest.map(compared)
      .findIndex((one) => start === undefined ? one === compared(line) : one.startsWith(compared(start)));
    if (at < 0) throw new Error(`a page shows "${line}", but its run prints:\n${output}`);
    rest = rest.slice(at + 1);
  }
}

const COMMAND = 'dist/conformance/cli/main.js';
const QUICK = 'dist/test/tools/print-run.js';

async function inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'cutcheck-shown-'));
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Checks the runs of the reference that a page shows. @returns the page */
async function withRuns(page: string): Promise<string> {
  await Promise.all([...page.matchAll(RUN)].map(async ([, , args, lines = '']) => {
    const options = ['run', '--slow', '10', ...args === undefined ? [] : wordsOf(args)];
    const { stdout, stderr } = await inFolder((folder) => node(QUICK, options, folder));
    checkExcerpt(lines, stderr + stdout);
  }));
  return page;
}

const followed = (guide: string): Promise<string> => inFolder(async (directory) => {
  const compile = wordsOf(/^npx tsc (.*)$/m.exec(guide)?.[1] ?? '');
  let adapter = readFileSync(join(root, 'conformance/adapters/skeleton/skeleton.ts'), 'utf8');
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules/cutcheck'));
  symlinkSync(join(root, 'node_modules/@types'), join(directory, 'node_modules/@types'));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}');
  let compiled = '';
  for (const [, marker, block = ''] of guide.matchAll(/^<!-- (run|in the place of: \w+) -->\n```\w+\n([^]*?)^```$/gm)) {
    if (marker !== 'run') {
      const place = marker === 'in the place of: formats' ? '  formats: {},\n' : /^const vectors[^]*?^\};\n/m;
      const changed = adapter.replace(place, () => block);
      if (changed === adapter) throw new Error(`${GUIDE}: ${marker ?? ''}: the skeleton has no such place`);
      adapter = changed;
      continue;
    }
    if (adapter !== compiled) {
      writeFileSync(join(directory, 'adapter.ts'), adapter);
      const { code, stdout } = await node('node_modules/typescript-7/bin/tsc', compile, directory);
      if (code !== 0) throw new Error(`${GUIDE}: its adapter does not compile:\n${stdout}`);
      compiled = adapter;
    }
    const [, args = '', shown = ''] = /^\$ (?:npx )?cutcheck (.*)\n([^]*)/.exec(block) ?? [];
    const { code, stdout } = await node(COMMAND, wordsOf(args), directory);
    checkExcerpt(shown, `${stdout}$ echo $?\n${code}\n`);
  }
  return guide;
});

const read = (page: string): string => readFileSync(join(root, page), 'utf8');

/** Path from the root to text. @throws Error if a guide shows what its run does not print */
export async function guidesWithRuns(): Promise<ReadonlyMap<string, string>> {
  const [debugging, guide] = await Promise.all([withRuns(read(DEBUGGING)), followed(read(GUIDE))]);
  return new Map([[DEBUGGING, debugging], [GUIDE, guide]]);
}

/** Runs `npm start` as a user does. @returns its report @throws Error if the README shows what it does not print */
export const startAsInReadme = (): Promise<Report> => inFolder(async (folder) => {
  const shown = [...read('README.md').matchAll(RUN)].find(([, , args]) => args === undefined)?.[3];
  if (shown === undefined) throw new Error('README.md: expected the output of "npm start"');
  const { stdout, stderr } = await node(COMMAND, ['run', '--slow', '10'], folder);
  checkExcerpt(shown, stderr + stdout, true);
  return report.parse(JSON.parse(readFileSync(join(folder, 'cutcheck-report/report.json'), 'utf8')));
});

/**
 * The pages that show what a run prints, with the counts of today.
 *
 * Of the reference a page may leave lines out: a line that it shows is the one that begins with the same words, up to the first number. The guide to
 * adapters is followed from its skeleton on: its code is put in place, compiled and run, and each transcript is whole.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

const root = packageRoot();
const GUIDE = 'docs/adapter-guide.md';
/** Its arguments stand in single quotes where a shell needs them. */
const RUN = /^(```text\n\$ (?:npm start|npx cutcheck run (.*))\n)((?:.+\n)+?)```$/gm;
const wordsOf = (line: string): string[] => line.split(' ').map((word) => word.replace(/^'(.*)'$/, '$1'));

interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }

/** Runs a program of the project. */
const node = (program: string, args: readonly string[], cwd: string): Promise<Ran> => new Promise((resolve) => {
  execFile(process.execPath, [join(root, program), ...args], { cwd, maxBuffer: 1 << 26 }, (error, stdout, stderr) => { resolve({ code: Number(error?.code ?? 0), stdout, stderr }); });
});

const replaced = async (text: string, pattern: RegExp, by: (match: RegExpMatchArray) => Promise<string>): Promise<string> => {
  const parts = await Promise.all([...text.matchAll(pattern)].map(by));
  return text.replace(pattern, () => parts.shift() ?? '');
};

/** The digits in the name of a milestone are no figure. */
const beginning = (line: string): string => /^(?:6E-\d|\D)*/.exec(line)?.[0] ?? '';

export const COMMAND = 'dist/conformance/cli/main.js';
const QUICK = 'dist/test/tools/print-run.js';

async function inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'cutcheck-shown-'));
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A page with runs of the reference. `start`: the program that `npm start` is run by. @throws Error for a line that no run prints, not even with other numbers */
const withRuns = (page: string, start: string): Promise<string> => replaced(page, RUN, async ([, head = '', args, lines = '']) => {
  const { stdout, stderr } = await inFolder((folder) => node(args === undefined ? start : QUICK, ['run', '--slow', '10', ...args === undefined ? [] : wordsOf(args)], folder));
  const printed = [...stdout.split('\n'), '…'];
  return `${head}${lines.replace(/^.+$/gm, (line) => {
    const found = printed.find((one) => beginning(one) === beginning(line));
    if (found === undefined) throw new Error(`"cutcheck run ${args ?? ''}" does not print "${line}", which a page shows. It prints:\n${stderr}${stdout}`);
    return found;
  })}\`\`\``;
});

/** Seeds and times stay as they are shown. */
const ENDING = / · seed [0-9a-f]+ · [\d.]+ s$/m;

const followed = (guide: string): Promise<string> => inFolder(async (directory) => {
  const compile = wordsOf(/^npx tsc (.*)$/m.exec(guide)?.[1] ?? '');
  let adapter = readFileSync(join(root, 'conformance/adapters/skeleton/skeleton.ts'), 'utf8');
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules/cutcheck'));
  symlinkSync(join(root, 'node_modules/@types'), join(directory, 'node_modules/@types'));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}');
  let compiled = '';
  let text = guide;
  for (const [whole, marker, block = ''] of guide.matchAll(/^<!-- (run|in the place of: \w+) -->\n```\w+\n([^]*?)^```$/gm)) {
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
    const command = /^\$ npx cutcheck (.*)$/m.exec(block);
    const { code, stdout } = await node(COMMAND, wordsOf(command?.[1] ?? ''), directory);
    const printed = stdout.replace(/^note: .*\n/gm, '').replace(ENDING, ENDING.exec(block)?.[0] ?? '');
    text = text.replace(whole, () => whole.replace(block, () => `${command?.[0] ?? ''}\n${printed}$ echo $?\n${code}\n`));
  }
  return text;
});

/** How many findings were seen: the README says it too. */
const SEEN = /\b\d+ of the \d+ findings\b/;

/** Path from the root to text. `start`: the program that `npm start` is run by; it takes the arguments of the command. */
export async function pagesWithRuns(start = QUICK): Promise<ReadonlyMap<string, string>> {
  const read = (page: string): string => readFileSync(join(root, page), 'utf8');
  const [seen = ''] = SEEN.exec(read('spec/findings/README.md')) ?? [];
  return new Map(await Promise.all([
    withRuns(read('README.md').replace(SEEN, seen), start).then((text) => ['README.md', text] as const),
    withRuns(read('docs/debugging.md'), start).then((text) => ['docs/debugging.md', text] as const),
    followed(read(GUIDE)).then((text) => [GUIDE, text] as const),
  ]));
}

/**
 * Follows the tutorial as a reader would. A comment before a block of a page says what to do with it:
 *
 * - `solution of gap N`, `solution in FILE`: make the edit, then repeat the step's failing commands.
 * - `try in FILE`: make the edit, and undo it after the next command.
 * - `excerpt`: this is output of the command before it.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { report, type Report } from '../../../conformance/driver/report-schema.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { cutcheck } from '../../support/command.js';
import { editFile, linkPackages } from '../../support/example-project.js';
import { blocksOf, type Block } from '../../support/page-blocks.js';
import { EXAMPLE, gapNumbered, TUTORIAL } from '../tutorial-pages.js';
import { MISTAKES } from './mistakes.js';

/** Chapter 3 runs the whole suite. These are the scenarios for the code in which its neighbours differ from it. */
const QUICK_MILESTONES: Readonly<Record<number, string>> = {
  2: '{guards,start,epochs,milestones}/**',
  4: '{barrier,intake,wrap,milestones}/**',
};
const NPM_START = 'npm start -- ';

/**
 * `excerpts`: only the runs whose output a page shows. `mistakes`: only the wrong answers to the steps.
 * `quick`: all runs of the pages, but two long ones in part. `whole`: all of them.
 */
type Extent = 'excerpts' | 'mistakes' | 'quick' | 'whole';

interface Step {
  /** 0 for the set-up. */
  readonly chapter: number;
  readonly command: string;
  readonly expectedCode: number;
  /** The first clause that the page names after a failing command. */
  readonly expectedClause: string | null;
  /** The excerpt that the page has now. */
  readonly shown: string | null;
  /** The wrong answer that the store has in this run. */
  readonly mistake?: string;
}

export interface TutorialRun extends Step {
  readonly code: number;
  readonly output: string;
  readonly report: Report;
  /** The files in which the reader's store differs from the example at this point. */
  readonly differing: readonly string[];
}

const example = join(packageRoot(), EXAMPLE);
const sources = readdirSync(example, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));

const read = (folder: string, file: string): string => readFileSync(join(folder, file), 'utf8');
const wordsOf = (command: string): string[] => command.replaceAll("'", '').split(' ');
const isSolution = (block: Block | undefined): boolean => block?.mark.startsWith('solution ') === true;

function stepsOf({ text, before }: Block, next: Block | undefined): Step[] {
  const after = read(packageRoot(), TUTORIAL).slice(before.length);
  const chapter = before.match(/^## \d\. /gm)?.length ?? 0;
  const clause = /`((?:6E-\d|repair)\/[a-z0-9-]+)`/.exec(after)?.[1] ?? null;
  return text.trimEnd().split('\n').map((line) => {
    const [command = '', code = '0'] = line.split(/ +# exit code (\d)/);
    const shown = next?.mark === 'excerpt' ? next.text : null;
    return { chapter, command, expectedCode: Number(code), expectedClause: code === '0' ? null : clause, shown };
  });
}

class Reader {
  readonly runs: TutorialRun[] = [];
  readonly #extent: Extent;
  #cwd: string;
  /** The sources as they were last compiled. */
  #compiled = '';

  constructor(extent: Extent, home: string) {
    this.#extent = extent;
    this.#cwd = home;
  }

  async follow(): Promise<void> {
    const blocks = blocksOf(TUTORIAL);
    const unsolved: Step[] = [];
    const solutions = new Set<string>();
    for (const [at, block] of blocks.entries()) {
      const [previous, next] = [blocks[at - 1], blocks[at + 1]];
      if (block.kind === 'sh') {
        const undo = previous?.mark.startsWith('try in ') === true ? this.#edit(previous) : null;
        const steps = stepsOf(block, next);
        for (const step of steps) await this.#execute(step);
        if (undo === null) unsolved.push(...steps.filter(({ shown }) => shown !== null));
        undo?.();
      } else if (isSolution(block)) {
        this.#edit(block);
        solutions.add(block.mark.slice('solution '.length));
        if (isSolution(next)) continue;
        for (const step of unsolved.splice(0)) {
          if (this.#extent === 'mistakes') for (const solution of solutions) await this.#makeMistakes(solution, step);
          else await this.#start({ ...step, expectedCode: 0, expectedClause: null, shown: null });
        }
        solutions.clear();
      }
    }
  }

  async #makeMistakes(solution: string, step: Step): Promise<void> {
    const target = solution.split(' ').at(-1) ?? '';
    const { file, solution: code } = solution.startsWith('of gap') ? gapNumbered(target)
      : { file: target, solution: read(this.#cwd, target) };
    for (const [mistake, right, wrong] of MISTAKES[solution] ?? []) {
      if (!code.includes(right)) throw new Error(`the solution ${solution}: expected "${right}"; update mistakes.ts`);
      const undo = editFile(join(this.#cwd, file), code, code.replace(right, wrong));
      await this.#start({ ...step, command: `${step.command} --fail-fast`, mistake });
      undo();
    }
  }

  /** Returns a function that undoes the edit. */
  #edit({ mark, kind, text }: Block): () => void {
    const target = mark.split(' ').at(-1) ?? '';
    if (kind !== 'diff') {
      const { file, open } = gapNumbered(target);
      return editFile(join(this.#cwd, file), open, text.trimEnd());
    }
    const without = (sign: string): string =>
      text.trimEnd().split('\n').filter((line) => !line.startsWith(sign)).map((line) => `${line.slice(1)}\n`).join('');
    return editFile(join(this.#cwd, target), without('+'), without('-'));
  }

  async #execute(step: Step): Promise<void> {
    const { command } = step;
    if (command.startsWith(NPM_START) && this.#extent === 'mistakes') return;
    if (command.startsWith(NPM_START)) await this.#start(step);
    else if (command.startsWith('cutcheck init ')) await this.#cutcheck(wordsOf(command).slice(1));
    else if (command.startsWith('cd ')) this.#cwd = join(this.#cwd, command.slice('cd '.length));
    else if (command === 'npm install') linkPackages(this.#cwd);
    // The commands of TLC need Java, so they have a test of their own.
    else if (!command.startsWith('cutcheck model ')) throw new Error(`${TUTORIAL}: no test runs "${command}"`);
  }

  /** Does what the project's `npm start` does, with cutcheck in this process. The test `install` runs that script. */
  async #start(step: Step): Promise<void> {
    if (this.#extent === 'excerpts' && step.shown === null) return;
    this.#compile();
    const options = ['--slow', '10', '--seed', '01', ...wordsOf(step.command.slice(NPM_START.length))];
    const part = QUICK_MILESTONES[step.chapter];
    if (this.#extent === 'quick' && options.includes('--milestone') && part !== undefined) options.push('--run', part);
    const result = await this.#cutcheck(['run', '--profile', 'proposal', ...options, '--', 'node', 'dist/adapter.js']);
    this.runs.push({
      ...step, ...result,
      report: report.parse(JSON.parse(read(this.#cwd, 'cutcheck-report/report.json'))),
      differing: sources.filter((file) => read(this.#cwd, file) !== read(example, file)),
    });
  }

  #compile(): void {
    const current = sources.map((file) => read(this.#cwd, file)).join('');
    if (current === this.#compiled) return;
    // A mistake may leave a name unused.
    const flags = this.#extent === 'mistakes' ? ['--noCheck'] : [];
    const { status, stdout } = spawnSync('node_modules/.bin/tsc', flags, { cwd: this.#cwd, encoding: 'utf8' });
    if (status !== 0) throw new Error(`the store of the tutorial does not compile:\n${stdout}`);
    this.#compiled = current;
  }

  async #cutcheck(args: readonly string[]): Promise<Pick<TutorialRun, 'code' | 'output'>> {
    const { code, stdout, stderr } = await cutcheck(args, { cwd: this.#cwd });
    if (code === 0 || code === 1) return { code, output: stdout };
    throw new Error(`cutcheck ${args.join(' ')}: expected exit code 0 or 1, got ${code}\n${stdout}${stderr}`);
  }
}

/** The runs of the suite, in the order of the page. */
export async function tutorialRuns(extent: Extent): Promise<TutorialRun[]> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-tutorial-'));
  try {
    const reader = new Reader(extent, home);
    await reader.follow();
    return reader.runs;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

/** The excerpts of real output that the tutorial shows. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { TUTORIAL } from '../tutorial-pages.js';
import { tutorialRuns, type TutorialRun } from './follow.js';

const LAST_STEPS = 3;

/**
 * Of the failure under the clause that the page names: its heading, rule, last steps, `expected` and `got`.
 * Where the page shows a single line, only the heading.
 */
export function excerptOf({ command, output, expectedClause, shown }: TutorialRun): string {
  const failure = new RegExp(`^FAIL .* ${expectedClause}\\n(?: .*\\n)+`, 'm').exec(output)?.[0] ?? '';
  // A long item continues on lines that are indented further.
  const steps = failure.match(/^ *\d+(?:-\d+)?\. .*\n(?: {9,}.*\n)*/gm) ?? [];
  const comparison = /^( +)expected [^]*?^\1got .*\n(?:\1 .*\n)*/m.exec(failure)?.[0];
  if (comparison === undefined) throw new Error(`${command}: expected a failure of ${expectedClause}, got:\n${output}`);
  const heading = `${failure.split('\n')[0]}\n`;
  if (shown?.trimEnd().split('\n').length === 1) return heading;
  const rule = /^ +(?:rule|check): .*\n(?: {11}.*\n)*/m.exec(failure)?.[0] ?? '';
  const omitted = steps.length > LAST_STEPS ? '      …\n' : '';
  return [heading, rule, omitted, ...steps.slice(-LAST_STEPS), comparison].join('');
}

const EXCERPT = /^(<!-- excerpt -->\n```text\n)[^]*?^```$/gm;

/** The page with the output of today: path from the root to text. */
export async function pagesWithExcerpts(): Promise<ReadonlyMap<string, string>> {
  const excerpts = (await tutorialRuns('excerpts')).map(excerptOf);
  const markdown = readFileSync(join(packageRoot(), TUTORIAL), 'utf8');
  return new Map([[TUTORIAL, markdown.replace(EXCERPT, (_, opening: string) => `${opening}${excerpts.shift()}\`\`\``)]]);
}

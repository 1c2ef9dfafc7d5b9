/** The page of the tutorial, with the solutions of the gaps taken from the example store. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GAPS, textsOf } from '../../conformance/cli/tutorial-gaps.js';
import { packageRoot } from '../../spec/common/package-root.js';

export const EXAMPLE = 'conformance/adapters/typescript-store';
export const TUTORIAL = 'docs/tutorial.md';

const SOLUTION = /^(<!-- solution of gap (\d+) -->\n```ts\n)[^]*?^```$/gm;

const read = (path: string): string => readFileSync(join(packageRoot(), path), 'utf8');

/** A gap's file, and its text there before and after it is filled. */
export function gapNumbered(number: string): { file: string; open: string; solution: string } {
  const gap = GAPS[Number(number) - 1];
  if (gap === undefined) throw new Error(`the tutorial: expected a gap from 1 to ${GAPS.length}, got ${number}`);
  return { file: gap.file, ...textsOf(gap, read(`${EXAMPLE}/${gap.file}`)) };
}

const withSolutions = (markdown: string): string => markdown
  .replace(SOLUTION, (_, opening: string, number: string) => `${opening}${gapNumbered(number).solution}\n\`\`\``);

export const tutorialPages = (): ReadonlyMap<string, string> => new Map([[TUTORIAL, withSolutions(read(TUTORIAL))]]);

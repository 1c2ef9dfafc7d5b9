/** The pages of the tutorial, with the code of the milestones taken from the example store. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

export const EXAMPLE = 'conformance/adapters/typescript-store';
export const TUTORIAL = ['docs/tutorial.md', 'docs/tutorial-1.md', 'docs/tutorial-2.md', 'docs/tutorial-3.md'];

const MODULE_BLOCK = /^(<!-- save as (6E-\d\/\S+) -->\n```ts\n)[^]*?^```$/gm;

const read = (path: string): string => readFileSync(join(packageRoot(), path), 'utf8');

const withModules = (markdown: string): string =>
  markdown.replace(MODULE_BLOCK, (_, opening: string, file: string) => `${opening}${read(`${EXAMPLE}/${file}`)}\`\`\``);

export const tutorialPages = (): ReadonlyMap<string, string> =>
  new Map(TUTORIAL.map((page) => [page, withModules(read(page))]));

/** Rewrites the solutions and the excerpts of the tutorial, and nothing else of what `npm run generate` writes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { tutorialPages } from '../tutorial-pages.js';
import { pagesWithExcerpts } from './excerpts.js';

// The runs take the solutions from the pages, so those are written first.
for (const pages of [tutorialPages, pagesWithExcerpts]) {
  for (const [page, text] of await pages()) writeFileSync(join(packageRoot(), page), text);
}

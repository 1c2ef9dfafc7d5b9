/** Where the manual is on this machine. Users run cutcheck in their own projects, where `docs/…` leads nowhere. */
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

/** The absolute path of a page of the package, such as `docs/adapter-guide.md`. */
export const pagePath = (page: string): string => join(packageRoot(), page);

/** Pages that released kits name, and the place in the book that has their text now. Their files only point there. */
export const MOVED_PAGES: ReadonlyMap<string, string> = new Map([
  ['docs/go.md', 'docs/adapter-guide.html'],
  ['docs/own-formats.md', 'docs/adapter-guide.html#your-own-entry-format'],
]);

/** Where the manual is on this machine. Users run cutcheck in their own projects, where `docs/…` leads nowhere. */
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

/** The absolute path of a page of the package, such as `docs/adapter-guide.md`. */
export const pagePath = (page: string): string => join(packageRoot(), page);

/** The names of pages that earlier releases had, each with the place in the book that has its text now. */
export const MOVED_PAGES: ReadonlyMap<string, string> = new Map([
  ['go', 'docs/adapter-guide.html'],
  ['own-formats', 'docs/adapter-guide.html#your-own-entry-format'],
  ['replica', 'docs/operations.html#l1-a-replica'],
  ['leader', 'docs/operations.html#l2-a-leader'],
  ['verdicts', 'docs/debugging.html#what-is-tested'],
  ['explore', 'docs/scenarios.html#random-histories'],
  ['first-cutover', 'docs/server.html#a-first-cutover'],
  ['group', 'docs/server.html#run-a-group'],
  ['backup', 'docs/server.html#back-up-and-restore'],
  ['maintaining', 'CONTRIBUTING.html#generated-files'],
  ['assumptions', 'tla/README.html#what-is-not-modelled'],
]);

/** Where the manual is on this machine. Users run cutcheck in their own projects, where `docs/…` leads nowhere. */
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

/** The absolute path of a page of the package, such as `docs/adapter-guide.md`. */
export const pagePath = (page: string): string => join(packageRoot(), page);

/** Other names of pages, mostly from earlier releases, each with the place in the book that has its text. */
export const MOVED_PAGES: ReadonlyMap<string, string> = new Map([
  ['go', 'docs/adapter-guide.html'],
  ['races', 'docs/kits.html'],
  ['own-formats', 'docs/adapter-guide.html#your-own-entry-format'],
  ['operations', 'docs/protocol.html#l1-a-replica'],
  ['replica', 'docs/protocol.html#l1-a-replica'],
  ['leader', 'docs/protocol.html#l2-a-leader'],
  ['formats', 'conformance/vectors/formats.html'],
  ['verdicts', 'docs/debugging.html#read-the-verdict'],
  ['safety-debugging', 'docs/debugging.html#a-failure-of-safety'],
  ['crash-states', 'docs/safety-checks.html#crash-states'],
  ['tables', 'docs/scenarios.html#generated-scenarios'],
  ['explore', 'docs/scenarios.html#random-histories'],
  ['tutorial-1', 'docs/tutorial.html#1-record-the-cutover'],
  ['tutorial-2', 'docs/tutorial.html#2-encrypt-the-log'],
  ['tutorial-3', 'docs/tutorial.html#3-refuse-a-bad-start'],
  ['tutorial-4', 'docs/tutorial.html#4-repair-the-design'],
  ['rehearse', 'conformance/rehearse/README.html'],
  ['server', 'src/server/README.html'],
  ['first-cutover', 'src/server/README.html#a-first-cutover'],
  ['group', 'src/server/README.html#run-a-group'],
  ['backup', 'src/server/README.html#back-up-and-restore'],
  ['maintaining', 'CONTRIBUTING.html#generated-files'],
  ['assumptions', 'tla/README.html#what-is-not-modelled'],
]);

/** Where the manual is on this machine. Users run cutcheck in their own projects, where `docs/…` leads nowhere. */
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

/** The absolute path of a page of the package, such as `docs/adapter-guide.md`. */
export const pagePath = (page: string): string => join(packageRoot(), page);

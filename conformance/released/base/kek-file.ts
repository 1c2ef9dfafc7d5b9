/** `cutcheck/base/kek-file` as released: what it took first made the KEK. */
import type { GivenKek as Kek } from '../../../src/base/kek.js';
import * as now from '../../../src/base/kek-file.js';
import type { Files } from '../../../src/ports/files.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import type { Operations } from '../node/compose.js';

export const readKekFile = (parts: Pick<Operations, 'importKek'> & Partial<Pick<Operations, 'aead'>>, files: Pick<Files, 'openToRead'>, path: string): Kek =>
  now.readKekFile(parts.aead ?? nodeAead, files, path);

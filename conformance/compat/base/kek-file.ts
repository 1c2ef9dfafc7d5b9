/** `cutcheck/base/kek-file` as released: the `importKek` of its first argument makes the KEK. */
import type { GivenKek as Kek } from '../../../src/base/kek.js';
import * as now from '../../../src/base/kek-file.js';
import type { Files } from '../../../src/ports/files.js';
import type { Operations } from '../node/compose.js';

type Parts = Pick<Operations, 'importKek'> & Partial<Pick<Operations, 'aead'>>;

export const readKekFile = (parts: Parts, files: Pick<Files, 'openToRead'>, path: string): Kek =>
  parts.importKek(`file:${path}`, now.readKekBytes(files, path));

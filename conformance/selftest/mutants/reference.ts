/**
 * The reference as mutants are served from it. The build makes a second one, in the copy with all edits (`test/tools/edited-files.ts`),
 * where the same imports lead to files of that copy.
 */
export { designOf } from '../../../src/node/design.js';
export { compositions } from '../../adapters/reference/designs/compositions.js';
export { aeadByName, compositionByName, referenceAdapter } from '../../adapters/reference/adapter.js';

/**
 * The entry point through which mutants load the reference. The build also puts this file into the edited copy of the
 * reference (`test/tools/edited-files.ts`), where the same imports resolve to the edited files.
 */
export { designOf } from '../../../src/node/design.js';
export { compositions } from '../../adapters/reference/designs/compositions.js';
export { aeadByName, compositionByName, referenceAdapter } from '../../adapters/reference/adapter.js';

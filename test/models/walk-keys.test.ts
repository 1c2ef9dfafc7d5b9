/** The state graphs of the keys of one node, walked edge by edge on the reference. */
import { walkTests } from './walk/tests.js';

walkTests(({ model }) => model === 'keys');

/** The state graphs of the whole cutover, over two nodes, walked edge by edge on the reference. */
import { walkTests } from './walk/tests.js';

walkTests(({ model }) => model === 'cutover');

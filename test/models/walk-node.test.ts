/** The state graphs of one replica and of one leader, walked edge by edge on the reference. */
import { walkTests } from './walk/tests.js';

walkTests(({ model }) => model === 'dispatch' || model === 'barrier');

/** `testSafety` under ava, which fails a test that asserts nothing. Two of the cases are enough for that. */
import test from 'ava';
import { testSafety } from '../../conformance/index.js';
import { byTag } from '../support/safety-designs.js';

const declare = (name: string, body: () => Promise<void>) => name.startsWith('safety/keys/') && test(name, body);
await testSafety(Object.assign(declare, { skip() {} }), byTag());

import { test } from 'node:test';
import { testSafety } from 'cutcheck';
import { adapter } from './store.js';

await testSafety(test, adapter);

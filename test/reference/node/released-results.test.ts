/** A committed entry keeps its result in every later version. Otherwise the members of a mixed group diverge. */
import test from 'ava';
import { openToday, recordOf, resultsOf } from '../../tools/key-entries/results.js';

test('every kind of key entry has the result that it has in 0c71452', async (t) => {
  t.deepEqual(await resultsOf(openToday), recordOf('0c71452'));
});

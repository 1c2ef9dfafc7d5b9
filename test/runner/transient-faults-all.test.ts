/** A fault that occurs only in the first play of a cell fails each default cell that requires its check. */
import test from 'ava';
import { ONCE_MORE } from '../../conformance/driver/transcripts.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { allCells } from '../../conformance/suite/tables/cells.js';
import { runReference } from '../support/reference-run.js';
import { changing, filtered } from '../support/reply-filter.js';
import { suiteOf } from '../tools/tables/find-flaws.js';

test('each required check `writes` fails if a ticket is missing in the first play alone', async (t) => {
  let isFirstPlay = true;
  const onEvent = (event: RunEvent): void => {
    if (event.type === 'request') isFirstPlay = event.case?.endsWith(ONCE_MORE) !== true;
  };
  const fault = changing('n1', 'state', (ok) => {
    if (isFirstPlay) ok['tickets'] = [];
  });
  const library = suiteOf(allCells().filter(({ isDefault }) => isDefault));
  const required = library.scenarioChecks.filter(({ id, profile }) => id.endsWith('/writes') && profile === 'both')
    .map(({ id }) => id);
  const { report } = await runReference(['--composition', 'proposal'], {
    library, profile: 'proposal', run: required, start: filtered(fault), onEvent,
  });
  const failed = new Set(report.failures.map(({ check }) => check));
  t.true(required.length > 50);
  t.deepEqual(required.filter((id) => !failed.has(id)), []);
});

/** After an ordinary restart, a store's own log must have each entry that neither its state nor a snapshot covers. */
import test from 'ava';
import type { Entry } from '../../conformance/adapters/safety/node-adapter.js';
import { violationOf } from '../../conformance/safety/cluster/own-log.js';
import { fits } from '../../conformance/safety/oracle/patterns.js';
import { strictFailuresOf } from '../../conformance/safety/report/report.js';
import { fresh, sealed, type Adapter } from '../support/safety-ciphers.js';
import { gapsOf, outcomeOf, runCases } from '../support/safety-run.js';

/** @param show what `readLog` makes of the log, given the last index that a snapshot has restored */
function withOwnLog(show?: (log: Entry[], restored: number) => Entry[]): Adapter {
  const base = sealed(fresh);
  const logs = new Map<string, Entry[]>();
  return {
    ...base,
    async open(context) {
      const node = await base.open(context);
      const log = () => logs.get(context.directory) ?? [];
      let restored = 0;
      return {
        ...node,
        apply: (index, data) => data.length === 0 ? undefined : node.apply(index, data),
        restore(snapshot) {
          restored = snapshot.index;
          return node.restore?.(snapshot);
        },
        onAppend(entries) {
          logs.set(context.directory, [...log().filter(({ index }) => index < (entries[0]?.index ?? 0)), ...entries]);
        },
        ...show && { readLog: () => show(log(), restored) },
      };
    },
  };
}

test.serial('an own log may drop what a snapshot covers, and no more', async (t) => {
  const dropping = (more: number) => withOwnLog((log, restored) => log.filter(({ index }) => index > restored + more));
  const correct = await runCases(dropping(0), 'snapshot/own', 'snapshot/then-restart', 'truncation/*');
  t.is(outcomeOf(correct), 'conformant');
  t.notRegex(gapsOf(correct), /readLog/);
  t.regex(outcomeOf(await runCases(dropping(1), 'snapshot/own')), /^no-lost-write: n\d has lost entry \d+ from its/);
});

test.serial('an own log fails if a restart loses its last entry, or changes a term', async (t) => {
  t.regex(outcomeOf(await runCases(withOwnLog((log) => log.slice(0, -1)), 'restart/follower')), /has lost entry/);
  const stale = withOwnLog((log) => log.map((entry) => ({ ...entry, term: 1 })));
  t.regex(outcomeOf(await runCases(stale, 'restart/follower')), /from its own log with another term/);
});

test.serial('other bytes in an own log are a note, which hides no lost entry', async (t) => {
  const padded = (log: Entry[]) => log.map((entry) => ({ ...entry, data: Uint8Array.of(...entry.data, 0) }));
  const report = await runCases(withOwnLog(padded), 'restart/follower');
  t.is(outcomeOf(report), 'conformant');
  t.like(report.case_notes, [{ topic: 'changed-entry' }]);
  t.deepEqual(strictFailuresOf(report), []);
  t.regex(outcomeOf(await runCases(withOwnLog((log) => padded(log).slice(0, -1)), 'restart/follower')), /has lost/);
});

test.serial('a missing readLog is a gap only for a store with its own log', async (t) => {
  const hidden = await runCases(withOwnLog(), 'restart/follower');
  t.is(outcomeOf(hidden), 'conformant');
  t.regex(gapsOf(hidden), /^entries that the store loses from its own log: needs readLog \(.* log\.read\)$/m);
  t.notRegex(gapsOf(await runCases(sealed(fresh), 'restart/follower')), /readLog/);
});

test('an older list that calls a changed entry lost still accepts it', (t) => {
  const changed = violationOf({ id: 'n1' }, { index: 2, kind: 'bytes' });
  t.notRegex(changed.message, /lost/);
  t.true(fits('n# has lost entry # from its own log, after it had acknowledged it', changed));
  t.false(fits(changed.pattern, violationOf({ id: 'n1' }, { index: 2, kind: 'missing' })));
});

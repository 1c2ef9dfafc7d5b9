/** The suite looks at the state, the disk and the answers of the Go store, and accuses no correct variant of it. */
import type { Report } from '../../conformance/index.js';
import { SILENT_DAMAGE, STATE_IN_MEMORY, WITHOUT_OWN_CHAIN } from '../support/go-silent-damage.js';
import { judge, runCommand } from '../support/judge.js';
import { preemptibleGoStore } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

const judgeWith = (mistake: string, run: readonly string[], profile: 'proposal' | 'repaired' = 'repaired') =>
  judge(preemptibleGoStore, SILENT_DAMAGE, run, { profile, env: { MISTAKE: mistake } });

const required = ({ failures }: Report) => failures.filter((failure) => failure.required);

const WRITE_IN_COMPACTION = 'preempt/pairs/compaction/write/plaintext/stepwise';
const LEASE_IN_COMPACTION = 'preempt/compaction-x-lease-install';
const DISK_ERRORS = ['disk/writes-that-fail/*', 'leader/append-that-fails/*', 'snapshot/disk-fails-on-the-way/*'];

/** By mistake: the selection, a check that must fail in both profiles, and what it says. */
const CAUGHT: Readonly<Record<string, readonly [run: string, check: string, says: RegExp]>> = {
  'stale chain': [`${WRITE_IN_COMPACTION}/*`, `${WRITE_IN_COMPACTION}/safe`, /preempted.*chain is not that of the log/],
  'stale lease': [`${LEASE_IN_COMPACTION}/*`, `${LEASE_IN_COMPACTION}/safe`, /lease ceiling is 0, but the log has/],
  'lease in memory': [`${LEASE_IN_COMPACTION}/*`, `${LEASE_IN_COMPACTION}/restarts`, /after a restart.* ceiling is 0/],
  'journal': ['disk/nothing-readable/*', 'invariants/i15-nothing-readable', /^journal has the plaintext/],
  'forwarded-write is refused': ['intake/appended-proposals/*', 'invariants/i20-proposal-resolved-once', /is "lost"/],
  'rotation is refused': ['intake/appended-proposals/*', 'invariants/i20-proposal-resolved-once', /is "lost"/],
  'ignored write error': ['leader/append-that-fails/*', 'leader/append-that-fails/', /./],
  'truncates one entry': ['tables/last-entry/truncation/keyless/restart/*', 'tables/last-entry/', /last index/],
};

for (const [mistake, [run, check, says]] of Object.entries(CAUGHT)) {
  withGo(`the mistake "${mistake}" fails ${check} in both profiles`, async (t) => {
    for (const profile of ['repaired', 'proposal'] as const) {
      const failure = required(await judgeWith(mistake, [run], profile)).find((one) => one.check.startsWith(check));
      t.regex(failure?.got ?? '', says, profile);
    }
  });
}

withGo('without a mistake, the store passes all of these, and the checks on disk errors', async (t) => {
  const run = [...Object.values(CAUGHT).map(([pattern]) => pattern), ...DISK_ERRORS];
  for (const profile of ['repaired', 'proposal'] as const) {
    const report = await judgeWith('none', run, profile);
    t.deepEqual(required(report), [], profile);
    t.false(report.undeclared.some(({ what }) => what === 'disk.failures'));
    t.is(report.schedules?.state_unseen, undefined);
  }
});

withGo('a mistake that only the disk has fails the restart, and no other check', async (t) => {
  const report = await judgeWith('lease in memory', [`${LEASE_IN_COMPACTION}/*`]);
  t.deepEqual(report.failures.map(({ check, problems }) => [check, problems]),
    [[`${LEASE_IN_COMPACTION}/restarts`, ['changed-by-restart']]]);
});

withGo("a store in memory passes with the kit's chain, and the summary says what was not seen", async (t) => {
  const run = [`${WRITE_IN_COMPACTION}/*`, 'preempt/*lease*/*'];
  const { code, stdout } = await runCommand(preemptibleGoStore, [...STATE_IN_MEMORY, WITHOUT_OWN_CHAIN], run);
  t.is(code, 0, stdout);
  t.regex(stdout.replace(/\s+/g, ' '), /10 passed\..*Not tested:.* state after a race/);
});

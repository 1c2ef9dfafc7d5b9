/** Random histories accuse none of our correct stores. `CUTCHECK_SEEDS=1001-1300` plays a longer series. */
import { join } from 'node:path';
import test from 'ava';
import { failuresIn } from '../support/explore.js';
import { WITHOUT_KEY_ADMIN } from '../support/go-kit-defaults.js';
import { copyExample, ETCD_RAFT, shell, withEtcdRaft } from '../support/go-etcd-raft.js';
import { built, example, goStore, home } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

/** Whole runs play the seeds below these. */
const [FROM = 101, TO = 112] = process.env['CUTCHECK_SEEDS']?.split('-').map(Number) ?? [];
const HISTORIES = TO - FROM + 1;

for (const profile of ['repaired', 'proposal'] as const) {
  withGo(`the Go store passes under ${profile}`, async (t) => {
    t.deepEqual(await failuresIn({ command: built(goStore).command, profile }, FROM, HISTORIES), []);
  });
}

withGo('the Go store passes with only the RPCs of Stage 6E', async (t) => {
  const { command } = built(goStore, WITHOUT_KEY_ADMIN);
  t.deepEqual(await failuresIn({ command, profile: 'repaired' }, FROM, Math.ceil(HISTORIES / 2)), []);
});

test.serial('the TypeScript example passes under proposal', async (t) => {
  const command = [process.execPath, join(built(example).folder, 'dist/adapter.js')];
  t.deepEqual(await failuresIn({ command, profile: 'proposal' }, FROM, HISTORIES), []);
});

withEtcdRaft('the Go store behind a Ready loop passes under repaired', async (t) => {
  const clone = copyExample(home);
  shell(t, clone, `sh ${ETCD_RAFT}/example.sh`);
  const command = [join(clone, ETCD_RAFT, 'adapter')];
  t.deepEqual(await failuresIn({ command, profile: 'repaired' }, FROM, HISTORIES), []);
});

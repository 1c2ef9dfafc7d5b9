/** The Go store behind a `Ready` loop passes the whole suite, with the commands of its README. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { MAIN } from '../support/command.js';
import { copyExample, ETCD_RAFT, shell, withEtcdRaft } from '../support/go-etcd-raft.js';
import { blocksOf, isRun } from '../support/page-blocks.js';
import { home } from '../support/stores.js';

withEtcdRaft('the example conforms under the profile repaired, races included', (t) => {
  const clone = copyExample(home);
  const commands = blocksOf(`${ETCD_RAFT}/README.md`).filter(isRun)
    .filter(({ before }) => before.includes('## Run the example')).map(({ text }) => text).join('')
    .replace('npx cutcheck run', () => `node '${MAIN}' run --slow 10 --out report`);
  shell(t, clone, commands);
  const report = reportSchema.parse(JSON.parse(readFileSync(join(clone, 'report/report.json'), 'utf8')));
  t.deepEqual([report.verdict, report.profile, report.partial], ['conformant', 'repaired', null]);
  t.true((report.schedules?.played ?? 0) > 1000);
  t.true(report.milestones?.every(({ passed, failed }) => passed > 20 && failed === 0));
});

withEtcdRaft('etcdkit has no data race, on either version of raft', (t) => {
  const commands = blocksOf(`${ETCD_RAFT}/README.md`).at(-1)?.text ?? '';
  const printed = shell(t, join(copyExample(home), ETCD_RAFT), commands.replaceAll('go test', 'go test -race'));
  t.is(printed.match(/^ok /gm)?.length, 2);
});

/** The Go store behind a `Ready` loop passes the whole suite, with the commands of its README. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { MAIN } from '../support/command.js';
import { copyExample, ETCD_RAFT, shell, withEtcdRaft } from '../support/go-etcd-raft.js';
import { blocksOf, isRun } from '../support/page-blocks.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-etcd-raft-whole-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

withEtcdRaft('the example conforms under the profile repaired, races included', (t) => {
  const clone = copyExample(home);
  const commands = blocksOf(`${ETCD_RAFT}/README.md`).filter(isRun).map(({ text }) => text).join('')
    .replace('npx cutcheck run', () => `node '${MAIN}' run --slow 10 --out report`);
  const printed = shell(t, clone, commands);
  t.regex(printed, /^conformant: go-store on etcd's raft \(profile repaired/m);
  t.true(Number(/^Races: (\d+) forced schedules played/m.exec(printed.replaceAll(',', ''))?.[1]) > 1000, printed);
  const report = reportSchema.parse(JSON.parse(readFileSync(join(clone, 'report/report.json'), 'utf8')));
  t.is(report.partial, null);
  t.true(report.milestones?.every(({ passed, failed }) => passed > 20 && failed === 0));
});

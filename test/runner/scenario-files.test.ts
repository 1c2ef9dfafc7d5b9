/** Scenarios that edit, keep and search the files of a node, and the place that a user gives them. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { home, type Small } from '../support/puppet-run.js';
import { begin, DISKS, entries, keys, ofLeaders, one, run, still } from '../support/small-scenarios.js';

const files: Small = {
  id: 'toy/files', keys, entries,
  steps: [
    ...begin, { on: 'n1', op: 'close' },
    { on: 'n1', file: 'sidecar', edit: { keep: 'sound' } }, { on: 'n1', file: 'log', edit: { keep: 'log' } },
    { on: 'n1', find: { text: Buffer.from('a canary').toString('hex'), in: ['sidecar', 'log'] }, checks: [{ check: 'found', clause: 'base/log-append', says: 'It is there.', expect: { ok: { found: true } } }] },
    { on: 'n1', find: { text: 'no canary', in: ['log'] }, checks: [{ check: 'not-found', clause: 'base/log-append', says: 'It is not.', expect: { ok: { found: false } } }] },
    { on: 'n1', file: 'sidecar', edit: { truncate: 5 } }, { on: 'n1', file: 'sidecar', edit: { shorten: 4 } }, { on: 'n1', file: 'sidecar', edit: { text: 'xy' } },
    { on: 'n1', op: 'open', checks: [{ check: 'refused', clause: 'base/sidecar-file-state', says: 'It does not open.', expect: { refused: { exactly: ['json-syntax'] } } }] },
    { on: 'n1', op: 'open', may: ['ok', 'refused'] },
    {
      on: 'n1', op: 'state',
      checks: [{ check: 'said-so', clause: 'base/sidecar-file-state', says: 'It has said why.', any_of: [{ refused: { exactly: ['json-syntax'] } }, { ok: { log: { last: '3' } } }] }],
    },
    { on: 'n1', op: 'close' },
    { on: 'n1', file: 'sidecar', edit: { restore: 'sound' } }, { on: 'n1', file: 'sidecar', edit: { replace: { this: '"epoch":1', by: '"epoch":41' } } },
    { on: 'n1', file: 'sidecar', edit: { temporary: '.tmp' } }, { on: 'n1', file: 'log', edit: { flip: 0 } }, { on: 'n1', file: 'log', edit: { empty: true } },
    { on: 'n1', file: 'log', edit: { remove: true } }, { on: 'n1', file: 'log', edit: { restore: 'log' } },
    { on: 'n1', op: 'open' },
    { on: 'n1', op: 'state', checks: [{ check: 'edited', clause: 'base/sidecar-file-state', says: 'It is as edited.', expect: { ok: { epochs: { raft: 42 }, log: { last: '3' } } } }] },
    { on: 'n1', op: 'close' },
    { on: 'n2', op: 'open' }, { on: 'n2', op: 'close' }, { on: 'n2', file: 'log', edit: { restore: 'log' } }, { on: 'n2', op: 'open' },
    { on: 'n2', op: 'state', checks: [{ check: 'of-another', clause: 'base/log-append', says: 'It has the log of the other.', expect: { ok: { log: { last: '3' } } } }] },
  ],
  suspends: ['I2', 'I6', 'I8', 'I10', 'I13'],
};

for (const [disk, declared] of Object.entries(DISKS)) {
  test(`files are edited by role, kept by name and searched (${disk})`, async (t) => {
    const { report, events } = await run('well', [files], { declared });
    t.deepEqual(report.failures.map(({ check, got }) => `${check} ${got}`), []);
    t.deepEqual(events.flatMap((event) => event.type === 'scenario' ? [event.disk] : []), [disk]);
  });
}

test('a file that is due and not there is told in words, and so is a place outside', async (t) => {
  const placeless = await run('well', [files, still], { declared: { files: {} }, skip: ['invariants/*'] });
  t.like(placeless.report, { verdict: 'conformant', undeclared: [{ what: 'the role log', checks: 6 }, { what: 'the role sidecar', checks: 6 }, ofLeaders], scenarios: { run: 1 } });
  const early: Small = { ...still, id: 'toy/early', suspends: ['I2'], steps: [{ on: 'n1', file: 'log', edit: { flip: 1 } }, ...still.steps] };
  t.regex((await run('well', [early], { declared: DISKS.dir })).report.failures[0]?.got ?? '', /the role log \(log\/\*\*\) finds no file of n1/);
  const outside: Small = { ...early, id: 'toy/outside', steps: [{ on: 'n1', file: 'fsm', edit: { remove: true } }, ...still.steps] };
  t.regex((await run('well', [outside], { declared: { files: { fsm: '../fsm' } } })).report.failures[0]?.got ?? '', /outside of the directory of the node/);
});

const copied: Small = {
  id: 'toy/copied', keys, entries, suspends: ['I2', 'I6', 'I8', 'I10', 'I13'],
  steps: [
    { on: 'n1', op: 'open' }, { on: 'n1', op: 'close' }, { on: 'n1', file: 'fsm', edit: { keep: 'none' } },
    ...begin, { on: 'n1', op: 'apply' }, { on: 'n1', op: 'close' },
    { on: 'n1', file: 'fsm', edit: { restore: 'none' } }, { on: 'n1', file: 'log', edit: { flip: 0 } }, { on: 'n1', file: 'log', edit: { flip: 0 } },
    { on: 'n1', op: 'open' },
    {
      on: 'n1', op: 'state',
      checks: [{ check: 'as-it-was', clause: 'base/log-append', says: 'The store is gone, and the log is not.', expect: { ok: { applied: '0', log: { last: { $index: 'cut' } } } } }],
    },
  ],
};

test('a copy takes the place of all that was made unreadable, also of files that it does not have', async (t) => {
  const data = mkdtempSync(join(home, 'hidden-'));
  const hidden: Small = {
    id: 'toy/hidden', keys, entries, suspends: ['I2', 'I6', 'I8', 'I10', 'I13'],
    steps: [
      ...begin, { on: 'n1', op: 'close' }, { on: 'n1', file: 'log', edit: { keep: 'log' } }, { on: 'n1', file: 'log', edit: { temporary: '.new' } },
      { on: 'n1', file: 'log', edit: { unreadable: true } }, { on: 'n1', file: 'log', edit: { restore: 'log' } }, { on: 'n1', op: 'open' },
      { on: 'n1', op: 'state', checks: [{ check: 'fails', clause: 'base/log-append', says: 'The files of a failed scenario stay.', expect: { ok: { log: { last: '99' } } } }] },
    ],
  };
  const { report } = await run('well', [hidden], { declared: DISKS.dir, data, skip: ['invariants/*'] });
  t.is(report.failures[0]?.got, 'log.last: "3"');
  t.deepEqual(readdirSync(data, { recursive: true }).filter((path) => String(path).endsWith('.new')), []);
});

test('a copy of no files takes the files away, and an edited log keeps its names', async (t) => {
  for (const [disk, declared] of Object.entries(DISKS)) {
    const { report } = await run('well', [copied], { declared, skip: ['invariants/*'] });
    t.deepEqual(report.failures.map(({ check, got }) => `${check} ${got}`), [], disk);
  }
});

test('the directories of nodes go where the user says, if nothing else is there', async (t) => {
  const data = mkdtempSync(join(home, 'data-'));
  writeFileSync(join(data, 'mine'), 'precious');
  const error = await t.throwsAsync(run('well', [one], { declared: DISKS.dir, data }), { instanceOf: InputError });
  t.regex(error.message, /--data: expected a directory .* got ".*", which has other files \(mine\)/);
  t.deepEqual(readdirSync(data), ['mine']);
  await t.throwsAsync(run('well', [one], { declared: DISKS.dir, data: join(data, 'mine') }), { instanceOf: InputError, message: /which is not a directory/ });
  t.is(readFileSync(join(data, 'mine'), 'utf8'), 'precious');

  const both = join(data, 'both');
  await t.throwsAsync(run('well', [one], { declared: DISKS.dir, data: both, out: both }), { instanceOf: UsageError, message: /--data: expected another directory than that of the reports \(--out\)/ });
  await t.throwsAsync(run('well', [one], { declared: DISKS.dir, data: `${data}/none/../both`, out: both }), { instanceOf: UsageError });
  t.false(existsSync(both));

  const ours = join(data, 'below', 'nodes');
  await run('well', [one, still], { declared: DISKS.dir, data: ours });
  t.deepEqual(readdirSync(ours), ['.cutcheck-data'], 'what passed is not kept');
  await run('chain-wrong', [one, still], { data: ours });
  t.deepEqual(readdirSync(ours), ['.cutcheck-data', 'run-00001'], 'what failed is');
  t.true(existsSync(join(ours, 'run-00001', 'n1', 'log', 'log.json')));
  mkdirSync(join(ours, 'other'));
  await run('well', [still], { declared: DISKS.dir, data: ours });
  t.deepEqual(readdirSync(ours), ['.cutcheck-data', 'other']);
});

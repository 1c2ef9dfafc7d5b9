/** The manifests and records of the real stores, and the page that is made from them. None of this needs Go. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'ava';
import MarkdownIt from 'markdown-it';
import { z } from 'zod';
import { packageRoot } from '../../spec/common/package-root.js';
import { REKEY_BUG, SQLITE3MC } from '../tools/stores/bugs.js';
import { readDigest, readReplay, tiedAgain, writeRecord } from '../tools/stores/digest.js';
import { findingsOf, withoutPaths } from '../tools/stores/findings.js';
import { readStores, STORES, type Finding, type Impact, type Run, type Store } from '../tools/stores/manifest.js';
import { resultsPage } from '../tools/stores/page.js';
import { runsPage } from '../tools/stores/runs-page.js';
import { readStage6E } from '../tools/stores/stage-6e.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-results-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const run = (id: string): Run =>
  ({ id, title: id, module: 'example.com/m', version: 'v1.0.0', goFlags: [], args: [], crash: true, ci: [] });
const [FIRST, SECOND, THIRD] = [run('first'), run('second'), run('third')];
const impact = (severity: Impact['severity']): Impact => ({ severity, recovers: 'no', takes: 'a kill', known: 'yes' });
const finding = (id: string, more: Partial<Finding>): Finding => ({
  id, title: id, run: FIRST, alsoIn: [], scenario: 's.json', kind: 'bug', message: id, cause: '.', caveats: [],
  impact: impact('outage'), needs: 'nothing', ...more,
});
const storeWith = (...findings: Finding[]): Store =>
  ({ name: 's', folder: home, title: 'S', real: '.', imitated: '.', runs: [FIRST, SECOND, THIRD], findings });

const realPage = (): string => resultsPage(readStores(), null, [REKEY_BUG]);

test('a finding explains only failures that can have its cause', (t) => {
  const alsoIn = [SECOND.id];
  const store = storeWith(finding('B1', { alsoIn }), finding('C1', { alsoIn, needs: 'crash' }),
    finding('L1', { alsoIn, needs: 'power-loss' }), finding('P1', {}));
  const failure = { case: 'safety/restart/all', message: 'B1 C1 L1 P1' };
  t.deepEqual(findingsOf(store, FIRST, failure), ['B1', 'P1']);
  t.deepEqual(findingsOf(store, SECOND, { ...failure, case: 'safety/crash/apply' }), ['B1', 'C1']);
  t.deepEqual(findingsOf(store, SECOND, { ...failure, case: 'safety/power-loss/apply' }), ['B1', 'C1', 'L1']);
  t.deepEqual(findingsOf(store, THIRD, failure), []);
  t.deepEqual(findingsOf(store, FIRST, { ...failure, message: 'something else' }), []);
});

test('a recorded message loses the folders of the machine, and nothing else', (t) => {
  t.is(withoutPaths('open "/var/run-1/case-7/n2/wal/0.wal": at /usr/go/x@v1.0/y.go:4'),
    'open "n2/wal/0.wal": at y.go:4');
  const kept = 'safety/restart/all, example.com/m/v2@v2.0.0/y.go and https://example.com/a/b';
  t.is(withoutPaths(kept), kept);
});

test('the page shows a run without a record as such, and the text of a manifest as text', (t) => {
  const cause = `<b>[k1](x)</b> *a* | ${'and - so 1. on # '.repeat(40)}end`;
  const html = new MarkdownIt({ html: true }).render(runsPage(storeWith(finding('B1', { cause }))));
  t.is(html.match(/<td><strong>not recorded<\/strong>/g)?.length, 3);
  t.true(html.replaceAll('\n', ' ').includes(cause.replaceAll('<', '&lt;').replaceAll('>', '&gt;')));
  t.notRegex(html, /passes<|conformant/);
});

test('the page has the worst bug first, and each caveat under its claim', (t) => {
  const mild = finding('B1', { impact: { ...impact('fixed'), newest: 'v2.0.0' }, caveats: ['It is old.'] });
  const worst = finding('B2', { impact: impact('data-loss'), issue: 'https://example.com/1' });
  const page = resultsPage([{ ...storeWith(mild, worst), caveat: 'One server.' }], null);
  t.true(page.includes([
    `| [B2](../${STORES}/s/runs.md#b2) | B2 | S v1.0.0 | no | a kill | [yes](https://example.com/1) |`,
    `| [B1](../${STORES}/s/runs.md#b1) | B1 | S v2.0.0 | no | a kill | yes |`, '', '- **S.** One server.',
  ].join('\n')));
  t.notRegex(page, /Failures that are not bugs/);
  t.regex(runsPage(storeWith(mild, worst)), /### B1\n\n.*\n\n- It is old\./);
});

test('the page begins with the rows of Stage 6E, and hides neither a failure nor an answer of the kit', (t) => {
  const row = { required: true, passed: 9, failed: 0, not_run: 0, undeclared: 0, needs: [], by_kit: 0 };
  const page = resultsPage([storeWith(finding('B1', {}))], {
    date: '2026-01-01', cutcheck: '0.7.0',
    results: [{
      name: 'mine', profile: 'proposal', verdict: 'nonconformant',
      milestones: [
        { ...row, name: '6E-2', failed: 1, not_run: 2, by_kit: 3 }, { ...row, name: 'repairs', required: false },
      ],
    }],
  });
  t.is(/^## .*/m.exec(page)?.[0], '## Stage 6E');
  t.true(page.includes('| 6E-2 | 9 passed, 3 of them by the kit, 1 failed, 2 not run |'));
  t.true(page.includes('| repairs | not required: 9 passed |\n| verdict | nonconformant, profile `proposal` |'));
});

test('the page does not give one finding a failure whose message fits two', (t) => {
  const store = { ...storeWith(finding('B1', {}), finding('B2', {})), folder: join(home, 'two-findings') };
  const group = { case: 'safety/crash/apply', message: 'B1 B2' };
  writeRecord(store, FIRST, {
    date: '2026-01-01', cutcheck: '0.6.0', version: 'v1.0.0', go: 'go1.26', machine: 'any', verdict: 'nonconformant',
    lines: { adapter: 1, glue: 0 }, seconds: { wall: 1, runner: 1, adapter: 1 }, crash_states: { found: 0, checked: 0 },
    played: { scenarios: 5, schedules: 0, failed: 5 }, properties: {}, reached: {}, not_tested: [], notes: [],
    failures: [{ ...group, cases: 2, findings: ['B1'] }, { ...group, cases: 3, findings: ['B1', 'B2'] }],
  });
  t.true(runsPage(store).includes('| fails: B1, B1 or B2 | 5 | not tested |'));
  t.true(runsPage(store).includes('5 cases of [first](#first) (3 could also be [B2](#b2))'));
});

test('a wrong manifest is refused with its field', (t) => {
  const folder = join(home, 'stores/badger');
  cpSync(join(root, STORES, 'badger'), folder, { recursive: true });
  const text = readFileSync(join(folder, 'store.json'), 'utf8');
  for (const [from, to, message] of [
    [/,\s*"witness": "\w+"/, '', /store\.json: findings\.0\.witness: expected a Go test that shows the bug/],
    [/"run": "[\w-]+"/, '"run": "none"', /findings\.0\.run: expected one of badger-v4, .* got "none"/],
    [/"impact": \{[^}]*\},/, '', /findings\.0\.impact: expected how bad the bug is/],
    ['"alsoIn": ["badger-v2"]', '"alsoIn": ["none"]', /findings\.3\.alsoIn: expected one of badger-v4, .* got "none"/],
    ['"crash"', '"crashes"', /runs\.0\.crash: /],
    ['"id": "B2"', '"id": "B1"', /got "B1" twice/],
    ['badger/v4', 'badger/v9', /go\.mod: expected a version of \S+\/v9, got none/],
  ] as const) {
    writeFileSync(join(folder, 'store.json'), text.replace(from, to));
    t.throws(() => readStores(join(home, 'stores')), { name: 'InputError', message });
  }
});

test('the records belong to the pinned versions, and to the findings of the manifests', (t) => {
  t.is(readStage6E(join(root, STORES))?.results.length, 3);
  for (const store of readStores()) {
    const again = `run "npm run stores -- ${store.name} --findings --record"`;
    for (const one of store.findings) {
      t.true(readReplay(store, one)?.message.includes(one.message), `${one.id}: ${again}`);
    }
    for (const one of store.runs) {
      const digest = readDigest(store, one);
      if (digest === null) continue;
      t.is(digest.version, one.version, `run "npm run stores -- ${one.id} --record"`);
      t.deepEqual(digest, tiedAgain(store, one, digest), again);
    }
  }
});

test('the README cites only bugs that are current, and from which the store does not recover', (t) => {
  const lasting = readStores().flatMap(({ findings }) => findings)
    .filter((one) => one.impact?.severity === 'data-loss' || one.impact?.severity === 'outage')
    .map(({ id }) => id.toLowerCase());
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  const linked = [...readme.matchAll(/\/runs\.md#([a-z]+\d+)\)/g)].map(([, id = '']) => id);
  t.true(linked.length > 0);
  t.deepEqual(linked.filter((id) => !lasting.includes(id)), []);
});

test('the README counts the current bugs that a restart does not heal as the page of results does', (t) => {
  const rows = [...realPage().matchAll(/^\| \[[A-Z]\d\].*/gm)].map(([row]) => row.split(' | '));
  const lasting = rows.filter(([, , version, recovers]) =>
    !version!.endsWith('fixed') && recovers !== 'at the next start');
  const modelled = lasting.filter(([, , , , needs]) => needs!.includes('modelled'));
  const words = 'no one two three four five six seven eight nine ten eleven twelve'.split(' ');
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  t.regex(readme, new RegExp(`found ${words[lasting.length]} unfixed bugs that survive a restart`));
  t.regex(readme, new RegExp(`${words[modelled.length]} of them need a simulated power loss`, 'i'));
});

test('each bug that is not fixed links to its witness, with a command that names it', (t) => {
  const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8');
  const open = [...realPage().matchAll(/^\| \[([A-Z]\d)\]\(\.\.\/([^#)]+)(?!.*: fixed \|)/gm)];
  t.true(['Q1', 'J1'].every((bug) => open.some(([, id]) => id === bug)));
  for (const [, id, page = ''] of open.filter(([, bug]) => bug !== REKEY_BUG.id)) {
    const section = read(page).split(/^##+ /m).find((text) => text.startsWith(`${id}\n`)) ?? '';
    const [, file = '', goTest] = /\[Witness\]\((\S+)\):\s+`.* -run (\w+)`/.exec(section) ?? [];
    t.true(read(dirname(page), file).includes(`func ${goTest}(`), id);
  }
  t.regex(read(REKEY_BUG.details), /\/confirm\.sh\n[^]*\]\(witness\.mjs\)/);
  t.true(read(SQLITE3MC, 'confirm.sh').includes('node witness.mjs'));
});

test("the npm package has the glue for etcd's Raft, and none of the real stores", (t) => {
  const copy = join(home, 'package');
  mkdirSync(copy);
  for (const folder of [STORES, 'conformance/adapters/safety/etcd-raft']) {
    cpSync(join(root, folder), join(copy, folder), { recursive: true });
  }
  // `npm run stores` builds here.
  cpSync(join(root, STORES), join(copy, 'dist/stores/builds'), { recursive: true });
  const manifest: unknown = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { files } = z.object({ files: z.array(z.string()) }).parse(manifest);
  writeFileSync(join(copy, 'package.json'), JSON.stringify({ name: 'copy', version: '1.0.0', files }));
  const packed = execFileSync('npm', ['pack', '--dry-run', '--json'], { cwd: copy, encoding: 'utf8' });
  t.true(packed.includes('etcd-raft/glue/node.go'));
  t.notRegex(packed, /\/stores\//);
});

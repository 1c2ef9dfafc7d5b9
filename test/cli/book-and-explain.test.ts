/** Milestones and models on the command line, the grouped help, and the pages that messages name. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { CRASH_POINTS } from '../../conformance/adapters/reference/crash-points.js';
import { clauseNamed } from '../../conformance/cli/explain.js';
import { SUMMARIES } from '../../conformance/cli/help.js';
import { meaningOf, plain, termLines } from '../../conformance/cli/lookup.js';
import { milestoneSummary } from '../../conformance/cli/milestone.js';
import { failureKind } from '../../conformance/driver/events.js';
import { modelsOf } from '../../conformance/models/clause-models.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { MILESTONES, milestones } from '../../spec/milestones.js';
import { manyCommands } from '../support/many-commands.js';

/** Not the package, so a relative path in a message leads nowhere. */
const elsewhere = mkdtempSync(join(tmpdir(), 'cutcheck-milestones-'));
test.after.always(() => rmSync(elsewhere, { recursive: true, force: true }));
// So that no browser is found.
process.env['PATH'] = elsewhere;

/** The path of the package may have spaces. */
const pagesIn = (text: string): string[] =>
  [...text.replaceAll(packageRoot(), '<root>').matchAll(/(?<=^|\s)(?!https:)\S+\.(?:md|tla)\b/g)]
    .map(([path]) => path.replace('<root>', () => packageRoot()));

test('every section of the design document that needs code has a row', (t) => {
  t.deepEqual([...new Set(MILESTONES.flatMap((id) => milestones[id].sections.map(({ number }) => number)))].sort(),
    ['2.1', '2.2', '2.3', '2.4', '3.1', '3.2', '3.3', '4', '5', '6.1', '6.2', '6.3', '7']);
  for (const id of MILESTONES) {
    const { pages, modules, checks, models } = milestoneSummary(id);
    t.true([pages, modules, checks, models].every(({ length }) => length > 0), id);
  }
});

test('a clause has the model with its action first, or no model', (t) => {
  t.like(modelsOf('6E-2/barrier-2-drain'), [{ module: 'tla/Barrier.tla', definitions: ['DrainStep'] }]);
  t.deepEqual(modelsOf('base/big-endian'), []);
  t.is(clauseNamed('6e-2/Dispatch-Is-Strict'), '6E-2/dispatch-is-strict');
});

test('explain knows the kinds of failure and the crash points', (t) => {
  const text = (name: string): string => meaningOf(name)?.join(' ') ?? '';
  for (const kind of failureKind.options) t.regex(text(kind), /as a kind of failure: [A-Z]/, kind);
  t.regex(text('timed-out'), /--slow N/);
  t.regex(text('sidecar.renamed#2+power'), /--crash sidecar\.renamed\./);
  for (const point of [...CRASH_POINTS, 'sidecar.written']) t.regex(text(point), /is a crash point/, point);
  t.throws(() => clauseNamed('sidecar.renamd'), { message: /sidecar\.renamed/ });
});

test('explain --all prints the whole section of a clause, also for its check', async (t) => {
  const ids = ['repair/members-keep-starting', 'admin/row-of-a-former-member/admitted-member-starts'];
  for (const { stdout } of await manyCommands(ids.map((id) => ['explain', id, '--all']), elsewhere)) {
    t.regex(stdout, /^2\. `RotateDEK` names a key[^]*the leader refuses the join with `node-id16-taken`/m);
  }
});

test('explain knows milestones and models, help is grouped, and the pages that they name exist', async (t) => {
  const [milestone, json, clause, finding, help, unknown] = await manyCommands([
    ['explain', '6e-2', '--all'], ['explain', '6E-3', '--json'], ['explain', '6E-2/dispatch-is-strict', '--all'],
    ['explain', 'H2'], ['--help'], ['explain', '6E-4'],
  ], elsewhere);
  t.regex(milestone?.stdout ?? '', /^Milestone 6E-2: [^]*§2\.2 .*barrier[^]*quiescence-barrier\.ts[^]*cutcheck model barrier .*Barrier\.tla/);
  t.like(JSON.parse(json?.stdout ?? ''), { id: '6E-3', pages: ['spec/6E-3/start-up-guards.md'] });
  t.regex(clause?.stdout ?? '', /Dispatch\.tla\n +modelled by MustUnwrap.*\n +checked by I2_NoHalt/);
  t.regex(clause?.stdout ?? '', /fails without the clause: cutcheck model dispatch --drop strict-greater\n/);
  t.like(unknown, { code: 2, stderr: 'cutcheck: expected one of the milestones 6E-1, 6E-2, 6E-3, got "6E-4"\n' });
  for (const [name, [group, summary]] of Object.entries(SUMMARIES)) {
    const listed = help?.stdout.split('\n\n').find((part) => part.startsWith(group)) ?? '';
    t.true(listed.split('\n').some((line) => line.replace(/ +/g, ' ') === ` ${name} ${summary}`), name);
  }
  for (const ran of [milestone, clause, finding, help]) {
    const pages = pagesIn(ran?.stdout ?? '');
    t.true(pages.length > 0);
    t.deepEqual(pages.filter((page) => !isAbsolute(page) || !existsSync(page)), []);
  }
});

test('explain answers for every term of the spec and the glossary, which define each only once', async (t) => {
  const read = (page: string): string => readFileSync(join(packageRoot(), page), 'utf8');
  const ofSpec = /^## Terms$.+?^## /ms.exec(read('spec/README.md'))?.[0] ?? '';
  const rows = [ofSpec, read('docs/glossary.md')].flatMap((text) => text.split('\n\n'))
    .filter((block) => block.startsWith('|')).flatMap((table) => table.trim().split('\n').slice(2));
  t.true(rows.length > 20);
  const defined = new Set<string>();
  for (const row of rows) {
    const [, terms = '', meaning = ''] = row.split(/ ?\| ?/);
    for (const term of plain(terms).split(', ')) {
      t.true(termLines(term).join(' ').includes(plain(meaning)), term);
      t.false(defined.has(term), `${term} is defined twice`);
      defined.add(term);
    }
  }
  const names = [['wrap', 'switch'], ['Wrap-Switch'], ['epochs'], ['sidecar', '--json'], ['sidekar'], ['term']];
  const [words, hyphen, plural, json, misspelt, head] = await manyCommands(names.map((name) => ['explain', ...name]), elsewhere);
  t.regex(words?.stdout ?? '', /^wrap switch\b.*: /m);
  t.is(hyphen?.stdout, words?.stdout);
  t.regex(plural?.stdout ?? '', /^epoch\b/m);
  t.regex((JSON.parse(json?.stdout ?? '') as { text: string }).text, /keys\.json/);
  t.regex(misspelt?.stderr ?? '', /nearest: sidecar/);
  t.is(head?.code, 2);
});

test('a remedy that only the reference server has says so', (t) => {
  t.regex(meaningOf('envelope-too-short')?.join('\n') ?? '', /on the reference server only: .*remove-member/);
  t.true(meaningOf('proposal-dropped')?.includes('What to do: Repeat the call.'));
});

test('book opens a milestone in the design map, and a guide', async (t) => {
  const [milestone, guide, unknown] = await manyCommands([['book', '6e-2'], ['book', 'Backup'], ['book', '6E-9']], elsewhere);
  const [address = '', anchor] = milestone?.stdout.split('\n')[0]?.split('#') ?? [];
  t.deepEqual([fileURLToPath(address), anchor], [join(packageRoot(), 'dist/book/docs/design-map.html'), 'milestone-6e-2']);
  t.true(readFileSync(fileURLToPath(address), 'utf8').includes('id="milestone-6e-2"'));
  t.regex(guide?.stdout ?? '', /^file:.*\/src\/server\/README\.html#back-up-and-restore\n/);
  t.like(unknown, { code: 2, stderr: 'cutcheck: expected one of the milestones 6E-1, 6E-2, 6E-3, got "6E-9"\n' });
});

test('help prints the options of a command of the server too', (t) => {
  const main = join(packageRoot(), 'dist/conformance/cli/main.js');
  t.regex(execFileSync(process.execPath, [main, 'help', 'log'], { encoding: 'utf8' }), /--kek/);
});

/** The commands on vectors: `vectors import`, `copy`, `lint` and `counts`, and `list`, `show` and `explain` for them. */
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { listed } from '../../conformance/cli/list.js';
import { withCells } from '../../conformance/suite/tables/cells.js';
import { withRaceCells } from '../../conformance/suite/tables/race-scenarios.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { firstGroup, goldenFiles, scratch, spoiled } from '../support/golden-files.js';
import { manyCommands } from '../support/many-commands.js';

const { root, directory, clean } = scratch();
test.after.always(clean);

test('commands: exit codes and what stdout holds', async (t) => {
  const [into, copy, broken] = [join(root, 'into'), join(root, 'copy'), join(root, 'broken')];
  const source = directory(goldenFiles());
  const imports = ['vectors', 'import', source, '--into', into];
  t.like(await manyCommands([imports], root), [{ code: 0 }]);
  const first = readdirSync(into).map((name) => readFileSync(join(into, name), 'utf8'));

  const strange = directory({ 'a.json': spoiled((file) => { firstGroup(file).id = 'decoding'; }) });
  const [again, unknown, counts, list, check, one, noThing, noClause, clause, ...copied] = await manyCommands([
    imports, ['vectors', 'import', strange, '--into', join(root, 'nowhere')], ['vectors', 'counts', '--json'], ['list', '--json'],
    ['show', 'sidecar/json-rules/sidecar-json'], ['show', 'sidecar/json-rules/member-case'], ['show', 'no/such/thing'], ['explain', 'base/no-such-thing'], ['explain', 'base/raft-aad', '--json'],
    ['vectors', 'copy', copy], ['vectors', 'lint', copy], ['vectors', 'copy', broken],
  ], root);
  t.is(again?.code, 0);
  t.deepEqual(readdirSync(into).map((name) => readFileSync(join(into, name), 'utf8')), first);
  t.is(unknown?.code, 2);
  t.regex(unknown?.stderr ?? '', /expected a known group of proposal-envelope \(.*\), got "decoding"/);
  t.notRegex(unknown?.stderr ?? '', /\n\s+at /);
  t.true((JSON.parse(counts?.stdout ?? '') as { cases: number }[]).length > 10);
  t.is((JSON.parse(list?.stdout ?? '') as { id: string }[]).length, listed(withRaceCells(withCells(loadSuite()))).length);
  // Of a check long texts are cut, of one case nothing is.
  t.regex(check?.stdout ?? '', /… \(\d+ characters\)/);
  t.regex(one?.stdout ?? '', /member-case/);
  t.notRegex(one?.stdout ?? '', /… \(\d+ characters\)/);
  t.deepEqual([noThing?.code, noClause?.code], [2, 2]);
  t.is((JSON.parse(clause?.stdout ?? '') as { id: string }).id, 'base/raft-aad');
  t.deepEqual(copied.map(({ code }) => code), [0, 0, 0]);
  t.regex(readFileSync(join(copy, 'formats.md'), 'utf8'), /^## proposal-envelope$/m);

  rmSync(join(copy, 'golden', 'proposal-envelope.json'));
  writeFileSync(join(broken, 'golden', 'broken.json'), '{');
  const linted = await manyCommands([['vectors', 'lint', copy], ['vectors', 'lint', broken]], root);
  t.deepEqual(linted.map(({ code }) => code), [1, 2]);
  t.regex(linted[0]?.stdout ?? '', /base\/proposal-layout|base\/conf-change-context/);
});

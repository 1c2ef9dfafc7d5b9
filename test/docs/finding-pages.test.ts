/** A reader can check each finding: its page says where it comes from, and links to its cause in elastickv. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { documents } from '../support/page-blocks.js';
import { catalogue } from '../tools/findings/catalogue.js';
import { linkDefinitions } from '../tools/findings/elastickv-links.js';
import { checkCause } from '../tools/findings/origin.js';

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');
const findings = documents.filter((page) => /^spec\/findings\/[hn]\d/.test(page));

const pageOf = (id: string, origin: string) => [
  `spec/findings/${id}.md`,
  `# ${id}: Effect\n\n**One node fails** · seen on a running cluster · not fixed here ·\n${origin}\n\nText`,
] as const;

test('the index counts root causes, and puts every other finding under its cause', (t) => {
  const index = catalogue([
    pageOf('H91', 'a root cause outside encryption'), pageOf('H92', 'another trigger of [H94](H94.md)'),
    pageOf('H93', 'a root cause in Stage 6E'), pageOf('H94', 'a consequence of [H93](H93.md)'),
  ], []).join('\n');
  t.regex(index, /4 findings have 2 root causes, 1 of them in Stage 6E/);
  t.regex(index, /in Stage 6E\n[^#]*\[H93\].*\n.*\[H94\].*↳.*\n.*\[H92\].*↳[^]*outside encryption\n[^#]*\[H91\]/);
  t.throws(() => catalogue([pageOf('H91', 'a consequence of [H99](H99.md)')], []), { message: /to a root cause/ });
  t.throws(() => catalogue([pageOf('H91', 'a flaw')], []), { message: /expected "a root cause/ });
});

test("a finding's page is refused without a link to its cause, or if it claims what elastickv does not know", (t) => {
  const page = read('spec/findings/h8-accepted-then-appended.md');
  t.notThrows(() => checkCause('h8', page));
  t.throws(() => checkCause('h8', page.replace(/\]\[[^\]]+\]/g, ']')), { message: /Code/ });
  t.throws(() => checkCause('h8', page.replace('We found no mention', 'Unknown to them')), { message: /Known to/ });
});

test('a link to elastickv leads to lines at a fixed commit', (t) => {
  const [code = '', design = ''] = linkDefinitions('h0', '[a][kv/fsm.go:577-580], [b][6E:90], [c][kv/fsm.go:577-580]');
  t.regex(code, /^\[kv\/fsm\.go:577-580\]: https:.*\/blob\/d9a031d\w{33}\/kv\/fsm\.go#L577-L580$/);
  t.regex(design, /\/blob\/dd0beb2\w{33}\/.*proposed_6e_.*\.md\?plain=1#L90$/);
  t.throws(() => linkDefinitions('h0', '[a][6F:90]'), { message: /got "6F:90"/ });
  t.true(findings.length > 40);
  for (const page of findings) {
    t.deepEqual(linkDefinitions(page, read(page)).filter((line) => !read(page).includes(line)), [], page);
  }
});

test('no wrapped line of a finding starts a Markdown list', (t) => {
  const accidents = (page: string): string[] => page.replace(/^```[^]*?^```/gm, '').split('\n\n')
    .filter((block) => !/^(- |1\. )/.test(block))
    .flatMap((paragraph) => paragraph.match(/^ *([-+*]|\d+[.)]) .*/gm) ?? []);
  t.deepEqual(accidents('a lease at N\n+ 2. Both halted.\n\n- a list\n- of two'), ['+ 2. Both halted.']);
  t.deepEqual([...findings, 'spec/findings/README.md'].flatMap((page) => accidents(read(page))), []);
});

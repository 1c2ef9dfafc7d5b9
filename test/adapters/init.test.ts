/** `cutcheck init`: the project of each language is written, and the commands of its README are run as they stand there. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { home, root, run, withTool } from './kits/tools.js';

const LANGUAGES = readdirSync(join(root, 'conformance/adapters/templates'));
const init = (language: string, folder: string): ReturnType<typeof run> => run('cutcheck', ['init', language, folder]);

/** The blocks of commands in a README. Node 20 runs no TypeScript, so there the first of that language is left out. */
function blocksOf(language: string, readme: string): readonly string[] {
  const blocks = [...readme.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, block = '']) => block);
  const runsTypeScript = Boolean((process.features as { readonly typescript?: unknown }).typescript);
  return language === 'typescript' && !runsTypeScript ? blocks.slice(1) : blocks;
}

for (const language of LANGUAGES) {
  withTool(language, `the commands in the README of a new project in ${language} pass a first check`, (t) => {
    const folder = join(home, 'projects', language);
    const { status, stdout, stderr } = init(language, folder);
    t.is(status, 0, stderr);
    t.regex(stdout, /README\.md/);
    const blocks = blocksOf(language, readFileSync(join(folder, 'README.md'), 'utf8'));
    t.true(blocks.length > 0);
    for (const block of blocks) {
      const ran = run('bash', ['-euc', block], folder);
      t.is(ran.status, 0, `${block}\n${ran.stdout}${ran.stderr}`);
      t.regex(ran.stdout, /^conformant: /m, block);
    }
    const sources = readdirSync(folder).filter((name) => /\.(go|py|ts)$/.test(name));
    t.is(sources.filter((name) => /\bNEXT\b/.test(readFileSync(join(folder, name), 'utf8'))).length, 1, 'one file marks the next function');
  });
}

test('a directory with files, a file and an unknown language are refused, and nothing is overwritten', (t) => {
  const [language = ''] = LANGUAGES;
  const full = join(home, 'full');
  mkdirSync(full);
  writeFileSync(join(full, 'README.md'), 'mine');
  const refused = init(language, full);
  t.is(refused.status, 2);
  t.is(refused.stderr, `cutcheck: expected a directory that is empty or not there yet, got "${full}", which has README.md; nothing was written\n`);
  t.deepEqual(readdirSync(full), ['README.md']);
  t.is(readFileSync(join(full, 'README.md'), 'utf8'), 'mine');
  const file = init(language, join(full, 'README.md'));
  t.is(file.status, 2);
  t.regex(file.stderr, /which is a file/);
  t.is(init('cobol', join(home, 'cobol')).status, 2);
  t.is(init(language, '').status, 2);
  mkdirSync(join(home, 'empty'));
  t.is(init(language, 'empty').status, 0);
});

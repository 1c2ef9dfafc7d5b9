/**
 * The copy of the reference from which mutants are served that are edits. It has what `conformance/selftest/mutants/reference.ts` leads to, with the edits
 * of all mutants, each switched off, and takes everything else from beside it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { mutants } from '../../conformance/selftest/mutants/index.js';
import { unknownProperties, wordsIn } from './missing-names.js';
import { withEdits, type FileEdit } from './with-edits.js';

const COPIED = /^(src\/(?!server\/)|conformance\/adapters\/reference\/|conformance\/selftest\/mutants\/(reference|used-by-edits)\.js$)/;
const SWITCHES = 'conformance/selftest/mutants/switches.js';
const USED = 'conformance/selftest/mutants/used-by-edits.js';
const COMMENTS = /^ *(\/\/|\/?\*[ *]).*$/gm;

/** How a file imports another: by a path that begins with a dot. */
const path = (from: string, to: string): string => relative(dirname(from), to).replace(/^(?!\.)/, './');

/** The text of a file in the copy. What it imports from beside the copy is one folder further away. */
const moved = (file: string, text: string): string => text.replace(/(\bfrom |\bimport\(|^import )['"](\.[^'"]+)['"]/gm, (whole, before: string, name: string) => {
  const target = join(dirname(file), name);
  return COPIED.test(target) ? whole : `${before}'${path(join('edited', file), target)}'`;
});

/** All files, path from the root to text, and what is wrong with edits that they do not have. */
export function editedFiles(root: string): { readonly files: ReadonlyMap<string, string>; readonly problems: readonly string[] } {
  const edits = new Map<string, FileEdit[]>();
  for (const mutant of mutants) {
    for (const [file, text, instead] of 'edits' in mutant ? mutant.edits : []) {
      const key = file.startsWith('designs/') ? `conformance/adapters/reference/${file}.js` : `src/${file}.js`;
      edits.set(key, [...edits.get(key) ?? [], { mutant: mutant.id, text, instead }]);
    }
  }
  const problems: string[] = [];
  const files = new Map<string, string>();
  const known = new Set<string>();
  for (const file of readdirSync(join(root, 'dist'), { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.js') && COPIED.test(name)).sort()) {
    const here = edits.get(file);
    edits.delete(file);
    const source = file.replace(/\.js$/, '.ts');
    const built = readFileSync(join(root, 'dist', file), 'utf8');
    for (const word of wordsIn(built.replace(COMMENTS, ''))) known.add(word);
    const done = here === undefined ? { built, problems: [] }
      : withEdits(readFileSync(join(root, source), 'utf8'), here, `import { $edited, $passed, $value } from '${path(file, SWITCHES)}';${
        here.some(({ instead }) => instead.includes('$use.')) ? ` import * as $use from '${path(file, USED)}';` : ''}`);
    files.set(`dist/edited/${file}`, moved(file, done.built));
    problems.push(...done.problems.map((problem) => `${source}: ${problem}`));
  }
  for (const [file, [edit]] of edits) problems.push(`${file.replace(/\.js$/, '.ts')}: ${edit?.mutant ?? ''}: there is no such file`);
  for (const mutant of mutants.filter((one) => 'edits' in one)) {
    for (const name of unknownProperties(mutant.edits.map(([, , instead]) => instead).join('\n'), known)) {
      problems.push(`${mutant.id}: it reads the property "${name}", which occurs nowhere in the reference`);
    }
  }
  return { files, problems };
}

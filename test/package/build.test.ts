/** What an install builds. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { ts } from '../../docs/book/code/typescript.js';
import { packageRoot } from '../../spec/common/package-root.js';

const root = packageRoot();

function filesOf(project: string): string[] {
  const { config } = ts.readConfigFile(join(root, project), ts.sys.readFile);
  return ts.parseJsonConfigFileContent(config, ts.sys, dirname(join(root, project))).fileNames;
}

test('an install builds no test, and every file that its tools import', (t) => {
  const tools = filesOf('tsconfig.tools.json');
  const built = new Set([...tools, ...filesOf('tsconfig.package.json'), ...filesOf('spec/tsconfig.json')]);
  t.deepEqual([...built].filter((file) => file.endsWith('.test.ts')), []);
  const imported = tools.flatMap((file) => ts.preProcessFile(readFileSync(file, 'utf8')).importedFiles
    .filter(({ fileName }) => fileName.startsWith('.'))
    .map(({ fileName }) => join(dirname(file), fileName.replace(/\.js$/, '.ts'))));
  t.true(imported.length > 0);
  t.deepEqual(imported.filter((file) => existsSync(file) && !built.has(file)), []);
});

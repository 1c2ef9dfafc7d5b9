// For `npx ava test/…/x.test.ts` and `npm run test:watch`. `npm test` has its own: test/tools/test-run/ava-config.ts.
import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';
import process from 'node:process';

export default async function configuration({ projectDir }) {
  const args = process.argv.slice(2);
  const common = {
    timeout: '30m',
    workerThreads: false,
    nodeArguments: ['--stack-size=3900'],
    require: ['./dist/test/tools/test-run/worker-setup.js'],
  };
  // A built file runs as it is.
  if (args.some((arg) => /(^|\/)dist\//.test(arg))) return { ...common, files: ['dist/**/*.test.js'] };

  const { status } = spawnSync('npm', ['run', '--silent', 'build'], { cwd: projectDir, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
  const { testFiles, tiersOf } = await import('./dist/test/tools/test-run/tiers.js');
  const { buildBookFor } = await import('./dist/test/tools/test-run/book.js');
  const { rebuildOnChange } = await import('./dist/test/tools/test-run/rebuild.js');
  const named = args.filter((arg) => arg.includes('.test.ts')).map((arg) => basename(arg).split('.')[0]);
  buildBookFor(projectDir, named);
  if (args.includes('--watch') || args.includes('-w')) rebuildOnChange(projectDir);
  // Unless files are named, only the short ones run.
  const names = named.length > 0 ? ['*'] : tiersOf([...testFiles(projectDir).keys()]).short.files;
  return {
    ...common,
    files: [...names.map((name) => `test/**/${name}.test.ts`), '!test/released/**'],
    typescript: { rewritePaths: { './': 'dist/' }, compile: false },
    watchMode: { ignoreChanges: ['dist/**/.*', 'dist/**/*.d.ts', 'dist/suite.json', 'cutcheck-report/**'] },
  };
}

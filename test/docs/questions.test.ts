/** The page about questions to the models: its modules are written, its commands run in their order, and each has to print what the page shows. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { terminal } from '../support/terminal.js';
import { withTlc, write } from '../support/with-tlc.js';

const page = readFileSync(join(packageRoot(), 'tla/README.md'), 'utf8');
const untimed = (text: string): string => text.replace(/ · [\d.]+ s$/gm, '');

withTlc('every question of the page has the answer that the page shows', async (t, folder) => {
  const env = terminal(join(folder, 'npm'));
  write(folder, Object.fromEntries([...page.matchAll(/^```tla\n(---- MODULE (\w+) [^]*?)^```$/gm)].map(([, text = '', name = '']) => [`${name}.tla`, text])));
  const steps = [...page.matchAll(/^```console\n([^]*?)^```$/gm)].flatMap(([, block = '']) => block.split(/^\$ /m).slice(1));
  t.is(steps.length, 10);
  for (const step of steps) {
    const [command = '', ...shown] = step.split('\n');
    const { stdout, stderr } = spawnSync('sh', ['-c', command], { cwd: folder, env, encoding: 'utf8' });
    t.is(untimed(stdout + stderr), untimed(shown.join('\n')), command);
  }
});

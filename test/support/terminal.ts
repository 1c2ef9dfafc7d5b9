/** A new terminal of a reader who has installed cutcheck, and the commands of a page typed into it. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { z } from 'zod';
import { packageRoot } from '../../spec/common/package-root.js';
import { blocksOf, isRun } from './page-blocks.js';

const root = packageRoot();
const { bin } = z.object({ bin: z.record(z.string(), z.string()) }).parse(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')));

/** The test `install` runs the installs with npm. `.ci/run` installs the packages of apt. */
const INSTALLS =
  /^((npm ci --include=dev && npm start|npm run prepare && npm link|npm test|npm install) +#|sudo apt-get install )/;
const NEXT_BLOCK = '<next block>';

/**
 * The environment of such a terminal. The commands are where `npm link` puts them, and nothing else of the clone is on the path.
 *
 * @param prefix a folder that stands for the global one of npm
 */
export function terminal(prefix: string): NodeJS.ProcessEnv {
  for (const folder of ['bin', 'lib/node_modules']) mkdirSync(join(prefix, folder), { recursive: true });
  symlinkSync(root, join(prefix, 'lib/node_modules/cutcheck'));
  for (const [name, file] of Object.entries(bin)) symlinkSync(join(root, file), join(prefix, 'bin', name));
  const system = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => !folder.includes('node_modules'));
  return {
    ...process.env, PATH: [join(prefix, 'bin'), ...system, '/usr/sbin'].join(delimiter), DISPLAY: '', WAYLAND_DISPLAY: '',
    npm_config_prefix: prefix, npm_config_local_prefix: undefined, npm_config_audit: 'false', npm_config_prefer_offline: 'true',
    NODE_EXTRA_CA_CERTS: process.env['CUTCHECK_TEST_CERTS'] ?? process.env['NODE_EXTRA_CA_CERTS'],
  };
}

/** Each line must end with exit code 0, or with the one that its comment names. */
function checked(line: string): string {
  const [, code = '0'] = /# exit code (\d+)/.exec(line) ?? [];
  const quoted = `'${line.replaceAll("'", "'\\''")}'`;
  return `${line}\ngot=$?; [ $got = ${code} ] || { echo "expected exit code ${code}, got $got:" ${quoted}; exit 1; }`;
}

/** Types the `sh` blocks of a page into one shell, in their order. A block that is marked `prints` has beginnings of lines that the one before must print. */
export async function follow(t: ExecutionContext, page: string, cwd: string, env: NodeJS.ProcessEnv): Promise<void> {
  const script = ['exec 2>&1'];
  const shown: string[][] = [];
  for (const block of blocksOf(page)) {
    const [, file] = /^save as (.+)$/.exec(block.mark) ?? [];
    const lines = block.text.trimEnd().split(/(?<!\\)\n/);
    if (file !== undefined) {
      mkdirSync(dirname(join(cwd, file)), { recursive: true });
      writeFileSync(join(cwd, file), block.text);
    } else if (block.mark === 'prints') {
      shown.at(-1)?.push(...lines);
    } else if (block.kind === 'sh' && isRun(block)) {
      script.push(`echo '${NEXT_BLOCK}'`, ...lines.filter((line) => !INSTALLS.test(line)).map(checked));
      shown.push([]);
    }
  }
  const { failed, said } = await new Promise<{ readonly failed: boolean; readonly said: string }>((resolve) => {
    execFile('bash', ['--noprofile', '--norc', '-c', script.join('\n')], { cwd, env, maxBuffer: 1 << 26 }, (error, stdout) => {
      resolve({ failed: error !== null, said: stdout });
    });
  });
  const printed = said.split(`${NEXT_BLOCK}\n`).slice(1);
  if (!t.false(failed, `${page}:\n${printed.at(-1) ?? said}`)) return;
  t.true(shown.length > 0, `${page} has no commands`);
  for (const [at, lines] of shown.entries()) {
    const output = printed[at] ?? '';
    t.deepEqual(lines.filter((line) => !`\n${output}`.includes(`\n${line}`)), [], `${page} shows lines that are not in:\n${output}`);
  }
}

/** Node.js ends a program whose event loop runs empty with exit code 13, and prints nothing. Our commands say so. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';

/** Loaded before a command, it makes the first thing that the command awaits stay pending. */
const STALL = `
  import { syncBuiltinESMExports } from 'node:module';
  import childProcess from 'node:child_process';
  import { Command } from '${import.meta.resolve('commander')}';
  Command.prototype.parseAsync = () => new Promise(() => {});
  childProcess.execFile = () => {};
  syncBuiltinESMExports();
`;

for (const [program, ...args] of [['cli/main', 'list'], ['cli/main', 'node'], ['models/tlc/bin/tlc', 'Spec.tla']]) {
  test(`${program} ${args.join(' ')} reports that it waits for something that cannot come`, (t) => {
    const main = join(packageRoot(), `dist/conformance/${program}.js`);
    const preload = `data:text/javascript,${encodeURIComponent(STALL)}`;
    const { status, stderr } = spawnSync(process.execPath, ['--import', preload, main, ...args], { encoding: 'utf8' });
    t.is(status, 70);
    t.regex(stderr, /^\w+: internal error: the command did not finish: its event loop ran empty/);
  });
}

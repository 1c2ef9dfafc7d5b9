/** Remote workers of distributed TLC, with a stand-in for ssh, in a network that has only loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as after } from 'node:timers/promises';
import { work } from '../../conformance/models/tlc/workers.js';
import { tlcResult } from '../../conformance/models/tlc/result.js';
import { ALONE } from '../support/only-loopback.js';
import { withNamespace, withTlc, write } from '../support/with-tlc.js';
import { COMMAND } from '../tools/kills/process.js';

/** Like sshd, it gives the command its own session, so only the end of its input signals a closed connection. */
const SSH = `#!/bin/sh
case $1 in
  nohost) echo "ssh: Could not resolve hostname nohost" >&2; exit 255;;
  alias) export SSH_CONNECTION="127.0.0.1 50000 127.0.0.2 22";;
  behind-nat) export SSH_CONNECTION="127.0.0.1 50000 192.0.2.1 22";;
  no-way-back) export SSH_CONNECTION="192.0.2.1 50000 127.0.0.2 22";;
esac
TMPDIR=$PWD/remote exec setsid --fork --wait sh -c "$2"
`;

function check(folder: string, next: string, ...args: string[]) {
  write(folder, {
    'Count.tla': `---- MODULE Count ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\n`
      + `Next == x' = ${next}\nSmall == x < 2\n====\n`,
    'Count.cfg': 'INIT Init NEXT Next', 'small.cfg': 'INIT Init NEXT Next INVARIANT Small',
    'bin/ssh': SSH, 'remote/kept': '',
  });
  chmodSync(join(folder, 'bin/ssh'), 0o755);
  const env = { ...process.env, JAVA_HOME: '', PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH'] ?? ''}` };
  const command = [process.execPath, COMMAND, 'check', 'Count.tla', '--json', ...args];
  return spawn('unshare', [...ALONE, ...command], { cwd: folder, env });
}

async function resultOf(folder: string, ...args: string[]) {
  const child = check(folder, '(x + 1) % 3', ...args);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { ...tlcResult.parse(JSON.parse(stdout)), stderr };
}

/** The command lines of the JVMs that work in this folder. */
const workersIn = (folder: string): string[] => readdirSync('/proc').flatMap((pid) => {
  try {
    return [readFileSync(`/proc/${pid}/cmdline`, 'utf8')];
  } catch {
    return [];
  }
}).filter((line) => line.startsWith('java\0') && line.includes(join(folder, 'remote')));

async function until(condition: () => boolean): Promise<boolean> {
  for (let waits = 0; !condition() && waits < 1_200; waits += 1) await after(50);
  return condition();
}

withNamespace('an alias works, and a lost worker is reported at once and in the result', async (t, folder) => {
  const lost = 'lost the worker on nohost: ssh: Could not resolve hostname nohost';
  const holds = await resultOf(folder, '--distributed', 'alias,nohost');
  t.like(holds, { verdict: 'holds', distinct: 3, stderr: `cutcheck: ${lost}\n` });
  t.deepEqual(holds.warnings, [lost]);
  const violated = await resultOf(folder, '--distributed', 'alias,nohost', '--config', 'small.cfg');
  t.like(violated, { verdict: 'violated', checked: ['Small'] });
  t.deepEqual(violated.warnings, [lost]);
  t.deepEqual(readdirSync(join(folder, 'remote')), ['kept']);
});

withNamespace('a worker that cannot join is given up with the reason, and killed', async (t, folder) => {
  const { verdict, problem, warnings } = await resultOf(folder, '--distributed', 'behind-nat,unknown,no-way-back');
  t.is(verdict, 'broken');
  t.regex(problem ?? '', /^no worker is left/);
  const reasonOn = (host: string): string => warnings.find((one) => one.includes(` ${host}: `)) ?? '';
  t.regex(reasonOn('behind-nat'), /the server cannot reach it .*192\.0\.2\.1/);
  t.regex(reasonOn('unknown'), /the server cannot reach it .*Unknown host: unknown/);
  t.regex(reasonOn('no-way-back'), /it cannot reach the server at localhost:/);
  t.deepEqual(workersIn(folder), []);
});

/** Replaces TLC's server by the file `server-output`, and runs everything else on the real Java. */
const JAVA = `#!/bin/sh
case "$*" in *".TLCServer "*) exec cat "$(dirname "$0")/server-output";; esac
PATH=\${PATH#*:}
exec java "$@"
`;

withNamespace('a search is repeated locally if a late worker has crashed the server', async (t, folder) => {
  const message = (code: number, kind: number, body: string) =>
    `@!@!@STARTMSG ${code}:${kind} @!@!@\n${body}\n@!@!@ENDMSG ${code} @!@!@\n`;
  const resultAfter = (output: string, config: string) => {
    write(folder, { 'bin/java': JAVA, 'bin/server-output': output });
    chmodSync(join(folder, 'bin/java'), 0o755);
    return resultOf(folder, '--distributed', 'localhost', '--config', config);
  };
  const crash = message(1000, 1, ': Cannot read the array length because "this.states" is null');
  const trace = message(2121, 1, 'The behavior up to this point is:')
    + message(2217, 4, '1: <Initial predicate>\nx = 2');
  t.like(await resultAfter(trace + crash, 'small.cfg'), { verdict: 'violated', violated: { name: 'Small' } });
  const holds = await resultAfter(crash, 'Count.cfg');
  t.like(holds, { verdict: 'holds', distinct: 3 });
  t.regex(holds.warnings.join(), /repeated locally/);
  const disagreement = await resultAfter(trace + crash, 'Count.cfg');
  t.regex(disagreement.problem ?? '', /the ordinary run found none/);
  t.like(await resultAfter(message(1000, 1, 'disk full'), 'Count.cfg'), { verdict: 'broken', problem: 'disk full' });
});

for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
  withNamespace(`no remote worker outlives a search that ${signal} ends`, async (t, folder) => {
    const child = check(folder, 'x + 1', '--distributed', 'alias');
    t.teardown(() => { child.kill('SIGKILL'); });
    t.true(await until(() => workersIn(folder).length === 1));
    child.kill(signal);
    await once(child, 'exit');
    t.true(await until(() => workersIn(folder).length === 0));
    t.true(await until(() => readdirSync(join(folder, 'remote')).length === 1));
  });
}

withTlc('a login or a registration that a firewall stalls is given up', async (t, folder) => {
  write(folder, { 'tlc.jar': 'bytes' });
  const reasonAfter = async (script: string): Promise<string> => (await work('127.0.0.2', {
    java: 'java', jar: join(folder, 'tlc.jar'), folder, server: 'here', port: 1, threads: 1, patienceMs: 2_000,
    shell: ['sh', '-c', `${script}; exec sleep 600`], signal: new AbortController().signal,
  })).told;
  const started = 'echo cutcheck: starting Java';
  t.regex(await reasonAfter('true'), /the login took more than 2 s/);
  t.regex(await reasonAfter(started), /it cannot reach the server at here:1/);
  t.regex(await reasonAfter(`${started}; echo TLC worker with 1 threads ready at`), /the server did not reach it/);
});

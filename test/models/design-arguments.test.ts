/** The commands of the design map, and the answers of TLC for a rule that deadlocks and one that is masked. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { MODULES } from '../../conformance/models/models.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { designArguments } from '../../spec/design-arguments.js';
import { withTlc, write } from '../support/with-tlc.js';
import { COMMAND } from '../tools/kills/process.js';

const read = (name: string) => readFileSync(join(MODULES, name), 'utf8');

function run(command: string, ...options: string[]) {
  const [, name = '', ...args] = command.replaceAll("'", '').split(' ');
  return spawnSync(process.execPath, [COMMAND, name, ...options, ...args], { cwd: packageRoot(), encoding: 'utf8' });
}

for (const { claim, damage } of designArguments) {
  const { command, violates } = damage;
  if (command.startsWith('cutcheck model ')) {
    withTlc(`${claim}: TLC shows the damage`, async (t) => {
      const { status, stdout, stderr } = run(command);
      t.is(status, 1, stderr);
      t.regex(stdout, new RegExp(`: breaks ${violates} in \\d+ steps\n${violates} requires: \\w`));
    });
    continue;
  }
  test.serial(`${claim}: the suite shows the damage`, (t) => {
    const out = mkdtempSync(join(tmpdir(), 'cutcheck-argument-'));
    t.teardown(() => rmSync(out, { recursive: true, force: true }));
    t.is(run(command, '--out', out).status, 1);
    const { failures } = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'));
    t.true(failures.some(({ check }: { check: string }) => check === violates));
  });
}

withTlc('cutover does not state gate-opens, and still finds the deadlock without source-exempt', async (t) => {
  const { status, stdout } = run('cutcheck model cutover --drop source-exempt --bound terms=1 calls=1');
  t.is(status, 1);
  t.regex(stdout, /a deadlock\.\nbarrier, repaired without source-exempt: breaks gate-opens/);
});

withTlc('without drain the design holds, and the answer has a command that fails', async (t) => {
  const { status, stdout } = run('cutcheck model barrier --drop drain --bound terms=1 calls=1 crashes=0');
  t.is(status, 0);
  t.regex(stdout, /holds in all .*\nchecked: .*I1, .*\nnot checked: .*gate-opens[^]*\ndrain is masked/);
  const failing = run(stdout.trimEnd().split('\n').at(-1)?.trim() ?? '');
  t.is(failing.status, 1);
  t.regex(failing.stdout, /breaks I1 in 8 steps/);
});

withTlc('in plain TLC, both models of the barrier deadlock without the exemption', async (t, folder) => {
  // `LeaderServes` would end the search before TLC gets to the deadlock.
  const edited = read('Barrier.cfg').replace('SourceExempt = TRUE', 'SourceExempt = FALSE');
  write(folder, { 'edited.cfg': edited.replace('INVARIANT LeaderServes', '') });
  for (const [module, config] of [
    ['QuiescenceBarrier.tla', join(MODULES, 'NoExemption.cfg')], ['Barrier.tla', join(folder, 'edited.cfg')],
  ] as const) {
    const { verdict, trace } = await runTlc({ module: join(MODULES, module), config, small: true });
    t.deepEqual([verdict, trace?.lasso?.kind], ['violated', 'stuttering'], module);
  }
});

withTlc('a trace of DispatchSafety names its actions', async (t, folder) => {
  write(folder, { 'DispatchSafety.tla': read('DispatchSafety.tla').replace('i > recorded[n]', 'i >= recorded[n]') });
  const module = join(folder, 'DispatchSafety.tla');
  const { trace } = await runTlc({ module, config: join(MODULES, 'DispatchSafety.cfg'), small: true });
  t.deepEqual(trace?.states.slice(1).map(({ action }) => action), ['Propose', 'CommitStep', 'ApplyStep', 'ApplyStep']);
});

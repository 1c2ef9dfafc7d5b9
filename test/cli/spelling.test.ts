/** A mistake on the command line either works, or gets the nearest valid spelling. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { SUMMARIES } from '../../conformance/cli/help.js';
import { raceProblemName } from '../../conformance/driver/events.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { suiteOfPatterns } from '../../conformance/suite/tables/subset.js';
import { cutcheck } from '../support/command.js';

const cwd = mkdtempSync(join(tmpdir(), 'cutcheck-spelling-'));
test.after.always(() => rmSync(cwd, { recursive: true, force: true }));

const typed = (line: string) => cutcheck(line.split(' '), { cwd });

test.serial('an unknown name or a misplaced option gets the nearest valid spelling', async (t) => {
  const hints = {
    'rnu': 'nearest: run',
    'verify x': 'nearest: trace verify',
    'run --profil proposal': 'nearest: --profile',
    'run --profile=propsal': 'nearest: proposal',
    'run --profile published': 'nearest: proposal',
    'run --design upstrem': 'nearest: upstream',
    'run --milestone 6e2': 'nearest: 6E-2',
    'run --drop drain': 'it belongs to "cutcheck model"',
    '--profile proposal explore': 'put it after the command: cutcheck explore --profile',
    'run --run h1': 'nearest: holes/h1,',
    'run --run barier/*': 'nearest: barrier,',
    'run --run 6E-2/barrier-2-drain': '"clause:6E-2/barrier-2-drain" matches',
    'run --run clause:6E-2/barier-2-drain': 'nearest: clause:6E-2/barrier-2-drain,',
    'run --run none -- adapter --milestone 6E-1': '--milestone goes to the adapter',
    'run --run H2-new-leader': 'nearest: holes/h2,',
    'run --run H6': 'nearest: holes/h6-answer,',
    'run --run H22': 'nearest: clause:6E-2/proposal-resolved-once',
    'model cutover --profile proposal': 'nearest: --design',
    'model tla/LeaderChange.cfg': 'nearest: QuiescenceBarrier/LeaderChange',
    'model Barrier.cfg': 'nearest: barrier/repaired',
    'model Mine.cfg': 'cutcheck check SPEC.tla --config FILE',
    'model barier': 'nearest: barrier,',
    'model barrier --drop drian': 'nearest: drain,',
    'model cutover --bound node=3': 'nearest: nodes,',
    'model barrier --property gate-open': 'nearest: gate-opens,',
    'admin statsu': 'nearest: status',
    'group data --design upstrem': 'nearest: upstream',
  };
  for (const [line, hint] of Object.entries(hints)) {
    const { code, stderr } = await typed(line);
    t.is(code, 2, line);
    t.true(`${stderr.trimEnd()},`.includes(hint), `${line}: ${stderr}`);
  }
});

test.serial('a name that resembles none gets no suggestion', async (t) => {
  const lines =
    ['version', 'run --colour', 'run --profile strict', 'explain banana', 'show base/banana', 'list banana'];
  for (const line of lines) {
    const { code, stderr } = await typed(line);
    t.is(code, 2, line);
    t.notRegex(stderr, /nearest|undefined/);
  }
});

test.serial('list takes the patterns of --run', async (t) => {
  const ids = async (patterns: string): Promise<string[]> =>
    (JSON.parse((await typed(`list --json ${patterns}`)).stdout) as { id: string }[]).map(({ id }) => id);
  t.deepEqual(await ids('holes/h2 syncs/side*'), ['holes/h2/no-replica-halts', 'syncs/sidecar']);
  t.true((await ids('clause:repair/no-halt')).includes('invariants/i2-no-halt'));
  t.deepEqual(await ids('--profile safety safety/leader/unapplied'), ['safety/leader/unapplied']);
  t.regex((await typed('list tables/wiats')).stderr, /nearest: tables\/waits/);
  const cell = 'tables/waits/call-draining/retry';
  const written = loadSuite();
  const added = suiteOfPatterns(written, ['holes/h2', `${cell}/*`]).scenarios.slice(written.scenarios.length);
  t.deepEqual(added.map(({ scenario }) => scenario.id), [cell]);
});

test.serial("explain knows the driver's checks, the capabilities and the problems of races", async (t) => {
  for (const name of ['adapter/keeps-running', 'adapter/finishes-scenarios', 'disk.dir', ...raceProblemName.options]) {
    const { code, stdout } = await typed(`explain ${name}`);
    t.is(code, 0, name);
    t.notRegex(stdout, /in a race:$/m);
  }
});

test.serial('--design and --composition are one option, and names ignore case', async (t) => {
  t.is((await typed('run --run holes/h1 --slow 20')).code, 0);
  t.is((await typed('run --run holes/h1 --slow 20 --design Proposal')).code, 1);
  const config = await typed('model barrier --design proposal --config');
  t.deepEqual(await typed('model Barrier --composition proposal --config'), config);
  t.notDeepEqual(await typed('model barrier --config'), config);
});

test.serial('help fits in 100 columns', async (t) => {
  for (const command of ['', ...Object.keys(SUMMARIES), 'admin client', 'trace verify']) {
    const { stdout } = await typed(`${command} --help`.trim());
    t.regex(stdout, /^Usage: /);
    // A long path cannot be wrapped.
    t.deepEqual(stdout.split('\n').filter((line) => line.length > 100 && line.trim().includes(' ')), [], command);
  }
});

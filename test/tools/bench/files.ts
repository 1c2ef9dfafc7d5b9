/** What large files of users cost: exported logs and calls for `cutcheck audit`, and a long scenario. Each is judged in a process of its own. */
import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { table } from './figures.js';

const CUTOVER = 1_000;
const TOLD = 'cutcheck-bench:';
/** Runs in the process that is measured: its processor time in seconds, and the most memory that it had in MB. */
const TELL = `process.on('exit', () => { const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage(); console.error('${TOLD}' + JSON.stringify([(userCPUTime + systemCPUTime) / 1e6, maxRSS / 1024])); });`;

const entry = (at: number): object => at < CUTOVER ? { index: `${at}`, term: '2', form: 'plain' } : at === CUTOVER ? { index: `${at}`, term: '2', form: 'cutover' }
  : { index: `${at}`, term: '2', form: 'sealed', keyId: 2, nonce: `d4c0${at.toString(16).padStart(20, '0')}` };
/** Each value is written, and then read. */
const call = (at: number): object => ({ key: `k${Math.floor(at / 2) % 1_000}`, does: at % 2 === 0 ? 'write' : 'read', value: `v${Math.floor(at / 2)}`, start: at * 10, end: at * 10 + 5 });

function lines(path: string, count: number, line: (at: number) => object): string {
  const file = openSync(path, 'w');
  for (let from = 0; from < count; from += 10_000) writeSync(file, Array.from({ length: Math.min(10_000, count - from) }, (_, at) => `${JSON.stringify(line(from + at))}\n`).join(''));
  closeSync(file);
  return path;
}

/** Writes, commits and applies in turn. */
function scenario(folder: string, steps: number): string {
  const turns = [{ op: 'append', entries: ['write'] }, { op: 'commit', to: 'last' }, { op: 'apply' }];
  mkdirSync(join(folder, 'mine'), { recursive: true });
  writeFileSync(join(folder, 'mine/long.json'), JSON.stringify({
    $schema: 'urn:cutcheck:schema:scenario:1', id: 'mine/long', title: 'many writes', level: 'L1', since: '0.1.0', keys: { storage: 7, raft: 8 },
    entries: { boot: { plain: { bootstrap: { storage: 'storage', raft: 'raft', writers: [{ key: 'raft', node: 'n1', epoch: 0 }] } } }, write: { plain: { text: 'a value' } } },
    steps: [{ on: 'n1', op: 'open' }, { on: 'n1', op: 'append', entries: ['boot'] }, ...Array.from({ length: steps - 3 }, (_, at) => ({ on: 'n1', ...turns[at % turns.length] })),
      { on: 'n1', op: 'state', checks: [{ check: 'runs', clause: 'base/applied-index', says: 'it runs', expect: { ok: { wrap: false } } }] }],
  }));
  return folder;
}

/** @returns seconds of processor time, and MB of memory */
function measured(args: readonly string[]): readonly [string, string] {
  const { status, stderr } = spawnSync(process.execPath, ['--import', `data:text/javascript,${encodeURIComponent(TELL)}`, join(packageRoot(), 'dist/conformance/cli/main.js'), ...args], { encoding: 'utf8' });
  const told = stderr.split('\n').findLast((line) => line.startsWith(TOLD));
  if (status !== 0 || told === undefined) throw new Error(`cutcheck ${args.join(' ')} ended with ${status}: ${stderr}`);
  const [seconds = NaN, memory = NaN] = JSON.parse(told.slice(TOLD.length)) as number[];
  return [seconds.toFixed(1), memory.toFixed(0)];
}

export function benchFiles(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  try {
    const sizes = [10_000, 100_000, 1_000_000];
    const logs = sizes.map((count) => [`${count} log entries`, ...measured(['audit', lines(join(home, 'log.jsonl'), count, (at) => entry(at + 1))])]);
    const calls = sizes.map((count) => [`${count} calls of clients`, ...measured(['audit', lines(join(home, 'calls.jsonl'), count, call)])]);
    const scenarios = [1_000, 2_000, 4_000].map((steps) => [`a scenario of ${steps} steps`, ...measured(['run', '--scenarios', scenario(join(home, 'own'), steps), '--run', 'extra/**', '--out', join(home, 'report')])]);
    console.log('\nLarge files, each in a process of its own');
    table(['', 'CPU time, s', 'peak memory, MB'], [...logs, ...calls, ...scenarios]);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
  return Promise.resolve();
}

/** A store of shell commands that keeps its values in files, for the tests of `cutcheck rehearse`. */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { COMMAND } from '../tools/kills/process.js';
import type { Rehearsal } from '../../conformance/rehearse/report/schema.js';

export const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));

/** All nodes are one: a file for each key, and a log that is plaintext until the cutover. */
export const TOY = {
  name: 'toy', nodes: 1, ready_text: 'ready',
  before: 'echo n1 > {home}/leads',
  start: 'echo ready {port}; touch {dir}/log; exec sleep 1000',
  // Each write has its own temporary file. Otherwise one client could rename what another has just truncated.
  write: 'test -e {home}/cut || echo {value} >> {home}/n1/log; '
    + 'echo {value} > {home}/{key}.$$ && mv {home}/{key}.$$ {home}/{key}',
  read: 'cat {home}/{key} 2>/dev/null || true',
  cutover: 'touch {home}/cut', leader: 'cat {home}/leads', lead: 'true', log_files: ['log'],
  log: `echo '{"index":1,"form":"plain"}'; echo '{"index":2,"form":"cutover"}'; echo '{"index":3,"form":"sealed","nonce":"01"}'`,
};

export interface Ran { readonly code: number | null; readonly output: string; readonly report: Rehearsal }

/** Rehearses it, with these faults. */
export function start(name: string, file: object, faults = 'none', more: readonly string[] = ['--no-repeat'], env: NodeJS.ProcessEnv = {}): { readonly ran: Promise<Ran>; readonly kill: (signal?: NodeJS.Signals) => void; readonly temporary: string; readonly out: string } {
  const path = join(home, `${name}.json`);
  const [out, temporary] = [join(home, `${name}-out`), mkdtempSync(join(home, 'tmp-'))];
  writeFileSync(path, JSON.stringify(file));
  const child = spawn(process.execPath, [COMMAND, 'rehearse', path, '--faults', faults, '--seed', '1', '--out', out, ...more], { env: { ...process.env, ...env, TMPDIR: temporary }, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text: string) => { output += text; });
  return {
    temporary, out, kill: (signal = 'SIGINT') => child.kill(signal),
    ran: new Promise((resolve) => {
      child.once('close', (code) => {
        const report = existsSync(join(out, 'report.json')) ? JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Rehearsal : {} as Rehearsal;
        resolve({ code, output, report });
      });
    }),
  };
}

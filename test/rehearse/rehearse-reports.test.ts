/** What a rehearsal hears from the program of its user, and what it leaves for the programs of others. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { Cluster } from '../../conformance/rehearse/cluster/cluster.js';
import { Crashes } from '../../conformance/rehearse/cluster/crashes.js';
import { Processes } from '../../conformance/rehearse/cluster/processes.js';
import { writeReports } from '../../conformance/rehearse/report/report.js';
import type { Rehearsal } from '../../conformance/rehearse/report/schema.js';
import { storeOf } from '../../conformance/rehearse/clients/store.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
const processes = new Processes(home);
test.after.always(() => {
  processes.end();
  rmSync(home, { recursive: true, force: true });
});

const refused: string[] = [];

/** A store with a program for its calls. */
function programmed(name: string, program: string, more: object = {}, run?: (command: string) => Promise<object>): ReturnType<typeof storeOf> {
  writeFileSync(join(home, name), `process.stdin.setEncoding('utf8').on('data', (text) => { for (const line of text.split('\\n')) if (line !== '') { const call = JSON.parse(line); ${program} } });`);
  const file = { client: `exec ${process.execPath} ${join(home, name)}`, ...more };
  return storeOf({ file, members: [], crashes: new Crashes(() => {}), beginningWith: () => ({}), run, start: (command: string) => processes.start(command) } as unknown as Cluster, (said) => refused.push(said));
}

test('a program for many calls may be one for which U+2028 ends a line, and may answer with it', async (t) => {
  const store = programmed('lines.cjs', "console.log(JSON.stringify({ id: call.id, ok: !line.includes('\\u2028'), value: 'a\\u2028b' }));");
  t.true(await store.write('k', 'one\u2028two'));
  t.is(await store.read('k'), 'a\u2028b');
});

test('a program may leave calls to the commands of the file, and what it says of failed calls is heard', async (t) => {
  const asked: string[] = [];
  const run = (command: string): Promise<object> => { asked.push(command); return Promise.resolve({ code: 0, stdout: 'n2\n', output: '', late: false }); };
  const answers = "const said = call.write ? { ok: false, error: 'disk full' } : call.read ? { ok: true, value: 'v' } : { ok: false, unsupported: true }; console.log(JSON.stringify({ id: call.id, ...said }));";
  const commands = { write: 'write', cutover: 'cut', leader: 'who', lead: 'hand over' };
  const some = programmed('some.cjs', answers, commands, run);
  t.deepEqual([await some.read('k'), await some.write('k', 'v'), await some.cutover(), await some.leader()], ['v', false, { done: true, said: 'exit code 0: it has printed nothing', stdout: 'n2\n', output: '' }, 'n2'] as unknown[]);
  t.deepEqual([asked, refused], [['cut', 'who'], ['disk full']]);
  const reads = programmed('reads.cjs', answers, { ...commands, client_for: ['read'] }, run);
  t.deepEqual([await reads.write('k', 'v'), asked.at(-1)], [true, 'write']);
});

const round: Rehearsal['rounds'][number] = {
  fault: 'none', seed: 1, steps: [], verdict: 'nonconformant', checks: [{ check: 'history', verdict: 'failed', what: 'k1 was lost' }], events: [], longest_gap_ms: null, again: 'cutcheck rehearse',
};
const report: Rehearsal = { schema: 1, version: '1', started: '2026-01-01T00:00:00Z', duration_ms: 1, name: 'toy', seed: 1, verdict: 'not-driven', problem: 'n1 has ended', not_tested: [], rounds: [round] };

test('junit.xml says why in the element too, where some CI systems look for it', (t) => {
  writeReports(home, report, []);
  const xml = readFileSync(join(home, 'junit.xml'), 'utf8');
  t.regex(xml, /<failure [^>]*>\s*<!\[CDATA\[k1 was lost\nagain: cutcheck rehearse\]\]>/);
  t.regex(xml, /<failure [^>]*>\s*<!\[CDATA\[n1 has ended\]\]>/);
});

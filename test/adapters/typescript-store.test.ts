/** The example store in TypeScript, and the kit's level L2 under it. The tutorial's test runs the whole suite on it. */
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { placesOf } from '../../conformance/cli/book.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { scenariosOfTest } from '../../spec/design-names.js';
import { VERIFICATION_ITEMS } from '../../spec/verification.js';
import { cutcheck } from '../support/command.js';
import { linkPackages } from '../support/example-project.js';
import { judge } from '../support/judge.js';
import { example, home, type Edit } from '../support/stores.js';
import { EXAMPLE } from '../tools/tutorial-pages.js';
import { root, run } from './kits/tools.js';

test('the example passes the type checker', (t) => {
  const project = join(home, 'example');
  t.is(run('cutcheck', ['init', 'typescript', project, '--example']).status, 0);
  linkPackages(project);
  const { status, stdout } = run('tsc', ['--noEmit'], project);
  t.is(status, 0, stdout);
});

test.serial('every TypeScript project of init pins the compiler of these tests', async (t) => {
  const version = run('tsc', ['--version']).stdout.replace('Version', '').trim();
  for (const flags of [[], ['--example'], ['--tutorial'], ['--profile', 'safety']]) {
    const project = mkdtempSync(join(home, 'pinned-'));
    await cutcheck(['init', 'typescript', project, ...flags]);
    const manifest: unknown = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
    t.like(manifest, { devDependencies: { typescript: version } }, flags.join(' '));
  }
});

/** Runs some checks on a copy of the compiled example with edits, and returns the required clauses that fail. */
async function failedClauses(t: ExecutionContext, profile: Profile, checks: string[], edits: readonly Edit[] = []) {
  const { summary, failures } = await judge(example, edits, checks, { profile });
  t.true(summary.passed + summary.failed > 0, 'no check ran');
  t.log(failures.map(({ check, expected, got }) => `${check}: expected ${expected}, got ${got}`).join('\n'));
  return [...new Set(failures.filter(({ required }) => required).map(({ clause }) => clause))];
}

test.serial("the example plays and passes a scenario of each of the design's 16 tests", async (t) => {
  const { scenarios } = loadSuite();
  // The example serves only the cutover RPC, and this scenario calls the others too.
  const playable = scenarios.filter(({ scenario }) => scenario.id !== 'admin/call-on-a-follower');
  t.is(VERIFICATION_ITEMS.length, 16);
  t.deepEqual(VERIFICATION_ITEMS.filter((name) => scenariosOfTest(name, playable).length === 0), []);
  const ids = [...new Set(VERIFICATION_ITEMS.flatMap((name) => scenariosOfTest(name, playable)))];
  const report = await judge(example, [], ids, { profile: 'proposal' });
  t.like(report, { verdict: 'conformant', scenarios: { run: ids.length, passed: ids.length } });
});

test.serial("a follower that answers the RPC with success fails the design's test of a follower", async (t) => {
  const selection = scenariosOfTest('TestEnableRaftEnvelope_FollowerForwardsToLeader', loadSuite().scenarios);
  const method = 'async enableRaftEnvelope(request, call) {';
  const success: Edit = ['6E-1/enable-raft-envelope.js', method, `${method}
    try { this.node.engine.checkLeads(); }
    catch { return { index: 1n, wasAlreadyActive: false, capabilitySummary: [] }; }`];
  t.true((await failedClauses(t, 'proposal', selection, [success])).includes('6E-1/follower-call'));
});

const LOST_TERM = 'barrier/term-lost-at-each-phase/lost-when-proposed';
const TICKETS = 'intake/what-callers-are-told/*';

test.serial('the example is honest about outcomes, so the mistakes below fail for their own reason', async (t) => {
  // These two invariants show H1, which the example has: a follower does not turn its wrap switch on.
  const flawOfTheDesign = ['repair/applied-means-sealing', 'repair/ok-means-writable'];
  t.deepEqual(await failedClauses(t, 'repaired', [LOST_TERM, TICKETS]), flawOfTheDesign);
});

test.serial('a cutover that reports success after losing its term fails', async (t) => {
  const success: Edit = ['6E-1/cutover-entry.js', 'await proposal.applied();',
    'try { await proposal.applied(); } catch { return node.log.last; }'];
  t.true((await failedClauses(t, 'repaired', [LOST_TERM], [success])).includes('repair/honest-outcomes'));
});

test.serial('a store that calls an appended entry lost fails', async (t) => {
  const definite: Edit = ['base/engine.js', 'throw new Unknown(', 'throw new StoreError("not-leader", '];
  t.true((await failedClauses(t, 'repaired', [LOST_TERM], [definite])).includes('repair/honest-outcomes'));
});

test.serial('a store that still proposes a cancelled write fails', async (t) => {
  const deaf: Edit = ['base/engine.js', 'encodeProposal({ id, payload }), signal)', 'encodeProposal({ id, payload }))'];
  t.true((await failedClauses(t, 'proposal', [TICKETS], [deaf])).includes('6E-2/proposal-resolved-once'));
});

test.serial('the kit waits for file operations of the store, and identifies a call by a derived signal', async (t) => {
  const propose = 'const { index } = await this.raft.propose(encodeProposal({ id, payload }), signal);';
  const slow: Edit = ['base/engine.js', propose, `
    for (let count = 0; count < 20; count += 1) await (await import('node:fs/promises')).readFile('package.json');
    signal = AbortSignal.any([signal]);
    ${propose}`];
  const preload: Edit = ['adapter.js', 'await serve(', "await import('node:fs/promises');\nawait serve("];
  t.deepEqual(await failedClauses(t, 'proposal', ['barrier/six-steps/*', TICKETS], [slow, preload]), []);
});

test('the example keeps to 100 columns, and imports nothing of the reference beyond the earlier stages', (t) => {
  const folder = join(root, EXAMPLE);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  t.true(files.length > 15);
  for (const file of files) {
    const source = readFileSync(join(folder, file), 'utf8');
    t.deepEqual(source.split('\n').filter((line) => line.length > 100), [], file);
    const paths = [...source.matchAll(/ from 'cutcheck([^']*)'/g)].map(([, path = '']) => path);
    t.deepEqual(paths.filter((path) => !/^\/(base\/(?!apply-entries)|ports\/|spec\/reasons$)/.test(path)), [], file);
  }
});

test('--example and --tutorial are refused for another language or profile, and nothing is written', (t) => {
  const parent = mkdtempSync(join(home, 'refused-'));
  for (const [language, ...more] of [['go'], ['python'], ['typescript', '--profile', 'safety']]) {
    const { status, stderr } = run('cutcheck', ['init', language ?? '', 'project', '--example', ...more], parent);
    t.is(status, 2);
    t.regex(stderr, /--example/);
  }
  for (const [language, ...more] of [['go'], ['typescript', '--example']]) {
    const { status, stderr } = run('cutcheck', ['init', language ?? '', 'project', '--tutorial', ...more], parent);
    t.is(status, 2);
    t.regex(stderr, /--tutorial/);
  }
  t.deepEqual(readdirSync(parent), []);
  t.regex(run('cutcheck', ['init', '--help']).stdout, /typescript +level L2[^]*python +level L1/);
});

test('the names of merged guides lead to their text in the book', (t) => {
  t.deepEqual(placesOf('go', home), ['docs/adapter-guide.html']);
  t.deepEqual(placesOf('own-formats', home), ['docs/adapter-guide.html#your-own-entry-format']);
  t.regex(readFileSync(join(root, 'docs/adapter-guide.md'), 'utf8'), /^### Your own entry format$/m);
});

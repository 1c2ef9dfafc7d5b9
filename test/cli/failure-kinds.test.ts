/** Each kind of failure, as a user meets it: the printed commands run as they stand, and the report opens. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import type { Browser, Locator, Page } from 'playwright-core';
import { report as reportSchema, type CauseReport, type Report } from '../../conformance/driver/report-schema.js';
import { rangeLabel } from '../../conformance/shared/step-range.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { open, overhang, turn, withBrowser } from '../support/browser.js';
import { mutantCommand } from '../support/bundled-adapters.js';
import { cutcheck } from '../support/command.js';
import { RACES, withWindow } from '../support/go-races.js';
import { built, example, EXAMPLE_ADAPTER, preemptibleGoStore, type Edit } from '../support/stores.js';
import { testNeeding } from '../support/with-program.js';

const has = (bug: string): string => `(process.env.BUG === '${bug}')`;
const before = (file: string, text: string, code: string): Edit => [file, text, `${code} ${text}`];
const BUGS: readonly Edit[] = [
  before('6E-2/barrier.js', 'coordinator.wrapOnPropose = true', `if (!${has('switch')})`),
  before('6E-2/intake-gate.js', 'const proposal = propose();', `if ${has('gap')} await new Promise(setImmediate);`),
  before('base/encryption.js', 'this.noncesUsed += 1n;', `if ${has('nonce')} this.noncesUsed = 0n;`),
  before('base/encryption.js', 'return raftUnwrap(', `if ${has('unwrap')} throw new Error('no key');`),
  before('base/disk.js', 'place.sync ?', `!${has('sync')} &&`),
  ['6E-1/cutover-entry.js', '|| isReplay)', `|| (isReplay && !${has('row')}))`],
  ['adapter.js', '=> takeSnapshot(node)', `=> {
    if ${has('throw')} throw new TypeError('no snapshot');
    if ${has('hang')} Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    return takeSnapshot(node);
  }`],
];

interface Kind {
  /** The adapter with the bug, and without it. */
  readonly faulty: readonly string[];
  readonly fixed: readonly string[];
  readonly options: string;
  /** The case of its first cause. */
  readonly shown: RegExp;
  /** A command that must work. */
  readonly needs?: readonly [program: string, argument: string];
  readonly replays?: false;
  readonly plays?: false;
  /** What the first cause expects, and what the player must therefore not say. */
  readonly broken?: readonly [expected: RegExp, claim: RegExp];
}

const exampleWith = (bug: string, options: string) => ({
  faulty: ['env', `BUG=${bug}`, ...EXAMPLE_ADAPTER], fixed: EXAMPLE_ADAPTER, options: `--profile proposal ${options}`,
});
const REFERENCE = [process.execPath, join(packageRoot(), 'dist/conformance/adapters/reference/main.js')];
const CELL = 'tables/waits/call-draining/retry';

const KINDS: Readonly<Record<string, Kind>> = {
  'vector': {
    faulty: mutantCommand('proposal-version-ignored'), fixed: REFERENCE, options: '--run proposal-envelope',
    shown: /^proposal-envelope\//, replays: false, plays: false,
  },
  'written scenario': { ...exampleWith('switch', '--run barrier/six-steps'), shown: /^barrier\/six-steps$/ },
  'cell': { ...exampleWith('switch', `--run ${CELL}`), shown: /^tables\// },
  'invariant': { ...exampleWith('nonce', `--run ${CELL} --run cutover/recorded`), shown: /^tables\// },
  'race': { ...exampleWith('gap', '--run race/write-x-cutover'), shown: /^race\//, plays: false },
  'preemption': {
    get faulty() { return built(preemptibleGoStore, withWindow('', RACES['counts a write late'])).command; },
    get fixed() { return built(preemptibleGoStore).command; },
    options: '--profile proposal --run preempt/write-x-cutover', shown: /^preempt\//, plays: false,
    needs: ['go', 'version'],
  },
  'history': {
    ...exampleWith('unwrap', '--run cutover/recorded'), shown: /^explored\/seed-/, replays: false, plays: false,
  },
  'crash': {
    ...exampleWith('row', '--crash sidecar.written --run cutover/recorded'), shown: /@sidecar\.written#/,
    broken: [/^registry\[\d\] as without the crash/, /Holds: Applying the cutover entry registers its proposer/],
  },
  'fsync': {
    ...exampleWith('sync', '--strace --run cutover/recorded --run start/applies-nothing'),
    shown: /^strace$/, replays: false, plays: false, needs: ['strace', '--version'],
  },
  'exception': { ...exampleWith('throw', '--run snapshot/before-replay'), shown: /^snapshot\// },
  'hang': { ...exampleWith('hang', '--run snapshot/before-replay --slow 1'), shown: /^snapshot\// },
  'scenario of the user': { ...exampleWith('switch', '--scenarios own --run extra'), shown: /^extra\// },
};

const { folder } = built(example, BUGS);
const SIX_STEPS = 'barrier/six-steps.json';
mkdirSync(join(folder, 'own/barrier'), { recursive: true });
writeFileSync(join(folder, 'own', SIX_STEPS), readFileSync(join(packageRoot(), 'conformance/scenarios', SIX_STEPS)));

for (const [name, kind] of Object.entries(KINDS)) {
  const title = `a failed ${name} can be repeated, looked up and opened`;
  if (kind.needs !== undefined && spawnSync(kind.needs[0], [kind.needs[1]]).status !== 0) {
    testNeeding(kind.needs[0], false)(title, (t) => t.fail());
    continue;
  }
  withBrowser(title, async (t, browser) => {
    const { code, stdout, stderr } = await failingRun(kind, name === 'history');
    t.is(code, 1, stdout + stderr);
    const report = reportIn('first');
    const cause = report.causes?.[0] as CauseReport;
    t.regex(cause.case, kind.shown);
    if (kind.broken !== undefined) t.regex(cause.expected, kind.broken[0]);
    for (const output of [stdout, read('first/junit.xml')]) {
      t.true(output.includes(`again: ${cause.again}`), output);
      t.is(output.includes(`replay: ${cause.replay}`), kind.replays ?? true, output);
    }
    await checkAgain(t, kind, cause);
    if (cause.replay !== undefined) await checkReplay(t, kind, cause, cause.replay);
    await checkNames(t, report, cause);
    await checkPage(t, browser, kind, cause);
  });
}

const run = (...args: readonly string[]) => cutcheck(args, { cwd: folder, input: '\n'.repeat(500) });
const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
const reportIn = (out: string): Report => reportSchema.parse(JSON.parse(read(`${out}/report.json`)));

/** The arguments of a printed command, as a shell splits them. */
const pasted = (line: string): string[] =>
  execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { cwd: folder, encoding: 'utf8' }).split('\n').slice(1, -1);

const afterFix = (line: string, { faulty, fixed }: Kind): string[] =>
  [...pasted(line).slice(0, -faulty.length), ...fixed];

/** Only a whole run and `--last-failed` play histories, so the latter gets a report that names one. */
async function failingRun({ options, faulty }: Kind, isHistory: boolean) {
  const target = ['--out', 'first', '--', ...faulty];
  const result = await run('run', '--slow', '10', '--jobs', '1', ...options.split(' '), ...target);
  if (!isHistory) return result;
  const report = reportIn('first');
  const failure = report.failures.find(({ required }) => required);
  const failures = [{ ...failure, check: 'invariants/required-no-halt', case: 'explored/seed-2' }];
  writeFileSync(join(folder, 'first/report.json'), JSON.stringify({ ...report, failures, causes: undefined }));
  return run('run', '--last-failed', ...target);
}

async function checkAgain(t: ExecutionContext, kind: Kind, { again, case: id }: CauseReport): Promise<void> {
  t.deepEqual(pasted(again).slice(-kind.faulty.length), kind.faulty);
  const { code, stdout } = await run(...pasted(again));
  t.is(code, 1, again);
  if (again.startsWith('cutcheck explore')) {
    t.regex(stdout, /in 1 of 1 history/);
  } else {
    const { causes, scenarios } = reportIn('first/again');
    t.is(causes?.[0]?.case, id);
    // That of the snapshot has no required check, so one is added.
    t.true(scenarios.run <= (id.startsWith('snapshot/') ? 2 : 1), again);
  }
  t.is((await run(...afterFix(again, kind))).code, 0, again);
}

async function checkReplay(t: ExecutionContext, kind: Kind, cause: CauseReport, replay: string): Promise<void> {
  const { code, stdout } = await run(...pasted(replay));
  t.is(code, 1, stdout);
  const fixed = await run(...afterFix(replay, kind));
  t.is(fixed.code, 0, fixed.stdout);
  t.notRegex(fixed.stdout, /cutcheck run/);

  const shown = (await run('show', cause.case, '--scenarios', 'own')).stdout;
  const steps = [...stdout.matchAll(/^step (\d+) · (.*)\.$/gm)];
  t.true(steps.length > 0);
  for (const [, number = '', action = ''] of steps) {
    t.true(shown.includes(` ${number}  ${action}.`), `step ${number} of show`);
    const sentence = storyOf(cause).get(number);
    if (sentence !== undefined && !/halts? at/.test(sentence)) t.true(sentence.startsWith(action), sentence);
  }
}

/** Its sentences by their labels. */
const storyOf = ({ story = [], story_steps: ranges = [] }: CauseReport): Map<string, string> =>
  new Map(ranges.map((range, at) => [rangeLabel(range), story[at] ?? '']));

async function checkNames(t: ExecutionContext, { failures }: Report, cause: CauseReport): Promise<void> {
  const [check = ''] = cause.checks;
  const names = new Set([cause.clause, cause.case, check, failures[0]?.case ?? '']);
  for (const name of [...names].filter((one) => !one.startsWith('extra/'))) {
    t.is((await run('explain', name)).code, 0, `explain ${name}`);
  }
  t.true((await run('list', check, '--scenarios', 'own')).stdout.includes(check), `list ${check}`);
}

async function checkPage(t: ExecutionContext, browser: Browser, kind: Kind, cause: CauseReport): Promise<void> {
  const { page, errors } = await open(browser, join(folder, 'first/report.html'), { width: 1440 });
  const article = page.locator('.cause article').first();
  t.true((await article.innerText()).includes(`Again: ${cause.again}`));
  if (kind.plays !== false) {
    await article.locator('.stage .logs').waitFor();
    t.is(await article.locator('[aria-current=step]').count(), 1);
    t.true(((await article.locator('.stage').boundingBox())?.y ?? Infinity) < 700, 'it opens with the logs');
    if (kind.broken !== undefined) t.notRegex(await article.locator('.verdicts').innerText(), kind.broken[1]);
    await checkStory(t, article, cause);
  }
  await turn(page, { width: 360 });
  t.true(await overhang(page) <= 0);
  await checkLinks(t, page, kind, cause);
  t.is(await article.locator('cut-run').count(), kind.plays === false ? 0 : 1);
  t.deepEqual(errors, []);
  await page.close();
}

async function checkStory(t: ExecutionContext, article: Locator, cause: CauseReport): Promise<void> {
  for (const [label, sentence] of storyOf(cause)) {
    await article.locator(`[data-steps="${label}"]`).dispatchEvent('click');
    t.regex(await article.locator('.count').innerText(), new RegExp(`^steps? ${label}$`));
    t.is(await article.locator('.says').innerText(), sentence.replaceAll('"', ''));
  }
}

/** player-scenarios.test.ts plays all written scenarios. */
async function checkLinks(t: ExecutionContext, page: Page, kind: Kind, { case: id }: CauseReport): Promise<void> {
  const links = await page.evaluate(() => [...document.links].map(({ hash }) => hash.replace(/^#play=|&.*/g, '')));
  const generated = new Set(links.filter((link) => /^(tables|race|preempt)\//.test(link)));
  t.deepEqual([...generated], id.startsWith('tables/') ? [id] : []);
  if (links.length === 0 && kind.plays === false) return;
  const target = links.includes(id) ? id : 'barrier/six-steps';
  await page.locator(`a[href^="#play=${target}&"]`).first().dispatchEvent('click');
  await page.locator('dialog .stage .logs').waitFor();
}

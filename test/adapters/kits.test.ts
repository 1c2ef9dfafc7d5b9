/** The kits that come with the projects of `cutcheck init`: the reference stands behind their five functions, and has to pass level L1. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { cutcheck } from '../support/command.js';
import { failuresOf, FIXED, judge, type Selection } from '../support/judge.js';
import { home, program } from '../support/stores.js';
import { REFERENCE_ADAPTERS } from './kits/reference-adapters.js';
import { run, withTool } from './kits/tools.js';

async function conforms(t: ExecutionContext, command: readonly string[], checks: Selection, crash = 'none') {
  const report = await judge(program(...command), [], checks, { crash });
  t.is(report.verdict, 'conformant', [report.headline, ...failuresOf(report)].join('\n'));
  return report;
}

for (const [language, commandOf] of Object.entries(REFERENCE_ADAPTERS)) {
  withTool(language, `with the kit in ${language} five functions are enough for level L1`, async (t) => {
    const { summary: { passed, total }, partial } = await conforms(t, commandOf(), FIXED);
    t.is(partial, null);
    t.is(passed, total);
    t.true(total > 250, `${total} checks`);
  });
  withTool(language, `the kit in ${language} declares what it answers, until the store decides that`, async (t) => {
    const selected = ['disk/log/*', 'halt/again-after-restart/*'];
    const marked = (await conforms(t, commandOf(), selected)).kit?.checks ?? [];
    t.true(marked.includes('disk/log/hole-is-refused'));
    t.true(marked.includes('halt/again-after-restart/appends-nothing-more'));
    t.deepEqual((await conforms(t, commandOf('--decides'), selected)).kit?.checks ?? [], []);
  });
  withTool(language, `the kit in ${language} translates entries`, async (t) => {
    const { notes } = await conforms(t, commandOf('--own'), ['dispatch/**', 'halt/**', 'keys/**']);
    t.regex(notes.join('\n'), /left out, since the adapter declares "wire": "own"/);
  });
}

type Edit = readonly [file: string, at: string, by: string];
/** `build`: the arguments of tsc. */
interface Project { breaks: Edit; forgets: Edit; says: Edit; build?: string[]; command: string[] }
const PROJECTS: Readonly<Record<string, Project>> = {
  typescript: {
    breaks: ['store.ts', '    const { type, data } =', "    if (index === 2n) throw new Error('boom');\n    const { type, data } ="],
    forgets: ['store.ts', "JSON.parse(readFileSync(file, 'utf8')) as Example", "{ ...JSON.parse(readFileSync(file, 'utf8')) as Example, applied: 0 }"],
    says: ['adapter.ts', '  open:', '  inMemory: true,\n  open:'],
    build: ['--project', 'tsconfig.build.json'],
    command: ['node', 'dist/adapter.js'],
  },
  python: {
    breaks: ['store.py', '        kind, data =', "        if index == 2:\n            raise ValueError('boom')\n        kind, data ="],
    forgets: ['store.py', 'json.load(file)', '{**json.load(file), "applied": 0}'],
    says: ['adapter.py', '    open=', '    in_memory=True,\n    open='],
    command: ['python3', 'adapter.py'],
  },
};

/** The example checks neither appends nor commits, and says that it does. */
const DECIDES: Readonly<Record<string, readonly Edit[]>> = {
  typescript: [
    ['adapter.ts', '  open:', '  decides: { log: true },\n  open:'],
    ['store.ts', '  async close(', '  commit(): void {}\n\n  async close('],
  ],
  python: [
    ['adapter.py', '    open=', '    decides=["log"],\n    open='],
    ['store.py', '    def close(', '    def commit(self, index):\n        pass\n\n    def close('],
  ],
};

for (const [language, { breaks, forgets, says, build, command }] of Object.entries(PROJECTS)) {
  /** Runs the example of a new project with some changes. */
  const changed = async (t: ExecutionContext, ...edits: readonly Edit[]) => {
    const folder = mkdtempSync(join(home, `${language}-`));
    t.is((await cutcheck(['init', language, folder], { cwd: home })).code, 0);
    for (const [name, at, by] of edits) {
      const source = readFileSync(join(folder, name), 'utf8');
      t.true(source.includes(at), at);
      writeFileSync(join(folder, name), source.replace(at, by));
    }
    if (build !== undefined) run('tsc', build, folder);
    return cutcheck(['run', '--run', 'disk/log/*', '--', ...command], { cwd: folder });
  };
  withTool(language, `an error that the table of reasons does not have is a fault in ${language}`, async (t) => {
    const { code, stdout } = await changed(t, breaks);
    t.is(code, 1);
    t.regex(stdout, /^FAIL disk\/log +exception at store\.\w+:\d+$/m);
    t.regex(stdout, /got .*boom.* \(if the store refuses with this error, add it to "reasons"\)/);
  });
  withTool(language, `the kit in ${language} hides no mistake of a store that decides about its log`, async (t) => {
    const { code, stdout } = await changed(t, ...DECIDES[language] ?? []);
    t.is(code, 1);
    t.regex(stdout, /FAIL disk\/log\/hole-is-refused/);
  });
  withTool(language, `a state machine in memory gets its log again from the kit in ${language}`, async (t) => {
    t.is((await changed(t, forgets)).code, 1);
    const { code, stdout } = await changed(t, forgets, says);
    t.is(code, 0, stdout);
  });
}

test.serial('the kit in typescript ends the process at a crash point, and finds its way back', async (t) => {
  const command = REFERENCE_ADAPTERS['typescript']?.() ?? [];
  const { crashes } = await conforms(t, command, ['cutover/stale-key/**'], 'fsm.batch-written');
  t.true(crashes.run > 0);
  t.is(crashes.survived, crashes.run);
});

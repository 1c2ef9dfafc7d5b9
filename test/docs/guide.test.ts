/** The guides for operators: every command that stands in one is run, in its order and in one shell, and has to say what the guide says. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { freePorts, releasePorts } from '../../src/server/free-ports.js';
import { blocksOf, isRun } from '../support/page-blocks.js';
import { terminal } from '../support/terminal.js';

const root = packageRoot();
const PATIENCE_MS = 60_000;
/** Those on the pages; a test takes free ones. */
const ADDRESS = /127\.0\.0\.1:5005\d/g;
/** What a node logs while it runs: time and level first. */
const LOGGED = /^\d{4}-\d\d-\d\dT\S+ (info|warning|error) .*\n/gm;

interface Step { readonly command: string; readonly says: string }

/** The lines behind a `$` in blocks of the kind `console`, each with what stands below it. */
const stepsOf = (markdown: string): readonly Step[] => [...markdown.matchAll(/^```console\n([\s\S]*?)^```$/gm)].flatMap(([, block = '']) =>
  block.split(/^\$ /m).slice(1).map((step) => {
    const end = step.indexOf('\n');
    return { command: step.slice(0, end), says: step.slice(end + 1) };
  }));

/** Without the counts of nonces: where a load begins to count is random. In a group an election may come between two commands. */
const uncounted = (text: string): string => text.replace(/(nonce \w{4} \w{4}) \w{16}/g, '$1 …');
const unelected = (text: string): string => text.replace(/\b(applied_index|behind)=\d+/g, '$1=…').replace(/\bleader=n\d/g, 'leader=…').replace(/\brole=(leader|voter)\b/g, 'role=…');

/** Three nodes that start at once speak in any order, and have other process ids each time. */
const unordered = (text: string): string => unelected(text).replace(/\bpid=\d+/g, 'pid=…').split('\n').sort().join('\n');

/** Reserved ports, the first three in a row: a group takes the two after its first one. */
async function portsFor(count: number): Promise<readonly number[]> {
  const drawn = new Set<number>();
  for (;;) {
    for (const port of await freePorts(50)) drawn.add(port);
    const first = [...drawn].find((port) => drawn.has(port + 1) && drawn.has(port + 2));
    if (first === undefined) continue;
    const row = [first, first + 1, first + 2];
    releasePorts([...drawn].filter((port) => !row.includes(port)));
    return [...row, ...await freePorts(Math.max(0, count - row.length))];
  }
}

const PAGE = 'src/server/README.md';
const sections = readFileSync(join(root, PAGE), 'utf8').split(/^## /m);
/** The commands without output: they go to an empty directory, and make a KEK. */
const before = blocksOf(PAGE).filter((block) => block.kind === 'sh' && isRun(block)).map(({ text }) => text);

/** A section's title, the least number of its commands, and what may differ in their output. */
const SESSIONS = [
  ['A first cutover', 15, uncounted], ['Back up and restore', 15, uncounted], ['Run a group', 12, unelected],
] as const;

test(`every command of ${PAGE} is in a section that is run`, (t) => {
  const titles = sections.filter((section) => stepsOf(section).length > 0).map((section) => section.split('\n')[0]);
  t.deepEqual(titles.sort(), SESSIONS.map(([title]) => title).sort());
});

for (const [title, least, settled] of SESSIONS) test(`the commands of "${title}" print what it shows`, async (t) => {
  const section = sections.find((one) => one.startsWith(`${title}\n`)) ?? '';
  const steps = stepsOf(section);
  t.true(steps.length > least);
  t.is(before.length, 2);
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-guide-'));
  const written = [...new Set(['127.0.0.1:50051', ...section.match(ADDRESS) ?? []])];
  const taken = (await portsFor(written.length)).map((port) => `127.0.0.1:${port}`);
  const inPlace = (text: string, from: readonly string[], to: readonly string[]): string => from.reduce((all, one, at) => all.replaceAll(one, to[at] ?? one), text);
  const shell = spawn('bash', ['--noprofile', '--norc'], {
    cwd: home, stdio: 'pipe', detached: true, env: { ...terminal(join(home, 'npm')), TMPDIR: home, CUTCHECK_ADDRESS: taken[0] },
  });
  try {
    let said = '';
    shell.stdout.setEncoding('utf8').on('data', (text: string) => { said += text; });
    shell.stdin.write(`exec 2>&1\n${before.join('\n')}\n`);
    const grouped = steps.findIndex(({ command }) => command.startsWith('cutcheck group '));
    for (const [at, { command, says }] of steps.entries()) {
      const same = grouped >= 0 && at >= grouped ? unordered : settled;
      const done = `<step ${at} is done>\n`;
      shell.stdin.write(`${inPlace(command, written, taken)}\nprintf '${done.trimEnd()}\\n'\n`);
      // What a shell says of a job that was killed is its own affair. A node in the background speaks when it is ready.
      // On a terminal a value ends its line; this shell has none.
      const shown = (): string => inPlace(said.replace(done, '').replace(/bash: line .*\n/g, '').replace(LOGGED, ''), taken, written).replace(/(?<=[^\n])$/, '\n');
      for (const end = performance.now() + PATIENCE_MS; performance.now() < end && !(said.includes(done) && same(shown()) === same(says));) await after(20);
      t.is(same(shown()), same(says), command);
      t.true(said.includes(done), `${command} has not ended`);
      said = '';
    }
  } finally {
    if (shell.pid !== undefined) process.kill(-shell.pid, 'SIGKILL');
    rmSync(home, { recursive: true, force: true });
  }
});

/** `npm run operate`: does to groups what operators do, with much data, and prints the results. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument, Command } from 'commander';
import { patient } from '../../../conformance/rehearse/cluster/patience.js';
import { fromOne } from '../whole-number.js';
import { memberRows } from './member-rows.js';
import { Scene } from './scene.js';
import { sizeRows } from './size-rows.js';

const ROWS = { ...sizeRows, ...memberRows };
const LINES = 30;

const command = new Command('npm run operate --')
  .description('do to groups on this machine what operators do, with much data and while clients write')
  .addArgument(new Argument('[row...]', 'only these; all of them by default').choices(Object.keys(ROWS)))
  .option('--keys <number>', 'keys in the rows about size, each with a value of 853 bytes that cannot be compressed', fromOne, 300_000)
  .option('--long <number>', 'values of 1 MB in the row about long values', fromOne, 1_000)
  .option('--away <seconds>', 'a member is away for so long', fromOne, 60)
  .option('--limit <seconds>', 'a member that lags or joins has so long', fromOne, 300)
  .option('--busy', 'others use this machine too: a long pause of the writes, or another leader, is told and is no failure')
  .addHelpText('after', `
Rows:
${Object.entries(ROWS).map(([name, { says }]) => `  ${name.padEnd(14)}${says}`).join('\n')}

Exit codes:
  0    all came as expected
  1    something did not: what the members have said follows`)
  .parse();
const { keys, long, away, limit, busy = false } = command.opts<Record<'keys' | 'long' | 'away' | 'limit', number> & { readonly busy?: boolean }>();

const home = mkdtempSync(join(tmpdir(), 'cutcheck-operate-'));
const scene = new Scene(home, { data: { keys, bytes: 841 }, long: { keys: long, bytes: 2 ** 20 - 64 }, awayMs: away * 1_000, limitMs: patient(limit * 1_000), busy });
const names = command.args.length > 0 ? command.args : Object.keys(ROWS);
let failed = 0;
process.once('exit', () => { rmSync(home, { recursive: true, force: true }); });
// No member may write there any more.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => { void scene.clear().finally(() => process.exit(1)); });
for (const name of names) {
  const row = ROWS[name];
  if (row === undefined) continue;
  console.log(`\n${name}: ${row.says}`);
  try {
    console.log(`  as expected: ${await row.run(scene)}`);
  } catch (error) {
    failed += 1;
    console.log(`  FAILED: ${error instanceof Error ? error.message : String(error)}`);
    for (const line of scene.group?.said.slice(-LINES) ?? []) console.log(`    ${line}`);
  }
  await scene.clear();
}
console.log(`\n${names.length - failed} of ${names.length} as expected`);
process.exit(failed === 0 ? 0 : 1);

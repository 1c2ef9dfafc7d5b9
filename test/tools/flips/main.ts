/** `npm run flips`: flips every bit of a sidecar and of two log entries, one at a time, and counts the outcomes. */
import { Command } from 'commander';
import { designOf } from '../../../src/node/design.js';
import { isHarm, type Outcome } from './outcome.js';
import { targetsOf, type Target } from './targets.js';

const command = new Command('npm run flips --')
  .description('flip every bit of a sidecar and of two log entries; exits with 1 if a flip does harm')
  .argument('[text]', 'only the targets whose name has this text, such as "leader"', '')
  .parse();
const [text] = command.processedArgs as [string];

const all = await targetsOf(designOf());
const targets = all.filter(({ name }) => name.includes(text));
if (targets.length === 0) {
  const names = all.map(({ name }) => name).join('\n');
  command.error(`text: expected a part of one of these names, got "${text}":\n${names}`);
}

const total: Outcome[][] = [];
for (const target of targets) {
  const outcomes = await sweep(target);
  console.log(`${target.name}: ${countsOf(outcomes)}`);
  for (const harm of new Set(outcomes.filter(isHarm))) {
    console.log(`  ${harm} first at ${positionOf(target, outcomes.indexOf(harm))}`);
    process.exitCode = 1;
  }
  total.push(outcomes);
}
console.log(`in all: ${countsOf(total.flat())}`);

async function sweep(target: Target): Promise<Outcome[]> {
  const control = await target.play(null);
  if (control !== 'no effect') throw new Error(`${target.name}: expected no effect without a flip, got "${control}"`);
  const outcomes: Outcome[] = [];
  for (let bit = 0; bit < 8 * target.bytes.length; bit += 1) outcomes.push(await target.play(bit));
  return outcomes;
}

function countsOf(outcomes: readonly Outcome[]): string {
  const kinds = [...new Set(outcomes)].sort();
  const counts = kinds.map((kind) => `${kind} ${outcomes.filter((one) => one === kind).length}`);
  return `${outcomes.length} flips; ${counts.join(', ')}`;
}

function positionOf({ bytes }: Target, bit: number): string {
  const offset = bit >> 3;
  const context = Buffer.from(bytes.subarray(Math.max(0, offset - 32), offset + 1)).toString('latin1');
  return `bit ${bit & 7} of byte ${offset}, the last of ${JSON.stringify(context)}`;
}

/** `npm run mutate`: measures the suite by the mechanical mistakes that it finds in the TypeScript example. */
import { Command } from 'commander';
import { UsageError } from '../../../spec/common/errors.js';
import { useTmpfs } from '../test-run/scratch.js';
import { scoreExample, type Selection } from './example/score.js';
import { readSurvivors, SURVIVORS_FILE } from './example/survivors.js';

const collect = (text: string, before: readonly string[]): string[] => [...before, text];

const program = new Command('npm run mutate --');
program.command('example', { isDefault: true })
  .description('try all mutations of the Stage 6E modules of the TypeScript example, under the profile proposal')
  .option('--only <text>', 'try the mutations whose name has this text, such as a function (repeatable)', collect, [])
  .option('--run <pattern>', 'use only these checks (repeatable)', collect, [])
  .addHelpText('after', `
Exit codes:
  0    the survivors are those in ${SURVIVORS_FILE}
  1    they are not, or the example fails without a mutation
  2    --only or --run selects nothing`)
  .action(async (selection: Selection) => {
    useTmpfs();
    try {
      process.exitCode = await scoreExample(selection, readSurvivors(), console.log);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      program.error(error.message, { exitCode: 2 });
    }
  });
await program.parseAsync();

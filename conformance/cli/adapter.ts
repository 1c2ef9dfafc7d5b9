/** Which adapter a command drives: the one behind `--`, or the bundled reference. */
import { Option, type Command } from 'commander';
import { COMPOSITIONS } from '../../spec/rules.js';
import type { ReferenceFlags } from '../driver/process/bundled.js';
import { UsageError } from '../../spec/common/errors.js';
import { MOST_SLOW } from '../driver/options.js';
import { tell } from '../shared/exit.js';

export const referenceOptions = (command: Command): Command => command
  .addOption(new Option('--aead <provider>', 'cipher of the bundled reference').choices(['node', 'noble']))
  .addOption(new Option('--composition <name>', 'the set of rules that the bundled reference follows (default: that of the profile)').choices(Object.keys(COMPOSITIONS)))
  .addHelpText('after', `\nValues of --composition:\n${compositionLines().join('\n')}`);

function compositionLines(): string[] {
  return Object.entries(COMPOSITIONS).map(([name, meaning]) => `  ${name.padEnd(15)}${meaning}`);
}

/** Options of cutcheck that an adapter is unlikely to have. */
const SELECTING = ['--profile', '--run', '--skip', '--milestone', '--baseline', '--scenarios'];

/** The adapter's command, or null for the bundled reference. It stands behind `--`, so that nothing is started by mistake. */
export function commandOf(operands: readonly string[], flags: ReferenceFlags): readonly string[] | null {
  const at = process.argv.indexOf('--');
  const behind = at < 0 ? [] : process.argv.slice(at + 1);
  if (operands.length > behind.length) throw new UsageError(`"${operands[0] ?? ''}" was not expected here; put the command of an adapter after "--", and a pattern of checks after "run --run"`);
  if (at < 0) return null;
  if (behind.length === 0) throw new UsageError('expected a command after "--", got nothing');
  for (const flag of ['aead', 'composition'] as const) {
    if (flags[flag] !== undefined) throw new UsageError(`--${flag} is an option of the bundled reference; leave it out with a command`);
  }
  const misplaced = SELECTING.find((flag) => behind.includes(flag) && process.argv.indexOf(flag) > at);
  if (misplaced !== undefined) tell(`${misplaced} goes to the adapter; if you mean cutcheck's, put it before "--"`);
  return behind;
}

export const slowOf = (text: string): number => {
  const factor = /^\d+(\.\d+)?$/.test(text) ? Number(text) : 0;
  if (factor <= 0 || factor > MOST_SLOW) throw new UsageError(`--slow: expected a number above 0 and up to ${MOST_SLOW}, got "${text}"`);
  return factor;
};

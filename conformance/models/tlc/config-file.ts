/** A configuration file as TLC reads it: what it asks for, and whether TLC reads it to the end. */
import { readFile } from 'node:fs/promises';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { lexConfig } from './config-lexer.js';
import { checkedIn, narrowingIn, readConfig, type Config } from './config.js';
import { ResultReader } from './read.js';
import type { TlcResult } from './result.js';

/** TLC stops reading the file early. */
export interface EarlyEnd {
  /** Names the file, the line and the column. */
  readonly message: string;
  readonly losesWords: boolean;
}

/** TLC 1.8 can read a configuration from a section of the module's file. */
const SECTION = /^-{4,}\s*CONFIG\s+\w+\s*-{3,}(?<config>[^]*?)^={4,}/dm;

/** The configuration in a file, with blank lines in place of whatever precedes it. */
export function configTextIn(path: string, text: string): string {
  if (!path.endsWith('.tla')) return text;
  const [start, end] = SECTION.exec(text)?.indices?.groups?.['config'] ?? [0, 0];
  return text.slice(0, start).replace(/[^\r\n]/g, ' ') + text.slice(start, end);
}

export function earlyEndOf(path: string, text: string): EarlyEnd | null {
  const { error } = lexConfig(configTextIn(path, text));
  if (error === null) return null;
  const { line, column, found, remedy, lostWord } = error;
  const loss = lostWord === null ? '' : `, and ignores "${printable(lostWord)}" and all that follows`;
  return {
    message: `${path}: line ${line}, column ${column}: TLC stops reading at ${found}${loss}: ${remedy}`,
    losesWords: lostWord !== null,
  };
}

/**
 * Runs `search` unless TLC would ignore a word of the configuration; then the result is `broken`.
 * A byte order mark is no error here, so `search` has to remove it.
 *
 * @throws InputError if the file cannot be read
 */
export async function withWholeConfig(
  path: string, search: (config: Config) => Promise<TlcResult>,
): Promise<TlcResult> {
  const content = await readFile(path, 'utf8').catch(() => {
    throw new InputError(`${path}: expected a configuration of TLC, and there is no such file`);
  });
  const text = content.replace(/^\ufeff/, '');
  const earlyEnd = earlyEndOf(path, text);
  if (earlyEnd?.losesWords === true) {
    const refused = new ResultReader().result({ exitCode: null, milliseconds: 0, stderr: '', ended: earlyEnd.message });
    return { ...refused, checked: [] };
  }
  const config = readConfig(configTextIn(path, text));
  const result = await search(config);
  return {
    ...result,
    checked: result.verdict === 'broken' ? [] : checkedIn(config),
    narrowedBy: narrowingIn(config),
    warnings: earlyEnd === null || result.warnings.includes(earlyEnd.message)
      ? result.warnings : [earlyEnd.message, ...result.warnings],
  };
}

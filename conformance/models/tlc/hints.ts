/** Adds the option that helps to an error of TLC whose own text does not lead there. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { shellWords } from '../../../spec/common/text.js';
import type { Config } from './config.js';
import { MAVEN, RELEASE, type Jar } from './jar.js';
import type { TlcResult } from './result.js';

/** Keywords of configurations that came after the default builds. */
const LATER_KEYWORDS = ['ALIAS', 'POSTCONDITION', 'POSTCONDITIONS', '_PERIODIC', '_POSSIBLE', '_RL_REWARD'];

export function withHint(result: TlcResult, config: Config, jar: Jar): TlcResult {
  const { problem } = result;
  const hint = problem === null ? null : moduleHint(problem) ?? keywordHint(problem, config, jar);
  return hint === null ? result : { ...result, problem: `${problem} (${hint})` };
}

function moduleHint(problem: string): string | null {
  const missing = /Cannot find source file for module (\w+)/.exec(problem)?.[1];
  if (missing === undefined) return null;
  const bundled = join(packageRoot(), 'tla');
  return existsSync(join(bundled, `${missing}.tla`))
    ? `if you mean cutcheck's module ${missing}, add ${shellWords(['--lib', bundled])}; for your own, name its folder`
    : `if ${missing} is a community module, try --with community; if it is your own, name its folder with --lib`;
}

/** An older TLC takes such a keyword for a syntax error, or for one more name or constant in the list before it. */
function keywordHint(problem: string, config: Config, jar: Jar): string | null {
  const words = [...config].flat(2);
  const keyword = LATER_KEYWORDS.find((one) => words.includes(one));
  if (keyword === undefined) return null;
  const isOlder = [MAVEN.sha256, RELEASE.sha256].includes(jar.sha256)
    || problem.includes(keyword) || problem.includes('was expecting');
  return isOlder ? `${keyword} needs TLC 1.8: try --tlc 1.8` : null;
}

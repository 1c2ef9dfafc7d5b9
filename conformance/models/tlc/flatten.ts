/**
 * One module out of a module and those of ours that it extends, for a checker that reads a single text.
 *
 * Standard modules stay extended. All variables are declared where the first one is: that checker keeps one declaration only, and a module
 * before it may use their names for parameters. Comments go, and everything else keeps its column, since lists of `/\` and `\/` are read by it.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { InputError } from '../../../spec/common/errors.js';

const STANDARD = new Set(['Naturals', 'Integers', 'Reals', 'Sequences', 'FiniteSets', 'Bags', 'TLC']);
const VARIABLES = /^\s*VARIABLES?\s+(\w+(?:\s*,\s*\w+)*)/gm;
const EXTENDS = /^\s*EXTENDS\s+(\w+(?:\s*,\s*\w+)*)/m;
const MODULE = /^-{4,}\s*MODULE\s+\w+\s*-{4,}[^\n]*\n([^]*?)^={4,}/m;

/** Stands for the declaration until all variables are known. */
const HERE = '\0';

/** @throws InputError when a module is missing, or is none */
export function flatten(module: string, include: readonly string[] = []): string {
  const standard = new Set<string>(), variables: string[] = [], bodies: string[] = [];
  const seen = new Set<string>();
  const take = (file: string): void => {
    let body = MODULE.exec(withoutComments(readFileSync(file, 'utf8')))?.[1];
    if (body === undefined) throw new InputError(`${file}: expected a TLA+ module, from its line MODULE to its line of =`);
    for (const name of EXTENDS.exec(body)?.[1]?.split(/\s*,\s*/) ?? []) {
      if (seen.has(name)) continue;
      seen.add(name);
      const found = [dirname(module), ...include].map((folder) => join(folder, `${name}.tla`)).find((path) => existsSync(path));
      if (found !== undefined) take(found);
      else if (STANDARD.has(name)) standard.add(name);
      else throw new InputError(`${file}: expected only standard modules and modules in the given folders after EXTENDS, got ${name}`);
    }
    body = body.replace(EXTENDS, '').replace(/^-{4,}[^\n]*$/gm, '').replace(VARIABLES, (_, names: string) => {
      const first = variables.length === 0;
      variables.push(...names.split(/\s*,\s*/));
      return first ? HERE : '';
    });
    bodies.push(body.replace(/[ \t]+$/gm, '').replace(/\n{3,}/g, '\n\n').trim());
  };
  take(module);
  return [
    `---- MODULE ${basename(module, '.tla')} ----`, ...standard.size === 0 ? [] : [`EXTENDS ${[...standard].join(', ')}`],
    bodies.join('\n').replace(HERE, `\nVARIABLES ${variables.join(', ')}`), '====', '',
  ].join('\n');
}

/** Blanks in place of comments, nested ones too; what stands in quotes is none. */
export function withoutComments(text: string): string {
  let depth = 0;
  return text.replace(/"(?:[^"\\\n]|\\.)*"|\\\*[^\n]*|\(\*|\*\)|[^]/g, (token) => {
    if (token === '(*') depth += 1;
    const out = depth > 0 || token.startsWith('\\*') ? token.replace(/[^\n]/g, ' ') : token;
    if (token === '*)' && depth > 0) depth -= 1;
    return out;
  });
}

/** Finds the definitions of the TLA+ modules, for the pages that show or link them. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Definition {
  readonly name: string;
  /** The module that has it, such as `tla/Replica.tla`. */
  readonly module: string;
  /** Its lines, without the comment above it. */
  readonly text: string;
}

/** A definition begins in the first column, and goes on in indented lines. */
const DEFINITION = /^(\w+)(?:\([^)]*\))? *==.*(?:\n +\S.*)*/gm;

export const definitionsIn = (text: string): Omit<Definition, 'module'>[] =>
  [...text.matchAll(DEFINITION)].map(([lines, name = '']) => ({ name, text: lines }));

/** The modules of the project that a module extends, such as `tla/Replica.tla`. */
export function extendedBy(root: string, module: string): string[] {
  const names = /^EXTENDS (.+)$/m.exec(readFileSync(join(root, module), 'utf8'))?.[1]?.split(/, */) ?? [];
  return names.map((name) => `tla/${name}.tla`).filter((one) => existsSync(join(root, one)));
}

/** The definitions of a module, then those of the modules of the project that it extends. */
function visibleIn(root: string, module: string): Definition[] {
  return [
    ...definitionsIn(readFileSync(join(root, module), 'utf8')).map((one) => ({ ...one, module })),
    ...extendedBy(root, module).flatMap((one) => visibleIn(root, one)),
  ];
}

/** What a name means in a module. @throws Error if the module does not know it */
export function definitionOf(root: string, module: string, name: string): Definition {
  const found = visibleIn(root, module).find((one) => one.name === name);
  if (found !== undefined) return found;
  throw new Error(`${module}: expected a definition of ${name}, here or in a module that it extends, and found none. `
    + 'If it was renamed, correct conformance/models/clause-models.ts or short-models.ts');
}

/** What the entry points of the package export, and the examples that their API pages show. */
import { join } from 'node:path';
import { ts } from '../../docs/book/code/typescript.js';

/** The exported names of declaration files, values and types, each with the comments of its declaration. */
export function exportsOf(files: readonly string[]): readonly ReadonlyMap<string, string>[] {
  const program = ts.createProgram(files, { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
  const checker = program.getTypeChecker();
  return files.map((file) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!);
    return new Map((module === undefined ? [] : checker.getExportsOfModule(module)).flatMap((symbol) => {
      const { declarations = [] } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      const texts = declarations.map((one) => (ts.isVariableDeclaration(one) ? one.parent.parent : one).getFullText());
      // A re-export of a name that is gone has no declaration.
      return texts.length === 0 ? [] : [[symbol.name, texts.join('\n')] as const];
    }));
  });
}

export const entryPoints =
  (root: string) => ['index', 'compat/reference'].map((name) => join(root, 'dist/conformance', `${name}.d.ts`));

/** The program of every `@example` of the two entry points. */
export function apiExamples(root: string): string[] {
  const files = entryPoints(root);
  const texts =
    [...files.map((file) => ts.sys.readFile(file) ?? ''), ...exportsOf(files).flatMap((one) => [...one.values()])];
  return texts.flatMap((text) => text.split('@example').slice(1).map((example) => {
    const code = /^[^\n]*\n```ts\n(.*?)^```/ms.exec(example.replace(/^ *\* ?/gm, ''))?.[1];
    if (code === undefined) {
      throw new Error(`expected a whole program in a block of "ts", got @example${example.slice(0, 80)}`);
    }
    return code;
  }));
}

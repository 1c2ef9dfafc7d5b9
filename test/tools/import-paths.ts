/** Finds the path from which a program imports each declaration of the API reference. */
import { join } from 'node:path';
import { TypeScript as ts, type Context, type Reflection } from 'typedoc';
import { frozenPaths } from './forwarders.js';

export interface Import {
  readonly path: string;
  readonly name: string;
  readonly isType: boolean;
}

/** The source file behind each entry point of the package. */
export const ENTRY_FILES = {
  'cutcheck': 'conformance/index.ts',
  'cutcheck/reference': 'conformance/compat/reference.ts',
};

/**
 * The import of each declaration that a released path exports. An entry point takes precedence over a frozen path.
 * Names are resolved by the compiler: if a path exports a wrapper from `compat`, its namesake in `src/` gets no import.
 *
 * @throws Error if an export of an entry point is not documented
 */
export function releasedImports(root: string, context: Context): ReadonlyMap<Reflection, Import> {
  const imports = new Map<Reflection, Import>();
  for (const [path, { from, values, types }] of Object.entries(frozenPaths(root))) {
    for (const { name, reflections } of exportsOf(join(root, from), context)) {
      if (!values.includes(name) && !types.includes(name)) continue;
      const released = { path: `cutcheck/${path}`, name, isType: !values.includes(name) };
      // A module that has moved keeps its old path too. Prefer the path that is named like the module.
      for (const one of reflections) {
        if (!imports.has(one) || one.parent?.name.endsWith(path)) imports.set(one, released);
      }
    }
  }
  for (const [path, file] of Object.entries(ENTRY_FILES)) {
    for (const { name, isType, reflections } of exportsOf(join(root, file), context)) {
      if (reflections.length === 0) throw new Error(`${path}: expected a page for the export ${name}`);
      for (const one of reflections) imports.set(one, { path, name, isType });
    }
  }
  return imports;
}

/** One statement for each path. */
export function importStatements(imports: readonly Import[]): string[] {
  return [...new Set(imports.map(({ path }) => path))].map((path) => {
    const names = imports.filter((one) => one.path === path).map(({ name, isType }) => isType ? `type ${name}` : name);
    return `import { ${[...new Set(names)].join(', ')} } from '${path}';`;
  });
}

interface Export extends Omit<Import, 'path'> {
  /** The documented declarations behind the name: none if it has no page, and two if it is a value and a type. */
  readonly reflections: readonly Reflection[];
}

function exportsOf(file: string, context: Context): Export[] {
  const program = context.programs.find((one) => one.getRootFileNames().includes(file));
  const source = program?.getSourceFile(file);
  const checker = program?.getTypeChecker();
  const module = source === undefined ? undefined : checker?.getSymbolAtLocation(source);
  if (checker === undefined || module === undefined) throw new Error(`${file}: expected a module of the package`);
  return checker.getExportsOfModule(module).map((exported) => {
    const declared = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const reflections = context.project.getReflectionsFromSymbolId(context.createSymbolId(declared));
    const isType = exported.declarations?.some(ts.isTypeOnlyExportDeclaration) ?? false;
    return { name: exported.name, isType, reflections: reflections.filter((one) => one.isDeclaration()) };
  });
}

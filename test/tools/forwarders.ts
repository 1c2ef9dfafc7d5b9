/**
 * The modules behind the frozen import paths (conformance/compat/frozen.json). Each re-exports the listed names and
 * no others, so a new file or a new export is private.
 */
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { z } from 'zod';

const names = z.array(z.string());
const frozenList = z.record(z.string(), z.strictObject({
  from: z.string(),
  values: names,
  types: names,
  /** The values that take a record of operations first, and read its formats (conformance/compat/record.ts). */
  takeRecord: names.default([]),
}));

export const frozenPaths = (root: string): z.infer<typeof frozenList> =>
  frozenList.parse(JSON.parse(readFileSync(join(root, 'conformance/compat/frozen.json'), 'utf8')));

const built = (source: string): string => join('dist', source.replace(/\.ts$/, '.js'));
const specifier = (from: string, to: string): string => `'${relative(dirname(from), to).replace(/^(?!\.)/, './')}'`;
const forwarder = (path: string): string => `dist/frozen/${path}.js`;

/** The built modules that the declarations of a module import. */
function importsOf(root: string, module: string): string[] {
  const text = readFileSync(join(root, module.replace(/\.js$/, '.d.ts')), 'utf8');
  return [...text.matchAll(/(?:from |import\()['"](\.[^'"]+)['"]/g)]
    .map(([, name = '']) => join(dirname(module), name.replace(/\.ts$/, '.js')));
}

/** The built modules that the declarations of a module lead to, with itself. @param imports caches `importsOf` */
function declaredWith(root: string, module: string, imports: Map<string, readonly string[]>): ReadonlySet<string> {
  const found = new Set([module]);
  for (const each of found) {
    const imported = imports.get(each) ?? importsOf(root, each);
    imports.set(each, imported);
    for (const name of imported) found.add(name);
  }
  return found;
}

/** The forwarders with their declarations, from path to text. */
export function forwarders(root: string): ReadonlyMap<string, string> {
  const paths = Object.entries(frozenPaths(root));
  const files = new Map<string, string>();
  const imports = new Map<string, readonly string[]>();
  for (const [path, { from, values, types, takeRecord }] of paths) {
    const file = forwarder(path);
    const target = specifier(file, built(from));
    files.set(file, [
      `export { ${values.filter((name) => !takeRecord.includes(name)).join(', ')} } from ${target};`,
      ...takeRecord.length === 0 ? [] : [
        `import * as target from ${target};`,
        `import { takingRecord } from ${specifier(file, built('conformance/compat/record.ts'))};`,
        ...takeRecord.map((name) => `export const ${name} = takingRecord(target.${name});`),
      ],
    ].join('\n'));
    // To write the declarations of a user, the compiler needs an import path for each inferred type. It finds a
    // forwarder only if the program has loaded it.
    const reached = declaredWith(root, built(from), imports);
    const related = paths.filter(([other, { from: source }]) => other !== path && reached.has(built(source)));
    const wrapped = paths.filter(([other, { from: source }]) => other !== path && source.includes('/compat/')
      && reached.has(built(source.replace('conformance/compat', 'src'))));
    files.set(file.replace(/\.js$/, '.d.ts'), [
      `export { ${[...values, ...types.map((name) => `type ${name}`)].join(', ')} } from ${target};`,
      ...[...new Set([...related, ...wrapped])].map(([other]) => `import ${specifier(file, forwarder(other))};`),
    ].join('\n'));
  }
  // An earlier `npm link` has made links to these paths.
  for (const name of ['tlc', 'sany', 'pcal']) {
    files.set(`dist/conformance/tlc/bin/${name}.js`, `#!/usr/bin/env node\nimport '../../models/tlc/bin/${name}.js';`);
  }
  return new Map([...files].map(([file, text]) => [file, `${text}\n`]));
}

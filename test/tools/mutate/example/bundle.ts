/** Builds the TypeScript example once, with its kit and all of its mutations, into one file that starts quickly. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { packageRoot } from '../../../../spec/common/package-root.js';
import { mutationsOf, withSwitches, type Mutation } from './mutations.js';

const EXAMPLE = join(packageRoot(), 'conformance/adapters/typescript-store');
const KIT = join(packageRoot(), 'conformance/adapters/templates/typescript/cutcheck');
const SWITCHES = fileURLToPath(new URL('./switches.js', import.meta.url));

/** All mutations of the modules of Stage 6E. */
export function exampleMutations(): Mutation[] {
  return ['6E-1', '6E-2', '6E-3']
    .flatMap((folder) => readdirSync(join(EXAMPLE, folder)).sort().map((name) => `${folder}/${name}`))
    .flatMap((file) => mutationsOf(file, readFileSync(join(EXAMPLE, file), 'utf8')));
}

function adapterWithReload(): string {
  const source = readFileSync(join(EXAMPLE, 'adapter.ts'), 'utf8');
  const hook = 'open: openStore';
  if (!source.includes(hook)) throw new Error(`adapter.ts of the example: expected "${hook}"; adapt bundle.ts to it`);
  return source.replace(hook, 'open(place) { $switches.reload(); return openStore(place); }');
}

/** Writes the adapter into `directory`, and returns its command. */
export async function bundleExample(mutations: readonly Mutation[], directory: string): Promise<string[]> {
  const entry = join(EXAMPLE, 'adapter.ts');
  const texts = new Map([[entry, adapterWithReload()]]);
  for (const source of new Set(mutations.map(({ site }) => site.getSourceFile()))) {
    texts.set(join(EXAMPLE, source.fileName), withSwitches(source, mutations));
  }
  const plugin: Plugin = {
    name: 'mutations',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^#kit\// }, ({ path }) => ({ path: join(KIT, `${path.slice('#kit/'.length)}.ts`) }));
      onResolve({ filter: /^cutcheck\// }, ({ path }) => ({ path: fileURLToPath(import.meta.resolve(path)) }));
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const text = texts.get(path);
        if (text === undefined) return null;
        return { loader: 'ts', contents: `import * as $switches from ${JSON.stringify(SWITCHES)};\n${text}` };
      });
    },
  };
  const outfile = join(directory, 'adapter.mjs');
  await build({ entryPoints: [entry], outfile, bundle: true, platform: 'node', format: 'esm', plugins: [plugin] });
  return [process.execPath, outfile];
}

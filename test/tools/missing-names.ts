/**
 * Finds names in the edits of mutants that a rename in the reference has left behind. The compiler cannot do this,
 * since many mutants have type errors on purpose.
 */
import { transformSync } from 'esbuild';
import { ts } from '../../docs/book/code/typescript.js';

const UNDECLARED = '$undeclared$';

export const wordsIn = (code: string): string[] => code.match(/(?<![\w$])[A-Za-z_$][\w$]*/g) ?? [];

const scanner = ts.createScanner(ts.ScriptTarget.ESNext, true);

function isReserved(word: string): boolean {
  scanner.setText(word);
  scanner.scan();
  return scanner.isReservedWord();
}

/**
 * Transpiles a module. Every build waits for this, and TypeScript's own transpiler takes seconds.
 *
 * @param names the variables to look for
 * @returns a problem for each of them that is used where nothing declares it, and for each syntax error
 */
export function transpile(source: string, names: readonly string[]): { code: string; problems: string[] } {
  const variables = names.filter((name) => !isReserved(name) && !(name in globalThis));
  try {
    const { code } = transformSync(source, {
      loader: 'ts', target: 'es2023', charset: 'utf8', tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
      // esbuild replaces a name only where no scope declares it.
      define: Object.fromEntries(variables.map((name) => [name, UNDECLARED + name])),
    });
    const undeclared = new Set(code.split(UNDECLARED).slice(1).map((rest) => wordsIn(rest)[0]));
    return { code, problems: [...undeclared].map((name) => `it uses "${name}", which is not declared there`) };
  } catch (error) {
    return { code: '', problems: [String(error).replace(/^[^]*?ERROR: /, '')] };
  }
}

const BUILT_IN = [
  Object, Array, String, Number, BigInt, Math, JSON, Promise, Map, Set, RegExp, Date, Buffer, DataView, Reflect,
  Object.getPrototypeOf(Uint8Array) as object,
];

const isBuiltIn = (name: string): boolean =>
  BUILT_IN.some((owner) => name in owner || ('prototype' in owner && name in (owner.prototype as object)));

/**
 * The properties that the code reads, and that neither it, JavaScript nor the known code has. This compares words,
 * so it misses a renamed property whose old name is still used for something else.
 */
export function unknownProperties(code: string, known: ReadonlySet<string>): string[] {
  const read = /(?<=[\w$)\]?!]\.)[A-Za-z_$][\w$]*(?![\w$]| (?:\?\?|\|\|)?= )/g;
  const withoutStrings = code.replace(/'[^']*'|"[^"]*"/g, "''");
  const own = new Set(wordsIn(withoutStrings.replace(read, '')));
  const names = [...new Set(withoutStrings.match(read))];
  return names.filter((name) => !known.has(name) && !own.has(name) && !isBuiltIn(name));
}

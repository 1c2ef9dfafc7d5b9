/**
 * Highlights code while the book is built. A token gets a class, never a colour: colours are the business of book.css, which has them for light and dark.
 */
import { bundledLanguages, codeToTokensWithThemes, createOnigurumaEngine, createShikiInternal, loadBuiltinWasm } from '@gerrit0/mini-shiki';
import { escaped } from './escaped.js';
import { paintTla } from './paint-tla.js';
import { paintTypeScript } from './paint-typescript.js';

/** The class of a token by its scope in the grammar. What is not listed stays plain. */
const CLASSES: Readonly<Record<string, readonly string[]>> = {
  c: ['comment', 'punctuation.definition.comment'],
  k: ['keyword', 'storage', 'variable.language', 'constant.language'],
  s: ['string', 'constant.character'],
  n: ['constant.numeric'],
  f: ['entity.name.function', 'support.function'],
  t: ['entity.name.type', 'support.type.primitive', 'support.class'],
};
const PLAIN = ['keyword.operator', 'storage.type.function.arrow', 'string.unquoted', 'meta.embedded'];

/** A theme has colours, so each class travels as one. */
const colours = new Map(Object.keys(CLASSES).map((name, at) => [`#00000${at + 1}`, name]));
const settings = [
  { settings: { foreground: '#000000' } },
  ...[...colours].map(([foreground, name]) => ({ scope: [...CLASSES[name] ?? []], settings: { foreground } })),
  { scope: PLAIN, settings: { foreground: '#000000' } },
];

const LANGUAGES = ['json', 'go', 'shellscript', 'proto'] as const;
const NAMES: Readonly<Record<string, (typeof LANGUAGES)[number]>> = { json: 'json', go: 'go', sh: 'shellscript', proto: 'proto' };

/** Text in a language to one piece of HTML for each of its lines. A language that is not known stays as it is. */
export type Paint = (text: string, language: string, breaks?: ReadonlySet<number>) => string[];

export async function painter(): Promise<Paint> {
  await loadBuiltinWasm();
  const shiki = await createShikiInternal({
    engine: createOnigurumaEngine(), themes: [{ name: 'classes', type: 'light', settings }],
    langs: await Promise.all(LANGUAGES.map((name) => bundledLanguages[name]())),
  });
  return (text, language, breaks) => {
    if (language === 'ts') return paintTypeScript(text, breaks);
    if (language === 'tla') return paintTla(text);
    const lang = NAMES[language];
    if (lang === undefined) return text.split('\n').map(escaped);
    return codeToTokensWithThemes(shiki, text, { lang, themes: { only: 'classes' } }).map((tokens) => {
      let line = '';
      let open = '';
      for (const { content, variants } of tokens) {
        const name = content.trim() === '' ? open : colours.get(variants['only']?.color?.toLowerCase() ?? '') ?? '';
        if (name !== open) line += `${open === '' ? '' : '</i>'}${name === '' ? '' : `<i class=${name}>`}`;
        open = name;
        line += escaped(content);
      }
      return open === '' ? line : `${line}</i>`;
    });
  };
}

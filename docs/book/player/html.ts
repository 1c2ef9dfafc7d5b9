/** Text into HTML. What is not written here as markup is text, wherever it comes from. */
import { sentence, text } from '../../../conformance/shared/html.js';

export { sentence, text };

const WORDS = /(\/\/[^\n]*|\/\*[^]*?\*\/)|('(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`)|\b(export|const|function|return|if|else|for|of|new|throw|null|true|false|undefined|typeof|readonly|switch|case)\b/g;
/** TypeScript with its comments, strings and keywords marked. */
export function code(source: string): string {
  let [out, at] = ['', 0];
  for (const { 0: word, 1: comment, 2: string, index } of source.matchAll(WORDS)) {
    out += `${text(source.slice(at, index))}<span class="${comment !== undefined ? 'comment' : string !== undefined ? 'string' : 'keyword'}">${text(word)}</span>`;
    at = index + word.length;
  }
  return out + text(source.slice(at));
}

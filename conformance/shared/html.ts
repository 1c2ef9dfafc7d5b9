/** What the pages share that stand in one file and open from a disk: text that stays text, a head that allows no script but a known one, and the style. */
import { reportText } from './report-text.js';

const ESCAPED: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', '\'': '&#39;' };
/** The one way for text into a page. Markup is escaped, and control characters and bidi controls are made visible. */
export const text = (of: string): string => reportText(of).replace(/[&<>"']/g, (character) => ESCAPED[character] ?? character);

/** The Markdown of a sentence: code, bold and emphasis. */
export const sentence = (markdown: string): string => text(markdown)
  .replace(/`([^`]+)`/g, '<code>$1</code>').replace(/\*\*(.+?)\*\*/g, '<strong>$1</strong>').replace(/\*(.+?)\*/g, '<em>$1</em>');

/** @param script what the policy allows: 'none', or the hashes of scripts */
export const pageHead = (title: string, style: string, script = "'none'"): readonly string[] => [
  '<!doctype html>', '<html lang="en">', '<head>', '<meta charset="utf-8">', '<meta name="viewport" content="width=device-width">',
  `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:; script-src ${script}">`,
  `<title>${text(title)} · cutcheck</title>`, '<link rel="icon" href="data:,">', `<style>${STYLE}${style}</style>`, '</head>',
];

const STYLE = `:root { color-scheme: light dark; --ink: light-dark(#1c2127, #e9e7e2); --paper: light-dark(#fff, #1b1d21); --soft: light-dark(#59616a, #a9aeb5); --line: light-dark(#d5d3cc, #3b4047); --bad: light-dark(#b0241c, #ff9d94); --good: light-dark(#1d664a, #86d3b1) }
* { box-sizing: border-box } body { margin: 0; background: var(--paper); color: var(--ink); font: 1rem/1.5 system-ui, sans-serif } main { max-width: 94rem; margin: auto; padding: 1rem clamp(.8rem, 3vw, 2rem) 4rem; overflow-wrap: anywhere }
h1 { font-size: 1.7rem; line-height: 1.25; color: var(--bad) } h1.conformant { color: var(--good) } h2 { font-size: 1.3rem; line-height: 1.3; margin: 0 0 .3rem } .facts, dd code, dt code { color: var(--soft); font-size: .9rem } .problem, .got b { color: var(--bad) }
section { border-top: 1px solid var(--line); padding: 1.5rem 0 } dl { margin: .6rem 0; padding-left: .9rem; border-left: 4px solid var(--bad) } dt { font-weight: 600 } dd { margin: 0 } summary { cursor: pointer; font-weight: 600 }
`;

/**
 * Shared parts of the single-file HTML reports: escaping, a head with a strict Content Security Policy, and the style.
 */
import { reportText } from './report-text.js';

const ESCAPED: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', '\'': '&#39;' };
/** Escapes text for HTML, and makes control and bidi characters visible. All text must enter a page through it. */
export const text = (raw: string): string => reportText(raw).replace(/[&<>"']/g, (character) => ESCAPED[character] ?? character);

/** Escapes text, and renders its inline Markdown: code, bold and emphasis. */
export const sentence = (markdown: string): string => text(markdown)
  .replace(/`([^`]+)`/g, '<code>$1</code>').replace(/\*\*(.+?)\*\*/g, '<strong>$1</strong>').replace(/\*(.+?)\*/g, '<em>$1</em>');

/**
 * Returns the lines of a page up to `</head>`.
 * @param script the policy's `script-src`: 'none', or the hashes of the allowed scripts
 */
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

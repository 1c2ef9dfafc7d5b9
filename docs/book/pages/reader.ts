/// <reference lib="dom" />
/// <reference lib="dom.iterable" />
/**
 * What a page of the book does while it is read: it highlights the code of the clause that is being read, opens runs, and searches.
 *
 * The build makes a classic script of it, so that it works from a disk. Without it the whole book can still be read: the code then stands below the text.
 */

const all = <E extends HTMLElement = HTMLElement>(selector: string, inside: ParentNode = document): E[] => [...inside.querySelectorAll<E>(selector)];
const script = document.currentScript as HTMLScriptElement;
const source = document.querySelector<HTMLElement>('aside.source');
const clauses = all('section.clause');

// ── The code beside the text ────────────────────────────────────────────────────────────────────────────

/** The lines of a file, each by its number. */
const files = new Map(all('.file').map((file) => [file.dataset['file'] ?? '', new Map(all('pre.lines', file).flatMap((block) =>
  all('span', block).map((line, at) => [Number(block.dataset['from']) + at, line] as const)))]));

/** `src/a.ts:3-5,9-9 src/b.ts:1-2` as lines, those of the first place first. */
const linesOf = (places: string): HTMLElement[] => places.split(' ').flatMap((place) => {
  const [file = '', ranges = ''] = place.split(':');
  return ranges.split(',').flatMap((range) => {
    const [from = 0, to = 0] = range.split('-').map(Number);
    return Array.from({ length: to - from + 1 }, (_, at) => files.get(file)?.get(from + at) ?? []).flat();
  });
});

/** Does the code stand beside the text, or below it? */
const beside = (): boolean => source !== null && getComputedStyle(source).position === 'sticky';

/** Beside the text, the TLA+ definitions of one clause stand below the code. On a narrow screen each is a fold. */
function dock(clause: HTMLElement | undefined): void {
  const wanted = beside() ? clause?.querySelector('details.model') : null;
  for (const model of all<HTMLDetailsElement>('details.model')) {
    if (model.classList.contains('docked') !== (model === wanted)) model.open = model.classList.toggle('docked');
  }
}

// A page may have its code in two versions: from the example store, and from the reference.
const versions = all('[data-version]');
const switches = all<HTMLButtonElement>('.switch button');
const CHOICE = 'cutcheck-version';

/** Null if the browser denies it. The reader's choice then lasts only for this page. */
function storage(): Storage | null {
  try {
    return sessionStorage;
  } catch {
    return null;
  }
}
let chosen = storage()?.getItem(CHOICE) ?? 'reference';

/** Shows the version that the reader has chosen, or the reference where the example has no code. */
function showVersion(hasExample: boolean): 'example' | 'reference' {
  const version = hasExample && chosen === 'example' ? 'example' : 'reference';
  for (const part of versions) part.hidden = part.dataset['version'] !== version;
  for (const button of switches) {
    button.setAttribute('aria-pressed', String(button.value === version));
    button.disabled = button.value === 'example' && !hasExample;
  }
  return version;
}

function light(lines: readonly HTMLElement[]): void {
  if (source === null) return;
  for (const line of all('.lit', source)) line.classList.remove('lit');
  for (const line of lines) line.classList.add('lit');
  const [first] = lines;
  if (first === undefined || !beside()) return;
  const block = first.closest('.declaration') ?? first;
  const near = lines.length > 1 && block.getBoundingClientRect().height > source.clientHeight / 2 ? first : block;
  const top = source.scrollTop + near.getBoundingClientRect().top - source.getBoundingClientRect().top;
  source.scrollTo({ top: top - source.clientHeight / 5, behavior: matchMedia('(prefers-reduced-motion: reduce)').matches ? 'auto' : 'smooth' });
}

let now: HTMLElement | undefined;
function showCode(): void {
  const { code = '', example = '' } = now?.dataset ?? {};
  // Below the text, the code stands for the whole page.
  const hasExample = now === undefined || !beside() ? versions.length > 0 : example !== '';
  light(linesOf(showVersion(hasExample) === 'example' ? example : code));
}
for (const button of switches) {
  button.parentElement?.removeAttribute('hidden');
  button.addEventListener('click', () => {
    chosen = button.value;
    storage()?.setItem(CHOICE, chosen);
    showCode();
  });
}

function read(clause: HTMLElement | undefined): void {
  // Above the first clause, the code begins with that of the first clause.
  dock(clause ?? clauses[0]);
  if (clause === now) return;
  now?.classList.remove('now');
  now = clause;
  now?.classList.add('now');
  showCode();
}
/** The clause that the eye is on: the last one that begins in the upper part of the window. At the end of the page it is the last one. */
const followScroll = (): void => {
  const end = innerHeight + scrollY >= document.documentElement.scrollHeight - 4;
  const topOf = (clause: HTMLElement): number => clause.getBoundingClientRect().top;
  const begun = clauses.filter((clause) => topOf(clause) < (end ? innerHeight : Math.max(innerHeight * 0.4, 120)));
  // In a tall window several clauses begin there. The one that a link has led to wins until its heading scrolls away.
  read(begun.find((clause) => `#${clause.id}` === location.hash && topOf(clause) >= 0) ?? begun.at(-1));
};
if (source !== null) {
  document.body.classList.add('docks');
  addEventListener('scroll', followScroll, { passive: true });
  addEventListener('resize', followScroll);
  addEventListener('hashchange', followScroll);
  for (const clause of clauses) clause.addEventListener('click', () => read(clause));
  showCode();
  followScroll();
}

/** `#L30` on the page of a source file. */
const numbered = /^#L(\d+)$/.exec(location.hash)?.[1];
let line: Element | null | undefined = [...files.values()][0]?.get(Number(numbered));
// The text of a joined line is in the first line of its paragraph.
while (line?.classList.contains('joined') === true) line = line.previousElementSibling;
line?.classList.add('lit');
line?.closest('details')?.setAttribute('open', '');
line?.scrollIntoView({ block: 'center' });

// ── Numbered steps ──────────────────────────────────────────────────────────────────────────────────────

/** The number of a step becomes a button where numbered comments of the code do it. */
function stepButton(step: number, holder: HTMLElement): void {
  const lines = source === null ? [] : all(`.whole [data-steps~="${step}"]`, source);
  if (lines.length === 0) return;
  const inExample = all(`[data-version="example"] [data-steps~="${step}"]`);
  const button = document.createElement('button');
  button.className = 'step';
  button.textContent = String(step);
  button.setAttribute('aria-label', `Step ${step}: show its code`);
  const show = (): void => {
    // A scroll that led here is told later, and would light the code of the clause instead.
    if (source !== null) followScroll();
    light(showVersion(inExample.length > 0) === 'example' ? inExample : lines);
    dock(clauses.find((clause) => linesOf(clause.dataset['code'] ?? '').some((line) => lines.includes(line))));
  };
  button.addEventListener('click', () => {
    if (beside()) return show();
    const shown = holder.querySelector('pre');
    if (shown !== null) return shown.remove();
    const copy = document.createElement('pre');
    copy.className = 'lines step-lines';
    const copied = chosen === 'example' && inExample.length > 0 ? inExample : lines;
    copy.append(...copied.map((line) => line.cloneNode(true)));
    holder.append(copy);
  });
  holder.addEventListener('pointerenter', (event) => { if (event.pointerType === 'mouse') show(); });
  holder.classList.add('stepped');
  holder.prepend(button);
}
function plainStep(step: number, holder: HTMLElement): void {
  if (holder.classList.contains('stepped')) return;
  const number = document.createElement('span');
  number.className = 'step';
  number.textContent = String(step);
  holder.classList.add('stepped');
  holder.prepend(number);
}
for (const list of all<HTMLOListElement>('article > section:not(.clause) > ol')) {
  const items = [...list.children] as HTMLElement[];
  items.forEach((item, at) => stepButton(list.start + at, item));
  // Beside steps with code, one without code has the same number, and nothing to press.
  if (items.some((item) => item.classList.contains('stepped'))) items.forEach((item, at) => plainStep(list.start + at, item));
}
for (const cell of all('article > section:not(.clause) td:first-child')) {
  const [, number, words] = /^(\d) (.+)$/.exec(cell.textContent) ?? [];
  if (number === undefined || words === undefined) continue;
  stepButton(Number(number), cell);
  if (cell.classList.contains('stepped')) cell.lastChild?.replaceWith(` ${words}`);
}

// ── What opens below a clause ───────────────────────────────────────────────────────────────────────────

function needPlayer(): void {
  if (customElements.get('cut-run') !== undefined || document.querySelector('script[data-runs]') !== null) return;
  const player = document.createElement('script');
  player.src = script.dataset['player'] ?? 'player.js';
  player.dataset['runs'] = '';
  document.head.append(player);
}

for (const fold of all<HTMLDetailsElement>('details.run')) {
  fold.addEventListener('toggle', () => {
    const holder = fold.querySelector<HTMLElement>('[data-scenario]');
    if (!fold.open || holder === null || holder.querySelector('cut-run') !== null) return;
    const run = document.createElement('cut-run');
    for (const [name, value] of Object.entries(holder.dataset)) run.setAttribute(name, value ?? '');
    holder.prepend(run);
    needPlayer();
  });
}

// On a narrow screen the code of a clause is shown below its text.
for (const fold of all<HTMLDetailsElement>('details.code')) {
  fold.addEventListener('toggle', () => {
    if (!fold.open || fold.children.length > 1) return;
    const { code = '', example = '' } = fold.closest<HTMLElement>('.clause')?.dataset ?? {};
    const lit = linesOf(fold.classList.contains('example') ? example : code);
    light(lit);
    for (const block of new Set(lit.map((line) => line.closest('.declaration')))) {
      const copy = block?.cloneNode(true) as HTMLElement | undefined;
      if (copy !== undefined) fold.append(copy);
    }
  });
}

// What is wider than its place can be scrolled by the keyboard too.
for (const box of all('.wide')) if (box.scrollWidth > box.clientWidth) box.tabIndex = 0;

// ── Search ──────────────────────────────────────────────────────────────────────────────────────────────

type Entry = readonly [kind: string, name: string, says: string, page: string];
const MOST = 12;
/** More than one word can weigh. */
const ALL = 100;
const form = document.querySelector<HTMLFormElement>('form.search');
const field = form?.querySelector('input');
const found = form?.querySelector('ol');
let entries: readonly Entry[] = [];

/** The words of a text. The number of a section, such as 2.2, is one word. */
const plain = (text: string): string => text.toLowerCase().match(/\d+(?:\.\d+)+|[\p{L}\p{N}]+/gu)?.join(' ') ?? '';
/** "compared" finds "compares" too. */
const stem = (word: string): string => word.length > 4 ? word.replace(/(ied|ies|ed|ing|es|e|s|y)$/, '') : word;
/** First how many of the words are there; then the whole name counts most, then its beginning, then a word of it, then what it says. */
function weight([kind, name, says]: Entry, words: readonly string[], typed: string): number {
  const [title, text] = [` ${plain(name)} `, ` ${plain(says)} `];
  // The title of a finding begins with its id, which is its name.
  const whole = kind === 'finding' ? ` ${plain(name.replace(/:.*/, ''))} ` : title;
  // Many identifiers are plain words, such as `Apply` or `--skip`. They come first only if they are typed exactly.
  const isIdentifier = ['TLA+', 'option', 'guide'].includes(kind);
  if (isIdentifier ? name === typed : [title, whole].includes(` ${words.join(' ')} `)) return Infinity;
  const weights = words.map((word): number => title.startsWith(` ${word} `) ? 12 : title.includes(` ${word} `) ? 9 : title.includes(` ${stem(word)}`) ? 6 : title.includes(word) ? 3 : text.includes(` ${stem(word)}`) ? 2 : 0);
  const there = weights.filter((one) => one > 0).length;
  // Where three words are asked for, one that is there says little.
  return there * 2 <= words.length - 1 ? 0 : there * ALL + weights.reduce((sum, one) => sum + one, 0) - title.length / 100 - (isIdentifier ? 6 : 0);
}

function search(): void {
  if (field === undefined || field === null || found === undefined || found === null) return;
  const words = plain(field.value).split(' ').filter((word) => word !== '');
  const best = words.length === 0 ? [] : entries.map((entry) => ({ entry, weight: weight(entry, words, field.value.trim()) })).filter((one) => one.weight > 0).sort((a, b) => b.weight - a.weight).slice(0, MOST);
  found.replaceChildren(...best.map(({ entry: [kind, name, says, page] }) => {
    const [item, link, what, about] = ['li', 'a', 'small', 'span'].map((tag) => document.createElement(tag)) as [HTMLLIElement, HTMLAnchorElement, HTMLElement, HTMLElement];
    link.href = new URL(page, new URL(form?.dataset['index'] ?? '', location.href)).href;
    what.textContent = kind;
    about.textContent = says;
    link.append(what, name, about);
    item.append(link);
    return item;
  }));
  if (words.length > 0 && best.length === 0) found.append(Object.assign(document.createElement('li'), { textContent: entries.length === 0 ? 'Loading…' : 'Nothing found' }));
  found.hidden = words.length === 0;
}

(window as unknown as { cutcheckSearch: (all: readonly Entry[]) => void }).cutcheckSearch = (loaded) => {
  entries = loaded;
  search();
};
field?.addEventListener('focus', () => {
  const index = document.createElement('script');
  index.src = form?.dataset['index'] ?? '';
  document.head.append(index);
}, { once: true });
field?.addEventListener('input', search);
form?.addEventListener('submit', (event) => {
  event.preventDefault();
  found?.querySelector('a')?.click();
});
form?.addEventListener('keydown', (event) => {
  const links = all<HTMLAnchorElement>('a', form);
  const at = links.indexOf(document.activeElement as HTMLAnchorElement);
  if (event.key === 'Escape' && found !== null && found !== undefined) found.hidden = true;
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  event.preventDefault();
  (links[at + (event.key === 'ArrowDown' ? 1 : -1)] ?? field)?.focus();
});
form?.addEventListener('focusout', (event) => { if (found !== undefined && found !== null && !form.contains(event.relatedTarget as Node | null)) found.hidden = true; });
form?.addEventListener('focusin', search);
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || /^(INPUT|TEXTAREA|SELECT)$/.test(document.activeElement?.tagName ?? '')) return;
  event.preventDefault();
  field?.focus();
});

/** What nodes and commands print, and which of their lines tell why something has failed. */

/** The first ones name a cause, the others only say that something is wrong. */
const [CAUSE, TROUBLE] = [
  /certificate|refused|not defined|handshake|\b(tls|ssl)\b|denied|unauthori[sz]ed|permission|password|expired|no such|not supported|in use|unknown (flag|option)|unrecognized/i,
  /error|fail|exception|fatal|panic|cannot|unable|invalid|timed? ?out/i,
];
/** Where a program was, and not why. */
const PLACE = /^\s*(at |\^|throw |\.\.\. \d+ more)|throw new |^Node\.js v/;
/** It says itself that nothing is wrong. */
const CALM = /\b(INFO|DEBUG|TRACE|INF|DBG)\b|"level":"(info|debug)"|\blevel=(info|debug)\b/;
const LONGEST = 400;

const weight = (line: string): number => PLACE.test(line) ? 3 : CALM.test(line) ? 2 : CAUSE.test(line) ? 0 : TROUBLE.test(line) ? 1 : 2;

/** One line, as it may be printed. */
const plain = (line: string): string => line.trim().replace(/\u001b\[[\d;]*m/g, '').slice(0, LONGEST).replace(/[\u0000-\u001f\u007f-\u009f]/g, ' ');

/** The line of an output that names a cause; else the last one. */
export function tellingLine(output: string): string {
  const lines = output.trimEnd().split('\n');
  const [first] = lines.filter((line) => weight(line) < 2).sort((left, right) => weight(left) - weight(right));
  const line = plain(first ?? lines.findLast((one) => weight(one) < 3) ?? lines.at(-1) ?? '');
  return line === '' ? 'it has printed nothing' : line;
}

/** Lines that differ in their numbers alone are of one kind. */
export const kindOf = (line: string): string => line.slice(0, LONGEST).replace(/\b(0x)?[0-9a-f]{8,}\b|\d+/gi, '#');

interface Line { readonly id: string; /** With the line before it, which may say what was tried. */ readonly what: string; readonly weight: number; readonly kind: string; readonly first: number; last: number; times: number }

/** An error is the reason when a node has repeated it for so long, and not long ago. Most programs wait longer after each try. */
const [REPEATED_MS, LATELY_MS, TIMES] = [30_000, 20_000, 3];
/** So many kinds of lines are kept, and quoted. */
const [MOST, QUOTED, OF_A_NODE] = [5_000, 6, 3];

/** The lines of all nodes. What they have printed while all went well tells nothing later. */
export class Printed {
  readonly #usual = new Set<string>();
  readonly #lines = new Map<string, Line>();
  readonly #begun = new Map<string, string>();
  readonly #before = new Map<string, string>();
  readonly #now: () => number;
  /** A text to count, by node. */
  readonly #wanted: string | undefined;
  readonly #found = new Map<string, number>();

  constructor(now = (): number => performance.now(), wanted?: string) {
    [this.#now, this.#wanted] = [now, wanted];
  }

  /** So many lines of this node had the text. */
  found(id: string): number {
    return this.#found.get(id) ?? 0;
  }

  /** Begins to count anew. */
  forget(id: string): void {
    this.#found.delete(id);
  }

  /** @param text as it arrives: a line may come in parts */
  add(id: string, text: string): void {
    const lines = ((this.#begun.get(id) ?? '') + text).split('\n');
    this.#begun.set(id, (lines.pop() ?? '').slice(-LONGEST));
    for (const line of lines) {
      const [kind, own, before] = [kindOf(line), weight(line), this.#before.get(id) ?? ''];
      this.#before.set(id, line);
      if (this.#wanted !== undefined && line.includes(this.#wanted)) this.#found.set(id, this.found(id) + 1);
      if (line.trim() === '' || this.#usual.has(kind)) continue;
      const known = this.#lines.get(`${id} ${kind}`);
      if (known !== undefined) [known.last, known.times] = [this.#now(), known.times + 1];
      else if (this.#lines.size < MOST) this.#lines.set(`${id} ${kind}`, { id, what: own < 2 && weight(before) < 2 ? `${plain(before)}: ${plain(line)}` : plain(line), weight: own, kind, first: this.#now(), last: this.#now(), times: 1 });
    }
  }

  /** All nodes are well: such lines are usual from now on. */
  allIsWell(): void {
    for (const { kind } of this.#lines.values()) if (this.#usual.size < MOST) this.#usual.add(kind);
    this.#lines.clear();
  }

  /** An error that this node has repeated since then for half a minute; null: there is none. */
  repeated(node: string, since: number): string | null {
    const now = this.#now();
    const found = [...this.#lines.values()].filter(({ id, weight: own, first, last, times }) =>
      id === node && own < 2 && times >= TIMES && now - Math.max(first, since) >= REPEATED_MS && now - last <= LATELY_MS && last - Math.max(first, since) >= REPEATED_MS / 2);
    return found.sort((left, right) => left.weight - right.weight)[0]?.what ?? null;
  }

  /** What is not usual, by node: causes first, then in the order in which it was printed. */
  unusual(): readonly string[] {
    const count = new Map<string, number>();
    return [...this.#lines.values()].filter((line) => line.weight < 2).sort((left, right) => left.weight - right.weight).filter(({ id }) => {
      count.set(id, (count.get(id) ?? 0) + 1);
      return (count.get(id) ?? 0) <= OF_A_NODE;
    }).slice(0, QUOTED).map(({ id, what }) => `${id}: ${what}`);
  }
}

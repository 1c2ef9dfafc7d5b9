/** Collects the nodes' output, and picks the messages that distinguish a failure from normal operation. */
import { kindOf, Messages, NO_TROUBLE, rankOf, type Message } from './log-lines.js';

/** The messages of one kind at one node. */
interface Line {
  readonly id: string;
  readonly what: string;
  readonly rank: number;
  readonly kind: string;
  readonly first: number;
  last: number;
  times: number;
}

/**
 * An error counts as a cause if a node has repeated it for this long, recently, and this often. Most retries back off.
 */
const [REPEATED_MS, LATELY_MS, TIMES] = [30_000, 20_000, 3];
/** The limits on stored kinds of lines, on quoted lines, and on quoted lines per node. */
const [MOST, QUOTED, OF_A_NODE] = [5_000, 6, 3];
/** Matches a node's errors about a peer that is down. */
const DISCONNECTED = new RegExp('connection (refused|reset|closed|broken)|ECONN(REFUSED|RESET)|broken pipe|\\bEOF'
  + '|lost .*connection|closed (network )?connection|socket closed|unreachable|became inactive', 'i');

/** Messages that also occur in normal operation are never taken as evidence. */
export class Printed {
  /** The kinds of lines that were printed before the change, and at any time while the cluster was healthy. */
  readonly #baseline = new Set<string>();
  readonly #usual = new Set<string>();
  /** By node and kind: the lines since the baseline, and those that only report a peer that is down. */
  readonly #lines = new Map<string, Line>();
  readonly #noise = new Set<string>();
  readonly #readers = new Map<string, Messages>();
  /** When each node printed its latest line. */
  readonly #heard = new Map<string, number>();
  readonly #away = new Map<string, 'stopping' | 'down'>();
  readonly #now: () => number;
  /** A text to count, by node. */
  readonly #wanted: string | undefined;
  readonly #found = new Map<string, number>();

  constructor(now = (): number => performance.now(), wanted?: string) {
    [this.#now, this.#wanted] = [now, wanted];
  }

  /** Returns the number of this node's lines that contained the wanted text. */
  found(id: string): number {
    return this.#found.get(id) ?? 0;
  }

  /** Resets that count. */
  forget(id: string): void {
    this.#found.delete(id);
  }

  /** @param text as it arrives: a line may come in parts */
  add(id: string, text: string): void {
    const reader = this.#readers.get(id) ?? new Messages((message) => this.#keep(id, message), (line) => {
      this.#heard.set(id, this.#now());
      if (this.#wanted !== undefined && line.includes(this.#wanted)) this.#found.set(id, this.found(id) + 1);
    });
    this.#readers.set(id, reader);
    reader.add(text);
  }

  /**
   * Keeps the noise of a restart out. While a node is `stopping`, nothing that any node prints counts. While it is
   * `down`, which lasts until it is ready again, the others' reports of lost connections do not count.
   */
  nodeIs(id: string, state: 'stopping' | 'down' | 'up'): void {
    if (state === 'down') this.#readers.get(id)?.add('\n');
    this.#flush();
    if (state === 'up') this.#away.delete(id);
    else this.#away.set(id, state);
  }

  /** The change begins. What the nodes have printed so far is never quoted. */
  endBaseline(): void {
    this.allIsWell();
    for (const { kind } of this.#lines.values()) this.#baseline.add(kind);
    this.#lines.clear();
  }

  /** Marks the cluster as healthy: the kinds of lines so far cannot explain a later failure. */
  allIsWell(): void {
    for (const { kind } of this.#all()) this.#usual.add(kind);
  }

  /** Returns an error that this node has repeated for half a minute after `since`, or null. */
  repeated(node: string, since: number): string | null {
    const now = this.#now();
    const found = this.#troubles().filter(({ id, first, last, times }) => {
      const from = Math.max(first, since);
      return id === node && times >= TIMES && now - from >= REPEATED_MS && now - last <= LATELY_MS
        && last - from >= REPEATED_MS / 2;
    });
    return found.sort(byWeight)[0]?.what ?? null;
  }

  /**
   * Returns the errors and warnings that do not occur in normal operation. Those that only the suspects printed come
   * first. The rest follow, since a peer often says why it rejects a node.
   */
  unusual(suspects: readonly string[] = []): readonly string[] {
    const lines = this.#troubles().sort(byWeight);
    return quotes([...new Set([...this.#exclusive(lines, suspects), ...lines])], OF_A_NODE);
  }

  /**
   * Returns the lines that only the suspects printed since the change began. Without suspects: all errors and warnings.
   */
  onlyAt(suspects: readonly string[]): readonly string[] {
    const lines = this.#all().sort(byWeight);
    if (suspects.length === 0) return quotes(lines.filter(({ rank }) => rank < NO_TROUBLE), OF_A_NODE);
    const own = this.#exclusive(lines, suspects);
    // Lines of level info differ between healthy nodes too. They are quoted only if there is nothing else.
    const telling = own.filter(({ rank }) => rank <= NO_TROUBLE);
    return quotes(telling.length > 0 ? telling : own, suspects.length === 1 ? QUOTED : OF_A_NODE);
  }

  #exclusive(lines: readonly Line[], suspects: readonly string[]): readonly Line[] {
    const shared = new Set(lines.filter(({ id }) => !suspects.includes(id)).map(({ kind }) => kind));
    return lines.filter(({ kind }) => !shared.has(kind));
  }

  #troubles(): Line[] {
    return this.#all().filter(({ rank, kind }) => rank < NO_TROUBLE && !this.#usual.has(kind));
  }

  #all(): Line[] {
    this.#flush();
    return [...this.#lines.values()];
  }

  #flush(): void {
    for (const reader of this.#readers.values()) reader.flush();
  }

  #keep(id: string, message: Message): void {
    const [kind, rank, at] = [kindOf(message.text), rankOf(message), this.#heard.get(id) ?? this.#now()];
    const name = `${id} ${kind}`;
    const peerIsAway = this.#away.size > (this.#away.has(id) ? 1 : 0);
    if (peerIsAway && DISCONNECTED.test(message.text)) {
      if (this.#noise.size < MOST) this.#noise.add(name);
      return;
    }
    if (this.#baseline.has(kind) || this.#noise.has(name) || [...this.#away.values()].includes('stopping')) return;
    const known = this.#lines.get(name);
    if (known !== undefined) [known.last, known.times] = [at, known.times + 1];
    // A flood of harmless lines leaves room for errors.
    else if (this.#lines.size < (rank < NO_TROUBLE ? 2 * MOST : MOST)) {
      this.#lines.set(name, { id, what: message.text, rank, kind, first: at, last: at, times: 1 });
    }
  }
}

/** By level, and then the most frequent first. */
const byWeight = (left: Line, right: Line): number => left.rank - right.rank || right.times - left.times;

function quotes(lines: readonly Line[], ofANode: number): readonly string[] {
  const counts = new Map<string, number>();
  return lines.filter(({ id }) => (counts.set(id, (counts.get(id) ?? 0) + 1).get(id) ?? 0) <= ofANode).slice(0, QUOTED)
    .map(({ id, what, times }) => `${id}: ${what}${times === 1 ? '' : ` (${times} times)`}`);
}

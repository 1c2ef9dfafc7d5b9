/** Reads what a process prints: the level of each message, its continuation lines, and which message names a cause. */

export type Level = 'error' | 'warning' | 'info';

/** A line with its continuation lines. */
export interface Message {
  readonly head: string;
  /** One line: the head and the continuation lines, without stack frames. */
  text: string;
  /** The level that the line gives itself; null if it gives none. */
  readonly level: Level | null;
}

/** The maximum lengths of a quoted line, of a quoted message, and of a line that is parsed. */
const [LINE, MESSAGE, READ] = [400, 1_000, 20_000];
/** The number of final lines that are shown for a process. */
const LAST = 5;

const LEVELS: readonly (readonly [Level, RegExp])[] = [
  ['error', /^(e|f|c|err|error|fatal|ftl|d?panic|crit|critical|severe|emerg|alert)$/i],
  ['warning', /^(w|wrn|warn|warning)$/i],
  ['info', /^(i|n|d|inf|info|notice|debug|dbg|trace|trc)$/i],
];
/** Where loggers put the level: JSON, logfmt, glog, capnslog, brackets, a word in capitals, a prefix. */
const LEVEL_MARKS = new RegExp([
  /"@?(?:[Ll]evel|lvl|severity|log\.level)": ?"(\w+)"/, /\b(?:level|lvl)="?(\w+)/,
  /^([IWEF])\d{4} /, / ([DINWEC]) \| /, /\[ ?([A-Za-z]{3,8}) ?\]/, /\b([A-Z]{3,8})\b(?![=_-])/,
  /(?:^\s*|^\S+: |\d[Z\]]? )([Ee]rror|[Ff]atal|[Pp]anic|[Ww]arning)(?: error)?:/, /^(?:==> )?(Error|Fatal) /,
  /\t([a-z]{4,6})\t/,
].map(({ source }) => source).join('|'), 'g');
/** An uncaught exception of Python, Node or Java, or a panic of Rust. */
const UNCAUGHT = /^(?:[\w$.]*(?:Error|Exception)(?: \[\w+\])?(?::|$)|Exception in thread |thread '.*panicked at )/;
const JAVA_EXCEPTION = /^(?:[a-z]\w*\.)+[\w$]*(?:Exception|Error)\b/;
/** Matches a stack frame, which says where a program failed but not why. */
const FRAME = /^\s*(at |\^|throw |File "|\.\.\. \d+ (more|common))|throw new |^Node\.js v|^\t\S+\.go:\d+/;

/** For lines without a level. The first words name a cause, and the others only say that something is wrong. */
const CAUSE = new RegExp('refused|not defined|not found|handshake|\\b(tls|x509): [a-z]+ [a-z]|denied|unauthori[sz]ed'
  + '|expired|no such|not supported|in use|unknown (flag|option)|unrecognized|(bad|unknown) certificate', 'i');
const TROUBLE = /error|fail|exception|fatal|panic|cannot|unable|invalid|timed out|timeout(?![\w=:"])/i;

function levelOf(line: string): Level | null {
  if (UNCAUGHT.test(line)) return 'error';
  // The first mark counts: the text behind it may quote another level. JSON may have its fields in any order.
  for (const [, ...groups] of line.slice(0, line.startsWith('{') ? READ : 160).matchAll(LEVEL_MARKS)) {
    const word = groups.join('');
    const found = LEVELS.find(([, words]) => words.test(word));
    if (found !== undefined) return found[0];
  }
  return null;
}

/** How well a message explains a failure, the best first. From `NO_TROUBLE` on, it does not say that anything is wrong. */
export function rankOf({ level, head }: Message): number {
  if (level !== null) return { error: 0, warning: 3, info: 5 }[level];
  return CAUSE.test(head) ? 1 : TROUBLE.test(head) ? 2 : NO_TROUBLE;
}
export const NO_TROUBLE = 4;

const withoutColours = (line: string): string => line.replace(/\u001b\[[\d;]*m/g, '');
/** Tabs become blanks. Other control characters stay, and whatever shows the line makes them visible. */
const quoted = (line: string): string => line.trim().slice(0, LINE).replaceAll('\t', ' ');
const indentOf = (line: string): number => (/^\s*/.exec(line)?.[0] ?? '').replaceAll('\t', '        ').length;

/** Splits output into messages, however it is cut into chunks. */
export class Messages {
  /** The message that further lines may continue. */
  open: Message | null = null;
  readonly #onMessage: (message: Message) => void;
  readonly #onLine: (line: string) => void;
  #partial = '';
  #indent = 0;

  /** @param onMessage gets each message when it is complete @param onLine gets each line that is not blank */
  constructor(onMessage: (message: Message) => void, onLine: (line: string) => void = () => {}) {
    [this.#onMessage, this.#onLine] = [onMessage, onLine];
  }

  /** The last line, if it has no line feed yet. */
  get partial(): string {
    return this.#partial;
  }

  add(text: string): void {
    const lines = (this.#partial + text).split('\n');
    this.#partial = (lines.pop() ?? '').slice(0, READ);
    for (const line of lines) if (line.trim() !== '') this.#take(withoutColours(line.slice(0, READ)).trimEnd());
  }

  /** Takes the open message as complete. */
  flush(): void {
    const { open } = this;
    this.open = null;
    if (open !== null) this.#onMessage(open);
  }

  #take(line: string): void {
    const { open } = this;
    const level = levelOf(line);
    if (level === null && FRAME.test(line)) {
      // A frame continues a message, and adds nothing to it.
    } else if (open !== null && this.#continues(open, line, level)) {
      if (open.text.length < MESSAGE) open.text = `${open.text} ${quoted(line)}`.slice(0, MESSAGE);
    } else {
      this.flush();
      this.open = { head: quoted(line), text: quoted(line), level };
      this.#indent = indentOf(line);
    }
    this.#onLine(line);
  }

  #continues(open: Message, line: string, level: Level | null): boolean {
    if (/^\s*Caused by\b/.test(line)) return true;
    if (JAVA_EXCEPTION.test(line)) return open.level === 'error' || open.level === 'warning';
    if (level !== null) return false;
    // Only a message that reports trouble is continued. An indented line behind another one may report its own.
    return rankOf(open) < NO_TROUBLE && (indentOf(line) > this.#indent || open.text.endsWith(':'));
  }
}

/** Follows the output of one process, and keeps the messages that best explain a failure. */
export class LastWords {
  /** The last message of each rank. */
  readonly #byRank = new Map<number, Message>();
  #latest: Message | null = null;
  readonly #lines: string[] = [];
  readonly #messages = new Messages(() => {}, (line) => {
    if (this.#lines.push(quoted(line)) > LAST) this.#lines.shift();
    const { open } = this.#messages;
    if (open === null || open === this.#latest) return;
    this.#latest = open;
    // A usage text follows the line that says what was wrong, and has every keyword.
    if (open.level !== null || !this.#inUsage) this.#byRank.set(rankOf(open), open);
    this.#inUsage ||= /^usage\b/i.test(open.head) && this.#byRank.size > 1;
  });
  #inUsage = false;

  add(text: string): this {
    this.#messages.add(text);
    return this;
  }

  /** No more output will come. */
  end(): this {
    return this.add('\n');
  }

  /**
   * The last message of level error, fatal or panic. Without one: the last line without a level that has a keyword,
   * else the last line if it has no level, else the last warning, else the last line.
   */
  get cause(): string {
    const [error, cause, trouble, warning] = [0, 1, 2, 3].map((rank) => this.#byRank.get(rank));
    const found = error ?? cause ?? trouble ?? (this.#latest?.level === null ? this.#latest : warning ?? this.#latest);
    return found?.text ?? this.#lines.at(-1) ?? (quoted(this.#messages.partial) || 'it has printed nothing');
  }

  get lines(): readonly string[] {
    return [...this.#lines];
  }
}

export const lastWordsOf = (output: string): LastWords => new LastWords().add(output).end();

/** The message of a finished output that names a cause. */
export const tellingLine = (output: string): string => lastWordsOf(output).cause;

/** The last lines of a process that has exited. */
export interface LastLines { readonly of: string; readonly lines: readonly string[] }

/** Masks the numbers in a line, so that lines that differ only in these compare equal. */
export const kindOf = (text: string): string => text.replace(/\b(0x)?[0-9a-f]{8,}\b|\d+/gi, '#');

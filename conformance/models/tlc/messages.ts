/**
 * The output of `tlc -tool`, cut into messages by the lines that mark them.
 *
 * A message may contain another, whose text is then part of it: an exception names its cause so. What a model prints, and what the parser
 * says, stands outside of all messages.
 */
export interface Message {
  /** What TLC tells; 0 for lines outside of all messages, such as those of the parser. */
  readonly code: number;
  /** 0 plain, 1 error, 3 warning, 4 state. */
  readonly kind: number;
  readonly text: string;
}

const START = /@!@!@STARTMSG (\d+):(\d+) @!@!@$/;
const END = /^@!@!@ENDMSG \d+ @!@!@$/;

/** Takes lines, and hands on each message when it ends. */
export class MessageReader {
  readonly #tell: (message: Message) => void;
  #open: { code: number; kind: number; lines: string[]; inner: number } | null = null;

  constructor(tell: (message: Message) => void) {
    this.#tell = tell;
  }

  line(line: string): void {
    const start = START.exec(line);
    if (this.#open === null) {
      if (start === null) this.#tell({ code: 0, kind: 0, text: line });
      else this.#open = { code: Number(start[1]), kind: Number(start[2]), lines: [], inner: 0 };
    } else if (start !== null) {
      this.#open.inner += 1;
      this.#open.lines.push(line.slice(0, start.index));
    } else if (!END.test(line)) this.#open.lines.push(line);
    else if (this.#open.inner > 0) this.#open.inner -= 1;
    else this.end();
  }

  /** No more lines will come: a message that was begun is told as far as it got. */
  end(): void {
    if (this.#open === null) return;
    const { code, kind, lines } = this.#open;
    this.#open = null;
    this.#tell({ code, kind, text: lines.join('\n') });
  }
}

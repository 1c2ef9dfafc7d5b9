/** A client program of the user: it takes calls as lines of JSON, many at a time, and prints an answer for each. */
import type { Cluster } from '../cluster/cluster.js';
import type { Running } from '../cluster/processes.js';

/** The program answers by these members. Anything else in the line is not looked at. */
export interface Answer { readonly id?: unknown; readonly ok?: unknown; readonly value?: unknown; readonly error?: unknown; /** The command in the file has to do it. */ readonly unsupported?: unknown }

const PROGRAM = 'the client program';

/** It is started with the first call, and again when it has ended. */
export class ClientProgram {
  readonly #cluster: Cluster;
  readonly #command: string;
  readonly #waiting = new Map<number, (answer: Answer | null) => void>();
  readonly #more: () => Readonly<Record<string, string>>;
  #running: Running | null = null;
  #asked = 0;

  /** @param more placeholders of its own, each time that it starts */
  constructor(cluster: Cluster, command: string, more: () => Readonly<Record<string, string>>) {
    [this.#cluster, this.#command, this.#more] = [cluster, command, more];
  }

  get running(): Running | null {
    return this.#running;
  }

  /** Null: no answer. */
  ask(call: object, ms: number): Promise<Answer | null> {
    const running = this.#running?.exit === null ? this.#running : this.#start();
    const id = this.#asked += 1;
    return new Promise((resolve) => {
      const tell = (answer: Answer | null): void => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        resolve(answer);
      };
      const timer = setTimeout(() => tell(null), ms);
      this.#waiting.set(id, tell);
      // Some readers of lines, that of Node 24 among them, end one at these characters too.
      running.child.stdin?.write(`${JSON.stringify({ id, ...call }).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`);
    });
  }

  #take(line: string): void {
    try {
      const answer = JSON.parse(line) as Answer | null;
      const tell = this.#waiting.get(Number(answer?.id));
      if (tell === undefined) return;
      if (answer?.unsupported !== true) this.#cluster.crashes.worked(PROGRAM);
      tell(answer);
    } catch { /* It prints something else as well. */ }
  }

  #start(): Running {
    const running = this.#running = this.#cluster.start(this.#command, this.#more());
    let begun = '';
    running.child.stdout?.on('data', (text: string) => {
      const lines = (begun + text).split('\n');
      begun = lines.pop() ?? '';
      for (const line of lines) this.#take(line);
    });
    void running.ended.then((exit) => {
      // A program may exit with 0 between two calls. It is started again then.
      const crashed = !running.told && (exit.code !== 0 || this.#waiting.size > 0);
      const answer = crashed ? { ok: false, error: this.#cluster.crashes.add(PROGRAM, exit, running.stderr) } : null;
      for (const tell of [...this.#waiting.values()]) tell(answer);
    });
    return running;
  }
}

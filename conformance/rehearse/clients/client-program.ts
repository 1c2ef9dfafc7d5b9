/** Drives the user's client program, which takes concurrent calls as JSON Lines, and prints an answer for each. */
import type { Cluster } from '../cluster/cluster.js';
import type { Running } from '../cluster/processes.js';

/** A line of the program's output. Other fields are ignored. */
export interface Answer { readonly id?: unknown; readonly ok?: unknown; readonly value?: unknown; readonly error?: unknown; /** Fall back to the command in the cluster file. */ readonly unsupported?: unknown }

const PROGRAM = 'the client program';

/** The process starts on the first call, and restarts if it has exited. */
export class ClientProgram {
  readonly #cluster: Cluster;
  readonly #command: string;
  readonly #waiting = new Map<number, (answer: Answer | null) => void>();
  readonly #more: () => Readonly<Record<string, string>>;
  #running: Running | null = null;
  #asked = 0;

  /** @param more returns further placeholders for the command, at each start */
  constructor(cluster: Cluster, command: string, more: () => Readonly<Record<string, string>>) {
    [this.#cluster, this.#command, this.#more] = [cluster, command, more];
  }

  get running(): Running | null {
    return this.#running;
  }

  /** Sends a call. Resolves to null if no answer comes within `ms`. */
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
      // Some line readers, such as Node 24's, also split at these two characters.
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
    } catch { /* Lines that are not JSON are ignored. */ }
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

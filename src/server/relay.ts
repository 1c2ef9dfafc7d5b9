/** A transparent TCP proxy that injects partitions and latency, for all callers or for a single one. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';
import type { Address } from './listen.js';

const HOST = '127.0.0.1';
/** The maximum bytes in flight, beyond which the sender is paused. */
const MAX_IN_FLIGHT = 16 * 1024 * 1024;
/** How long a connection is held while the target is not listening yet, and the interval between retries. */
const [HELD_MS, RETRY_MS] = [2_000, 50];

export class Way {
  /** The latency that is added in each direction. */
  delayMs = 0;
  #connected: Promise<void> = Promise.resolve();
  #mend: () => void = () => {};

  /** Starts a partition. Data that are sent meanwhile arrive after `mend`, as TCP would retransmit them. */
  cut(): void {
    this.mend();
    this.#connected = new Promise((resolve) => { this.#mend = resolve; });
  }

  mend(): void {
    this.#mend();
  }

  /** Resolves when data that arrive now may be forwarded. */
  async through(): Promise<void> {
    if (this.delayMs > 0) await after(this.delayMs);
    await this.#connected;
  }
}

export class Relay extends Way {
  /** The address on which the relay listens. */
  readonly address: Address;
  /** The target, or null if there is none yet. It may change when a node restarts. */
  to: Address | null;
  /**
   * Is the target about to listen? Then an early caller is held. The relay has already accepted its connection, so it
   * could only close it, which a caller treats differently from a refused one.
   */
  listensSoon: () => boolean = () => false;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(server: Server, to: Address | null, wayOf: (from: Socket) => Way | null) {
    super();
    this.#server = server;
    this.to = to;
    const bound = server.address();
    this.address = { host: HOST, port: typeof bound === 'object' && bound !== null ? bound.port : 0 };
    server.on('connection', (from) => {
      this.#track(from);
      this.#connect(from, wayOf, performance.now() + HELD_MS);
    });
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket.setNoDelay().on('error', () => {}).on('close', () => this.#sockets.delete(socket)));
  }

  #connect(from: Socket, wayOf: (from: Socket) => Way | null, until: number): void {
    if (this.to === null || from.destroyed) return void from.destroy();
    const target = connect({ port: this.to.port, host: this.to.host, allowHalfOpen: true });
    this.#track(target);
    // If no server listens there, the caller's connection is closed, and `wayOf` is not called.
    target.once('error', ({ code }: NodeJS.ErrnoException) => {
      if (code === 'ECONNREFUSED' && this.listensSoon() && performance.now() < until) setTimeout(() => this.#connect(from, wayOf, until), RETRY_MS);
      else from.destroy();
    }).once('connect', () => {
      const way = wayOf(from) ?? this;
      this.#forward(from, way, target);
      this.#forward(target, way, from);
    });
  }

  /** Listens on a free port. @param wayOf returns a caller's own `Way`, so that it can be cut or delayed separately */
  static async start(to: Address | null, wayOf: (from: Socket) => Way | null = () => null): Promise<Relay> {
    const server = createServer({ allowHalfOpen: true });
    await new Promise<void>((resolve, reject) => { server.once('error', reject).listen(0, HOST, resolve); });
    return new Relay(server, to, wayOf);
  }

  close(): void {
    this.#server.close();
    this.mend();
    for (const socket of this.#sockets) socket.destroy();
  }

  /**
   * Forwards data in order. Data in flight when the sender dies are still delivered, and only then the end of the
   * stream.
   */
  #forward(from: Socket, way: Way, to: Socket): void {
    let last: Promise<unknown> = Promise.resolve();
    let waiting = 0;
    from.on('data', (chunk: Buffer) => {
      waiting += chunk.length;
      if (waiting > MAX_IN_FLIGHT) from.pause();
      last = Promise.all([last, way.through()]).then(() => {
        waiting -= chunk.length;
        from.resume();
        to.write(chunk);
      });
    });
    for (const end of ['end', 'close']) from.once(end, () => { void last.then(() => to.end()); });
  }
}

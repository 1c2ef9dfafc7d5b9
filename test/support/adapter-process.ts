/**
 * The reference as an adapter that a test speaks with, in a process of its own or in that of the test: what an answer is, and where its nodes are.
 * And the keys and the bootstrap with which their logs begin, made by the suite's own codec.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough, type Readable, type Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { serve } from '../../conformance/adapters/serve.js';
import { bootstrap } from '../../conformance/suite/oracle/entries.js';
import { proposal } from '../../conformance/suite/oracle/envelope.js';
import { dataKey, fullNodeId, wrapped } from '../../conformance/suite/oracle/keys.js';
import { replySchema, type Reply } from '../../conformance/protocol/messages.js';
import { operations, type LogEntryMessage, type OperationName } from '../../conformance/protocol/operations.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { designOf } from '../../src/node/design.js';
import { nodeAead } from '../../src/ports/aead-node.js';

// ── How a log begins ────────────────────────────────────────────────────────────────────────────────────────────

export const KEK = Buffer.from('5a'.repeat(32), 'hex');
export const STORAGE = 7;
export const RAFT = 8;
export const N1 = fullNodeId('n1');

export const bootstrapPayload = bootstrap({
  storage: { keyId: STORAGE, wrapped: wrapped(KEK, dataKey('storage'), 'storage') }, raft: { keyId: RAFT, wrapped: wrapped(KEK, dataKey('raft'), 'raft') },
  rows: [{ keyId: STORAGE, node: N1, epoch: 0 }, { keyId: RAFT, node: N1, epoch: 0 }],
});
/** A proposal of the suite, at an index of the first term. */
export const entry = (index: number, payload: Uint8Array): LogEntryMessage =>
  ({ index: `${index}`, term: '1', type: 'normal', data: proposal(BigInt(0x100 + index), payload).toString('hex') });

// ── Speaking with an adapter ────────────────────────────────────────────────────────────────────────────────────

export const home = mkdtempSync(join(tmpdir(), 'cutcheck-adapter-'));
const running = new Set<Spoken>();
process.on('exit', () => {
  for (const adapter of running) adapter.kill();
  rmSync(home, { recursive: true, force: true });
});

let directories = 0;
/** A directory for one node, and the root that it lies in. */
export function place(): { root: string; directory: string } {
  const root = join(home, `root-${directories += 1}`);
  mkdirSync(join(root, 'n1'), { recursive: true });
  return { root, directory: join(root, 'n1') };
}

/** An adapter that runs, and how it ends. */
interface Spoken { readonly input: Writable; readonly output: Readable; readonly exit: Promise<unknown[]>; readonly kill: () => void }

const started = (args: readonly string[]): Spoken => {
  const child = spawn(process.execPath, [fileURLToPath(new URL('../../conformance/adapters/reference/main.js', import.meta.url)), ...args]);
  return { input: child.stdin, output: child.stdout, exit: once(child, 'exit'), kill: () => { child.kill('SIGKILL'); } };
};

/** In the process of the test: for nodes on virtual disks, which take no process with them when they die. */
const here = (): Spoken => {
  const [input, output] = [new PassThrough(), new PassThrough()];
  const over = serve(referenceAdapter(nodeAead, (profile) => designOf(compositions[profile])), { input, output }).finally(() => output.end());
  return { input, output, exit: over.then(() => [0]), kill: () => { input.end(); } };
};

export class Adapter {
  readonly #spoken: Spoken;
  readonly #lines: AsyncIterator<string>;
  readonly #exit: Promise<unknown[]>;
  #id = 0;

  private constructor(spoken: Spoken) {
    this.#spoken = spoken;
    running.add(spoken);
    this.#lines = createInterface({ input: spoken.output })[Symbol.asyncIterator]();
    this.#exit = spoken.exit.finally(() => running.delete(spoken));
  }

  static started = (...args: readonly string[]): Adapter => new Adapter(started(args));
  static here = (): Adapter => new Adapter(here());

  /** The reply to a request, or null when the process ended instead. */
  async ask(op: string, args: object = {}, node?: string): Promise<Reply | null> {
    this.#spoken.input.write(`${JSON.stringify({ id: this.#id += 1, op, args, ...(node !== undefined && { node }) })}\n`);
    const { done, value } = await this.#lines.next();
    return done === true ? null : replySchema.parse(JSON.parse(value as string));
  }

  /** The members of `ok`, as the schema of the operation has them. */
  async ok<Name extends OperationName>(op: Name, args: object = {}, node = 'n1'): Promise<Record<string, unknown>> {
    const reply = await this.ask(op, args, node);
    if (reply === null || !('ok' in reply)) throw new Error(`${op}: ${JSON.stringify(reply)}`);
    return operations[op].ok.parse(reply.ok) as Record<string, unknown>;
  }

  async greet(dataRoot: string, profile = 'repaired'): Promise<Record<string, unknown>> {
    const reply = await this.ask('hello', {
      protocol: { min: 1, max: 1 }, suite: '0', digest: 'sha256:0', profile, seed: '5eed', dataRoot, kek: KEK.toString('hex'), nodeIds: ['n1', 'n2', 'n3'],
    });
    if (reply === null || !('ok' in reply)) throw new Error(`hello: ${JSON.stringify(reply)}`);
    return reply.ok;
  }

  /** Exit code or signal. */
  async ended(): Promise<unknown> {
    const [code, signal] = await this.#exit;
    return code ?? signal;
  }

  kill(): Promise<unknown> {
    this.#spoken.kill();
    return this.ended();
  }

  async leave(): Promise<unknown> {
    await this.ask('bye');
    return this.ended();
  }
}

export async function greeted(root: string, ...args: string[]): Promise<Adapter> {
  const adapter = Adapter.started(...args);
  await adapter.greet(root);
  return adapter;
}

export const fault = (reply: Reply | null): string => reply !== null && 'fault' in reply ? reply.fault.message : JSON.stringify(reply);

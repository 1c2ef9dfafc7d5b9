/**
 * The puppet: an adapter that answers rightly, except where it is given a fault. The self-test and the tests try the runner with it.
 *
 * `puppet.js MODULE NAME DECLARED [PIDS]`. The module exports `faults`, by name. DECLARED has members of the answer to `hello`, as JSON. PIDS is a file to
 * which it appends the ids of the processes that it is and makes, so that one can see afterwards whether any of them was left behind.
 */
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { Request } from '../../protocol/messages.js';
import { CRASH_STATUS } from '../../protocol/limits.js';
import { PuppetLeader } from './leader.js';
import { FILES, type Outcome } from './node.js';

/** A request, as a fault sees it. */
export interface Asked {
  readonly id: number;
  readonly args: Request['args'];
  /** The node that is asked; one that was never opened where the request names none. */
  readonly node: PuppetLeader;
  /** Does what is asked, once. */
  readonly right: () => Outcome;
  /** The right reply as a line. */
  readonly line: () => string;
}
type Reply = Outcome | string | Uint8Array | undefined | void;
/** What is sent in the place of the right reply: another outcome, or bytes as they are. Nothing: the right reply. */
export type Fault = (asked: Asked) => Reply | Promise<Reply>;
/** By operation. `act` is a vector whose input has a member of that name. */
export type Faults = Readonly<Record<string, Fault>>;

/** What it declares unless it is told otherwise. */
const DECLARED = {
  protocol: 1, implementation: { name: 'puppet' }, formats: {}, caps: ['disk.dir', 'disk.virtual', 'crash.points', 'snapshot'],
  crashPoints: [...Object.keys(FILES), 'never'], files: { sidecar: FILES.sidecar, log: 'log/**', fsm: 'fsm/**' },
};

/** Serves until its good-bye. */
export async function play(faults: Faults, declared: object, { input, output }: { readonly input: Readable; readonly output: Writable }): Promise<void> {
  const nodes = new Map<string, PuppetLeader>();

  function work({ op, args }: Request, node: PuppetLeader): Outcome {
    switch (op) {
      case 'hello': return { ok: { ...DECLARED, profile: args['profile'], ...declared } };
      // The runner has to pass over members that it does not know.
      case 'vec': return { ok: { result: 'valid', observed: { n: (args['input'] as { readonly n?: unknown }).n, more: 1 }, more: 1 } };
      case 'reset':
        nodes.clear();
        return { ok: {} };
      case 'bye': return { ok: {} };
      default: return node.answer(op, args);
    }
  }

  for await (const text of createInterface({ input })) {
    const request = JSON.parse(text) as Request;
    const { id, op, args, node: name = '' } = request;
    const node = nodes.get(name) ?? new PuppetLeader(name);
    nodes.set(name, node);
    let done: Outcome | undefined;
    const right = (): Outcome => done ??= work(request, node);
    const line = (): string => lineOf({ id, ...right() });
    // The name of the unknown operation ends differently each time.
    const fault = faults[op === 'vec' && 'act' in (args['input'] as object) ? 'act' : op.replace(/^(no-such-operation)-.*/, '$1')];
    const reply = await fault?.({ id, args, node, right, line }) ?? right();
    if (done?.ok?.['crashed'] !== undefined && node.directory !== null) process.exit(CRASH_STATUS);
    if (!output.write(typeof reply === 'string' || reply instanceof Uint8Array ? reply : lineOf({ id, ...reply }))) await once(output, 'drain');
    if (op === 'bye') break;
  }
}

const lineOf = (message: object): string => `${JSON.stringify(message)}\n`;

const [, program, module = '', name = '', declared = '', pids] = process.argv;
if (program === fileURLToPath(import.meta.url)) {
  if (pids !== undefined) appendFileSync(pids, `${process.pid}\n`);
  const { faults } = await import(module) as { readonly faults: Readonly<Record<string, Faults>> };
  if (faults[name] === undefined) throw new Error(`expected the name of faults in ${module}, got "${name}"`);
  await play(faults[name], JSON.parse(declared) as object, { input: process.stdin, output: process.stdout });
}

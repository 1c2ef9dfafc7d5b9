/**
 * One transcript of callbacks holds for the kits of all languages. Each kit's test serves the two stores that
 * `recorder` defines here, and compares `playTranscript` with test/adapters/safety-transcript.json.
 */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Entry, NodeAdapter } from '../../conformance/index.js';
import { packageRoot } from '../../spec/common/package-root.js';

export type Recorder = 'basic' | 'library';

/** A store that records its callbacks. A read of any key returns those since the last read, joined by "; ". */
export const recorder = (kind: Recorder): NodeAdapter => ({
  name: kind, proposalsOutliveTerm: kind === 'basic',
  ...kind === 'library' && { lateLeadership: true, dropsProposals: true, forwardsWrites: true, readIndex: true },
  open({ raft }) {
    const callbacks = ['open'];
    const note = (callback: string) => void callbacks.push(callback);
    const indexes = (entries: readonly Entry[]) => entries.map(({ index }) => index).join(',');
    return {
      read: () => callbacks.splice(0).join('; '),
      apply: (index) => note(`apply(${index})`),
      onLeadership: (leads, term) => note(`onLeadership(${leads},${term})`),
      restore: ({ index }) => note(`restore(${index})`),
      enableEncryption: () => raft.propose(Buffer.from('on')),
      async write(key, value) {
        if (key === 'forward') return void await raft.callLeader(Buffer.from(value));
        await raft.barrier();
        await raft.propose(Buffer.from(value));
      },
      async onCall(request) {
        note('onCall');
        await raft.propose(request);
        return request;
      },
      ...kind === 'basic' ? {
        onAppend: (entries) => note(`onAppend(${indexes(entries)})`),
        tick: (ms) => note(`tick(${ms})`),
        digest: () => 'keys 1 and 2',
        snapshot() {
          note('snapshot');
          return Buffer.from('s');
        },
      } : {
        applyBatch: (entries) => note(`applyBatch(${indexes(entries)})`),
        beginSnapshot() {
          note('beginSnapshot');
          return () => {
            note('persist');
            return Buffer.from('s');
          };
        },
      },
    };
  },
});

/** `admit` and `drop` get the oldest ticket of the node. `then` has that node's callbacks, and its reply. */
export interface Exchange { on: string; op: string; args?: Record<string, unknown>; then: string }

export const transcript: Record<Recorder, Exchange[]> =
  JSON.parse(readFileSync(join(packageRoot(), 'test/adapters/safety-transcript.json'), 'utf8'));

/** Sends the requests of the transcript to an adapter, and returns the exchanges as they went. */
export async function playTranscript(kind: Recorder, [file, ...args]: readonly string[], env = process.env) {
  const root = mkdtempSync(join(tmpdir(), 'cutcheck-transcript-'));
  const child = spawn(file!, args, { stdio: ['pipe', 'pipe', 'inherit'], env });
  const replies = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const ask = async (op: string, fields: object, node?: string) => {
    child.stdin.write(`${JSON.stringify({ id: 1, op, node, args: fields })}\n`);
    const reply = JSON.parse((await replies.next()).value);
    if (reply.ok === undefined) throw new Error(`${op} at ${node}: ${JSON.stringify(reply)}`);
    return reply.ok;
  };
  const kek = '00'.repeat(32);
  const played: Exchange[] = [];
  let tickets: { node: string; ticket: string }[] = [];
  try {
    await ask('hello', {
      protocol: { min: 1, max: 1 }, suite: '', digest: '', profile: 'repaired', safety: true, seed: '00',
      dataRoot: root, kek, nodeIds: ['n1', 'n2', 'n3'],
    });
    for (const exchange of transcript[kind]) {
      const { on, op } = exchange;
      const directory = join(root, on);
      mkdirSync(directory, { recursive: true });
      const implied = op === 'open' ? { directory, kek }
        : op === 'admit' || op === 'drop' ? { ticket: tickets.find(({ node }) => node === on)?.ticket } : {};
      const { pending = [], answers = [], applied, data, snapshot, installed, digest } =
        await ask(op, { ...exchange.args, ...implied }, on);
      tickets = pending;
      const then = [
        op === 'close' ? '' : (await ask('read', { keys: ['callbacks'] }, on)).values[0],
        applied && `applied ${applied}`, data && `data ${data}`, snapshot && `snapshot at ${snapshot.index}`,
        installed && 'installed', digest && `digest ${digest}`,
        ...tickets.map(({ node }) => `pending at ${node}`).sort(),
        ...answers.map((answer: { call: string }) => `${answer.call} ${'error' in answer ? 'fails' : 'succeeds'}`)
          .sort(),
      ];
      played.push({ ...exchange, then: then.filter((part) => part).join('; ') });
    }
    await ask('bye', {});
    return played;
  } finally {
    child.kill();
    rmSync(root, { recursive: true, force: true });
  }
}

/**
 * The same five functions for a store in another language: one JSON array a line on stdin, one object a line on stdout.
 *
 * ["open", ID, {directory, node, kek, sync}], ["append", ID, [entry]], ["apply", ID, INDEX], ["state", ID], ["compact", ID], ["close", ID]
 */
import { createInterface } from 'node:readline';
import { reasonsOf } from '../../../conformance/adapters/templates/typescript/cutcheck/serve.js';
import { composed } from './composed.js';
import { withoutState } from './in-memory.js';
import { REASONS } from './reasons.js';
import { ReferenceStore } from './reference-store.js';

const durable = ReferenceStore.opening((give) => composed(give, process.argv.includes('--own')));
const open = process.argv.includes('--in-memory') ? withoutState(durable) : durable;
const stores = new Map<string, ReferenceStore>();
const bytes = (text: unknown): Buffer => Buffer.from(String(text), 'hex');

interface Wire { readonly directory: string; readonly node: string; readonly kek: string; readonly sync: boolean }

async function answer([call, id, args]: readonly [string, string, unknown], given: string[]): Promise<object> {
  if (call === 'open') {
    const { kek, ...place } = args as Wire;
    stores.set(id, await open({ ...place, kek: bytes(kek), as: {}, passed: () => {} }));
    return {};
  }
  const store = stores.get(id);
  if (store === undefined) throw new Error(`no store ${id}`);
  switch (call) {
    case 'append':
      await store.append((args as readonly { index: number; term: number; type: 'normal' | 'conf-change'; data: string }[])
        .map(({ index, term, type, data }) => ({ index: BigInt(index), term: BigInt(term), type, data: bytes(data) })));
      return {};
    case 'apply': {
      const refused = await store.apply(BigInt(Number(args)), (payload) => given.push(Buffer.from(payload).toString('hex')));
      return { refused: reasonsOf(refused, REASONS) };
    }
    case 'commit':
      await store.commit(BigInt(Number(args)));
      return {};
    case 'compact': return store.compact();
    case 'state': return store.state();
    case 'close':
      stores.delete(id);
      await store.close();
      return {};
    default: throw new Error(`no call ${call}`);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  // A replica can halt after its state machine got a payload, so a refusal carries the payloads too.
  const given: string[] = [];
  const told = await answer(JSON.parse(line) as [string, string, unknown], given).catch((error: unknown) => {
    const no = reasonsOf(error, REASONS);
    if (no.length === 0) throw error;
    return { no };
  });
  process.stdout.write(`${JSON.stringify({ ...told, given }, (_, value: unknown) => typeof value === 'bigint' ? `${value}` : value)}\n`);
}

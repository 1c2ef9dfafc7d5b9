/** The search for plaintext on the disks, on stores that keep values: one that encrypts them passes, and one that does not fails. */
import test from 'ava';
import { serve, type Declaration, type HelloArgs, type OperationHandlers } from '../../conformance/adapters/serve.js';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import type { Report } from '../../conformance/driver/report-schema.js';
import { run } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { designOf, type Design } from '../../src/node/design.js';
import { encodePut, KeyValues } from '../../src/node/key-values.js';
import { Replica } from '../../src/node/replica.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const library = loadSuite();
const sound = designOf(compositions.repaired);
const leaking: Design = { ...sound, formats: { ...sound.formats, writeValue: (_site, _key, { value }) => value } };
const CHECK = 'invariants/i15-nothing-readable';

interface Kept { readonly virtual: boolean; /** Its state has no sidecar, and it declares this. */ readonly without?: Partial<Declaration>; readonly design?: Design; /** Where a text goes. */ readonly put?: (text: string) => Uint8Array }

/** Plays the scenarios whose texts are searched for on the reference with a key-value store. */
async function searched({ virtual, without, design = sound, put = (text) => encodePut({ key: bytes(text.slice(0, 4)), value: bytes(text) }) }: Kept): Promise<Report> {
  const aead = await aeadProvider(undefined);
  const adapter = referenceAdapter(aead, sound, {
    virtual,
    open: (_, ports, options) => Replica.open(design, ports, { ...options, requests: (parts) => new KeyValues(design, parts) }),
    around: (handlers) => ({ ...handlers, 'text.encode': ({ text }) => ({ data: Buffer.from(put(text)).toString('hex') }) }),
  });
  const hello = async (args: HelloArgs): Promise<Declaration> => {
    const { caps = [], ...declared } = await adapter.hello(args);
    return { ...declared, caps: [...caps, 'text.encode'], ...without };
  };
  const state: OperationHandlers['state'] = async (args, node) =>
    ({ applied: '0', ...await adapter.operations?.state?.(args, node), ...without && { sidecar: undefined } });
  const serveCommand = (_args: readonly string[], streams: Parameters<typeof serve>[1]): Promise<void> => serve({ ...adapter, hello, operations: { ...adapter.operations, state } }, streams);
  return await run({ command: ['node', 'key-values'], start: startsServed({ serveCommand }), library, profile: 'repaired', run: [CHECK], skip: [], out: null, seed: '00', slow: 100 });
}

for (const virtual of [true, false]) {
  test(`a store that encrypts its values passes, on ${virtual ? 'virtual disks' : 'real files'}`, async (t) => {
    const { verdict, failures, summary } = await searched({ virtual });
    t.deepEqual([verdict, failures, summary.passed], ['conformant', [], 1]);
  });
}

test('a store that leaves them in plaintext fails, and the text is not in the report', async (t) => {
  const { verdict, failures: [failure] } = await searched({ virtual: true, design: leaking });
  t.is(verdict, 'nonconformant');
  t.is(failure?.check, CHECK);
  t.regex(failure?.got ?? '', /has the plaintext of the write at 4/);
  t.notRegex(JSON.stringify(failure), /fde7cc98e453e31ceae91c18/);
});

test('if the text is a key, the failure says what to do', async (t) => {
  const { failures: [failure] } = await searched({ virtual: true, put: (text) => encodePut({ key: bytes(text), value: bytes('v') }) });
  t.regex(failure?.got ?? '', /text\.encode must make it a value/);
});

test('a store without a sidecar is searched if it declares that its state is encrypted', async (t) => {
  const without = { stateEncrypted: true };
  const leaked = await searched({ virtual: true, design: leaking, without });
  t.deepEqual([leaked.verdict, leaked.failures[0]?.check], ['nonconformant', CHECK]);
  const { verdict, headline, notes } = await searched({ virtual: true, without });
  t.is(verdict, 'conformant');
  t.notRegex(headline + notes.join(), /not searched/);
});

test('where nothing was searched, the summary says so, and what to declare', async (t) => {
  const { headline, notes } = await searched({ virtual: true, design: leaking, without: {} });
  t.regex(headline, /disks not searched for plaintext/);
  t.regex(notes.join(), /^the disks were not searched for plaintext: .* declare "stateEncrypted": true/);
});

/** A report of an adapter that says markup where it can. */
import { join } from 'node:path';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { Halted, serve, type OperationHandlers } from '../../conformance/adapters/serve.js';
import { run } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { designOf } from '../../src/node/design.js';
import { repairedRules } from '../../src/node/rules.js';
import { nodeAead } from '../../src/ports/aead-node.js';

export const EVIL = '</script><img src=x onerror="document.title=\'broken\'">';

/** Judges the reference under another name; where it `halts`, it does so at the third entry, with a reason of its own. Gives the file of the page. */
export async function reportOfEvil(out: string, halts: boolean): Promise<string> {
  const handlers = referenceAdapter(nodeAead, designOf(), { name: `evil ${EVIL}`, virtual: true });
  const { apply } = handlers.operations ?? {};
  const halting: OperationHandlers = { apply: async (args, node) => {
    const done = await apply?.(args, node);
    if (Number(done?.applied) >= 3) throw new Halted([EVIL], '3', [], EVIL);
    return done ?? {};
  } };
  const operations = { ...handlers.operations, ...halts ? halting : {} };
  const start = startsServed({ serveCommand: (_args, streams) => serve({ ...handlers, operations }, streams) });
  const suite = loadSuite();
  await run({ command: ['evil', EVIL], start, library: suite, profile: 'repaired', run: ['barrier/six-steps/**'], skip: [], out, seed: 'ab', slow: 20 });
  return join(out, 'report.html');
}

/** A store that never decrypts, as one that `cutcheck init` has just written, on 302 entries. Gives the file of the page. */
export async function reportOfLongLog(out: string): Promise<string> {
  const handlers = referenceAdapter(nodeAead, designOf({ ...repairedRules, mustUnwrap: () => false }), { virtual: true });
  const start = startsServed({ serveCommand: (_args, streams) => serve(handlers, streams) });
  const options = { library: loadSuite(), profile: 'repaired', skip: [], seed: 'ab', slow: 100 } as const;
  await run({ ...options, command: ['my', 'store'], start, run: ['replay/a-long-log/*'], out });
  return join(out, 'report.html');
}

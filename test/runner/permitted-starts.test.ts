/** Two ways to start that the spec permits, and that the reference does not take. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { files } from '../../conformance/adapters/reference/layout.js';
import { Refused, serve } from '../../conformance/adapters/serve.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { differing, handled, type Design } from '../support/other-designs.js';
import { runReference } from '../support/reference-run.js';
import { variant, verdictsIn } from '../support/scenario-verdicts.js';

/** If its sidecar contradicts its log, it starts halted, and reports the cutover of that sidecar. */
const startsHalted: Design = (adapter) => {
  const halted = new Map<string, StateMessage>();
  const unlessHalted = <Args, Answer>(handler: (args: Args, node: string) => Answer) => (args: Args, node: string) => {
    if (halted.has(node)) throw new Refused(['replica-halted']);
    return handler(args, node);
  };
  return differing(adapter, {
    'append': unlessHalted(handled(adapter, 'append')),
    'commit': unlessHalted(handled(adapter, 'commit')),
    'apply': unlessHalted(handled(adapter, 'apply')),
    'open': async (args, node) => {
      halted.delete(node);
      try {
        return await handled(adapter, 'open')(args, node);
      } catch (error) {
        if (!(error instanceof Refused) || !error.reasons.includes('cutover-divergence')) throw error;
        const sidecar = readFileSync(join(args.directory, files.sidecar), 'utf8');
        const [, cutover = '0'] = /"raft_envelope_cutover_index": (\d+)/.exec(sidecar) ?? [];
        halted.set(node, { applied: '0', cutover, wrap: cutover !== '0', halted: ['cutover-divergence'] });
        return {};
      }
    },
    'state': (args, node) => halted.get(node) ?? handled(adapter, 'state')(args, node),
    'close': (args, node) => halted.delete(node) ? {} : handled(adapter, 'close')(args, node),
  });
};

test.serial('a node that starts halted is not blamed for the edits of its sidecar', async (t) => {
  const aead = await aeadProvider('node');
  const start = startsServed({
    serveCommand: (_args, streams) => serve(startsHalted(referenceAdapter(aead, designOf(), {})), streams),
  });
  const { report } = await runReference([], { start, run: ['damage/**'] });
  t.deepEqual(report.failures.map(({ check, got }) => `${check}: ${got}`), []);
  t.is(report.verdict, 'conformant');
});

/** The rows of an entry that it has not applied are gone after a start. `rebuilds`: the replay writes them again. */
const losesRows = (rebuilds: boolean): Design => (adapter) => {
  let starts = 0;
  let hasReplayed = false;
  return differing(adapter, {
    'open': (args, node) => {
      starts += 1;
      hasReplayed = false;
      return handled(adapter, 'open')(args, node);
    },
    'apply': (args, node) => {
      hasReplayed = rebuilds;
      return handled(adapter, 'apply')(args, node);
    },
    'state': async (args, node) => {
      const state = await handled(adapter, 'state')(args, node) as StateMessage;
      return starts > 1 && !hasReplayed ? { ...state, registry: [] } : state;
    },
  });
};

test.serial('the rows of a halted bootstrap may be rebuilt by the replay, and may not stay lost', async (t) => {
  const failedIf = async (rebuilds: boolean): Promise<string[]> =>
    (await verdictsIn('halt/rows-before-a-refused-row', variant('proposal', {}, losesRows(rebuilds)))).failed;
  t.deepEqual(await failedIf(true), []);
  t.deepEqual(await failedIf(false), ['kept-across-a-restart']);
});

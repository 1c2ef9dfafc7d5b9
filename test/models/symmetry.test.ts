/** TLC does not check that a spec is symmetric. If an invariant is not, SYMMETRY can hide its violation. */
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { configurationText, moduleOf, type Configuration } from '../../conformance/models/configuration.js';
import { models, MODULES } from '../../conformance/models/models.js';
import { wordsOfResult } from '../../conformance/models/tlc/expected.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { withTlc, write } from '../support/with-tlc.js';

/** A fault that only an uncommitted log tail shows: a node records the cutover index before the entry is committed. */
const EARLY_RECORD = String.raw`---- MODULE EarlyRecord ----
EXTENDS Cutover
RecordsEarly(n) ==
    /\ node[n].recorded = None /\ FirstCutover(log[n]) # None
    /\ node' = [node EXCEPT ![n].recorded = FirstCutover(log[n])]
    /\ UNCHANGED <<leaders, terms, log, call, committed, deaths>>
EarlySpec == Init /\ [][Next \/ \E n \in Node : RecordsEarly(n)]_vars
====
`;

const asks = { invariants: [...models.cutover.outcomes, ...models.cutover.restated] };

/** The verdict and the length of the counterexample, which have to be the same with and without symmetry. */
async function verdictOf(t: ExecutionContext, folder: string, more: Partial<Configuration>, spec = 'Spec') {
  const one: Configuration = { name: '', model: 'cutover', design: 'repaired', dropped: [], bounds: {}, asks, ...more };
  const run = async (text: string) => {
    write(folder, { 'model.cfg': text });
    const config = join(folder, 'model.cfg');
    const result = await runTlc({ module: moduleOf(one), config, include: [MODULES], small: true });
    const steps = result.trace === null ? '' : ` in ${result.trace.states.length - 1} steps`;
    return { verdict: wordsOfResult(result) + steps, states: result.distinct ?? 0 };
  };
  const text = configurationText(one).replace('SPECIFICATION Spec', `SPECIFICATION ${spec}`);
  const [reduced, full] = [await run(text), await run(text.replace(/^SYMMETRY .*\n/m, ''))];
  t.is(reduced.verdict, full.verdict);
  t.true(reduced.states < full.states, 'symmetry had no effect');
  return full.verdict;
}

withTlc('small configurations have the same verdict with and without SYMMETRY', async (t, folder) => {
  t.deepEqual(Object.values(models).filter(({ symmetric }) => symmetric).map(({ name }) => name), ['cutover']);
  write(folder, { 'EarlyRecord.tla': EARLY_RECORD });
  const early = { module: join(folder, 'EarlyRecord.tla'), bounds: { terms: 1 } };
  t.is(await verdictOf(t, folder, early, 'EarlySpec'), 'breaks I6_CutoverWriteOnce in 4 steps');
  t.is(await verdictOf(t, folder, { bounds: { nodes: 3, terms: 1, rotations: 0, snapshots: true } }), 'holds');
  const proposal = { design: 'proposal', asks: { invariants: models.cutover.outcomes } } as const;
  t.is(await verdictOf(t, folder, proposal), 'breaks I1_SealMatchesIndex in 9 steps');
});

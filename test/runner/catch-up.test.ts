/** The random histories of every run reach the states in which catching up goes wrong, and the invariants see faults there. */
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { serve } from '../../conformance/adapters/serve.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { HISTORIES } from '../../conformance/runner/explore/count.js';
import { servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { invariantChecks, loadSuite, scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { DEFAULT_SEEDS, firstFailure } from '../support/explore.js';

const start = startsInProcess(servedInProcess);

/** A fault for each state, and the kind of finding that shows it. */
const FAULTS = {
  'takes-the-newest-key-alone': /^breaks I(17|16|24)$/,
  'snapshot-keys-of-the-sidecar': /^breaks I16$/,
  'keyless-snapshot-leaves-the-index': /^breaks I18$/,
  'greatest-id-is-active': /^breaks I2[146]$/,
};

for (const [mutant, kind] of Object.entries(FAULTS)) {
  test.serial(`the histories of a run find the mutant ${mutant}`, async (t) => {
    const store = { command: mutantCommand(mutant), start, profile: 'repaired' } as const;
    t.regex((await firstFailure(store, DEFAULT_SEEDS.slice(0, HISTORIES)))?.kind ?? '', kind);
  });
}

test('a wrong chain in a history is explained by its first wrong entry', async (t) => {
  const adapter = referenceAdapter(await aeadProvider('node'), designOf(), { virtual: true, around: (handlers) => ({
    ...handlers,
    state: async (args, node) => {
      const state = await handlers.state?.(args, node) as StateMessage;
      return /^0+$/.test(state.chain ?? '') ? state : { ...state, chain: 'ab'.repeat(32) };
    },
  }) });
  const served = startsServed({ serveCommand: (_args, streams) => serve(adapter, streams) });
  const failure = await firstFailure({ command: ['-', '-'], start: served, profile: 'repaired' }, [1]);
  t.regex(failure?.violation?.expected ?? '', /^the state machine gets the plaintext of entry \d+ /);
});

test('I16 notices a snapshot that is installed without a key that the log has rotated back from (N7)', async (t) => {
  const loaded = loadSuite().scenarios.find(({ scenario }) => scenario.id === 'catch-up/rotated-back');
  if (loaded === undefined) return t.fail('no scenario catch-up/rotated-back');
  const { scenario } = loaded;
  const suite = { checks: [], scenarios: [loaded], scenarioChecks: scenarioChecks(scenario), invariantChecks: invariantChecks([scenario]) };
  const { verdicts } = await verdictsOf(mutantCommand('without-registry-names-keys'), suite, { start, slow: 100 });
  t.deepEqual(verdicts.filter(({ verdict }) => verdict !== 'passed').map(({ check }) => check), ['invariants/i16-install-equals-apply']);
});

/** The random histories of every run reach the states in which catching up goes wrong, and the invariants see faults there. */
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { serve } from '../../conformance/adapters/serve.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { Able } from '../../conformance/runner/explore/able.js';
import { glance } from '../../conformance/runner/explore/explore.js';
import { findingOf } from '../../conformance/runner/explore/findings.js';
import { Player } from '../../conformance/runner/explore/player.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { invariantChecks, loadSuite, scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';

const start = startsInProcess(servedInProcess);
const playerOf = (command: readonly string[]): Player => new Player({ command, start, profile: 'repaired', seed: '5e1f02', slow: 100 });

/** A fault for each state, and the kind of finding that shows it. */
const FAULTS = {
  'takes-the-newest-key-alone': /^breaks I17$/,
  'snapshot-keys-of-the-sidecar': /^breaks I16$/,
  'keyless-snapshot-leaves-the-index': /^breaks I18$/,
  'greatest-id-is-active': /^(admit|propose) /,
};

test('the eight histories of a run find a fault in each of the four states', async (t) => {
  const reference = playerOf(baseCommand('repaired'));
  const able = new Able(await reference.hello());
  const left = new Map(Object.entries(FAULTS));
  for (let seed = 1; seed <= 8 && left.size > 0; seed += 1) {
    const due = await reference.draw(seed, able);
    t.deepEqual([...due.broken.keys()].filter((name) => ['I16', 'I17', 'I18'].includes(name)), [], `seed ${seed}`);
    for (const [mutant, kind] of left) {
      const player = playerOf(mutantCommand(mutant));
      if (kind.test(findingOf(due, await player.play(due.history))?.kind ?? '')) left.delete(mutant);
      await player.end();
    }
  }
  await reference.end();
  t.deepEqual([...left.keys()], []);
});

test('a wrong chain in a history is explained by its first wrong entry', async (t) => {
  const adapter = referenceAdapter(await aeadProvider('node'), designOf(), { virtual: true, around: (handlers) => ({
    ...handlers,
    state: async (args, node) => {
      const state = await handlers.state?.(args, node) as StateMessage;
      return /^0+$/.test(state.chain ?? '') ? state : { ...state, chain: 'ab'.repeat(32) };
    },
  }) });
  const served = startsServed({ serveCommand: (_args, streams) => serve(adapter, streams) });
  const glanced = await glance({ command: ['-', '-'], start: served, profile: 'repaired', slow: 100, from: 1, histories: 1 });
  t.regex(glanced?.found[0]?.first.finding.breaks?.expected ?? '', /^the state machine gets the plaintext of entry \d+ /);
});

test('I16 notices a snapshot that is installed without a key that the log has rotated back from (N7)', async (t) => {
  const loaded = loadSuite().scenarios.find(({ scenario }) => scenario.id === 'catch-up/rotated-back');
  if (loaded === undefined) return t.fail('no scenario catch-up/rotated-back');
  const { scenario } = loaded;
  const suite = { checks: [], scenarios: [loaded], scenarioChecks: scenarioChecks(scenario), invariantChecks: invariantChecks([scenario]) };
  const { verdicts } = await verdictsOf(mutantCommand('without-registry-names-keys'), suite, { start, slow: 100 });
  t.deepEqual(verdicts.filter(({ verdict }) => verdict !== 'passed').map(({ check }) => check), ['invariants/i16-install-equals-apply']);
});

/** What tests of traces share: scenarios as the reference plays them, and the recording of that. */
import { run } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { servedInProcess } from '../../conformance/driver/process/bundled.js';

const suite = loadSuite();
export const known = suite.scenarios.map(({ scenario }) => scenario);
const start = startsInProcess(servedInProcess);

/** The events of a run over some scenarios, as events.ndjson has them. */
export async function played(command: readonly string[], ids: readonly string[], profile: 'repaired' | 'proposal' = 'repaired'): Promise<string> {
  const lines: string[] = [];
  await run({
    command, start, profile, crash: 'none', run: [], skip: [], out: null, seed: '5e1f02', slow: 10,
    library: {
      digest: 'sha256:test', unjudged: [], notOurs: 0, checks: [], scenarios: suite.scenarios.filter(({ scenario }) => ids.includes(scenario.id)),
      scenarioChecks: suite.scenarioChecks.filter(({ id }) => ids.some((scenario) => id.startsWith(`${scenario}/`))), invariantChecks: [],
    },
    onEvent: (event) => void lines.push(JSON.stringify(event)),
  });
  return lines.join('\n');
}

/** Runs single scenarios on a store in this process, and sorts the required checks by their verdicts. */
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { serve } from '../../conformance/adapters/serve.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import { designOf } from '../../src/node/design.js';
import type { Rules } from '../../src/node/rules.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import type { Design } from './other-designs.js';
import { runReference, suite } from './reference-run.js';

/** The options that run the reference of a profile, with other rules and inside a wrapper. */
export function variant(profile: Profile, rules: Partial<Rules>, wrap: Design = (same) => same): Partial<RunOptions> {
  const design = designOf({ ...compositions[profile], ...rules });
  const start = startsServed({
    serveCommand: async (_args, streams) =>
      serve(wrap(referenceAdapter(await aeadProvider('node'), design, { virtual: true, profile })), streams),
  });
  return { profile, start };
}

/** The names of the checks are without that of the scenario. */
export async function verdictsIn(id: string, options: Partial<RunOptions>, flags: readonly string[] = []) {
  const library = {
    ...suite, checks: [], invariantChecks: [],
    scenarios: suite.scenarios.filter(({ scenario }) => scenario.id === id),
    scenarioChecks: suite.scenarioChecks.filter(({ scenario }) => scenario === id),
  };
  const { report, tallied, events } = await runReference(flags, { library, ...options });
  const nameOf = (check: string): string => check.slice(id.length + 1);
  const having = (wanted: string): string[] => tallied.checks
    .filter(({ check, verdict }) => check.required && verdict === wanted).map(({ check }) => nameOf(check.id));
  return {
    verdict: report.verdict,
    passed: having('passed'),
    failed: having('failed'),
    notRun: (report.not_run ?? []).map(({ check }) => nameOf(check)),
    stops: events.flatMap((event) => event.type === 'scenario' ? event.stopped ?? [] : []),
  };
}

/** Short ways to run the profile `safety` in a test. */
import { runSuite, type NodeAdapter, type NodeWithoutCutover, type SafetyReport } from '../../conformance/index.js';

/** Only the cases that match, without `safety/`. Time limits are generous, since other tests share the machine. */
export const runCases = (adapter: NodeAdapter<NodeWithoutCutover>, ...patterns: string[]) =>
  runSuite({ adapter, run: patterns.map((pattern) => `safety/${pattern}`), slow: 10 });

/** All fixed scenarios, and the first schedules. */
export const runMost = (adapter: NodeAdapter<NodeWithoutCutover>) =>
  runSuite({ adapter, skip: ['safety/random/seed-{[2-9]?,100}'], slow: 10 });

/** The verdict, or else what has failed. */
export const outcomeOf = ({ verdict, problem, failures }: SafetyReport) =>
  problem ?? (failures.map(({ property, got }) => `${property}: ${got}`).join('\n') || verdict);

export const gapsOf = ({ not_tested: gaps }: SafetyReport) => gaps.join('\n');
export const unreachedIn = ({ cases }: SafetyReport) =>
  cases.filter(({ reached }) => reached === false).map(({ id, missing }) => `${id}: ${missing}`);

/** The files that follow from the code alone, path from the root to text. Every build writes them, and git ignores them. */
import { basename } from 'node:path';
import { configurationText, moduleOf } from '../../conformance/models/configuration.js';
import { configurations } from '../../conformance/models/configurations.js';
import { mutants } from '../../conformance/selftest/mutants/index.js';
import { published, publishedSchemas } from '../../conformance/cli/json-schema.js';
import { ownVectorFiles } from '../../conformance/suite/vectors/own-vectors.js';
import { clusterFile } from '../../conformance/rehearse/config/schema.js';
import { safetyReport } from '../../conformance/runner/safety/report.js';
import { safetyScenario } from '../../conformance/suite/safety/scenario.js';

/** A configuration beside each module, so that every tool for TLA+ opens and runs it: the first one of the whole design. */
const modelConfigs = (): [string, string][] => {
  const whole = configurations.filter(({ design, dropped }) => design === 'repaired' && dropped.length === 0);
  return [...new Map([...whole].reverse().map((one) => [basename(moduleOf(one), '.tla'), one]))].map(([module, one]) => [`tla/${module}.cfg`, configurationText(one)]);
};

export const derivedFiles = (): ReadonlyMap<string, string> => new Map([
  ...[...publishedSchemas(), published('safety-scenario', safetyScenario, 'input', 'A scenario of the profile safety'), published('safety-report', safetyReport, 'output', 'report.json of the profile safety'),
    published('cluster', clusterFile, 'input', 'How to run a cluster: a file for "cutcheck rehearse"')].map(([name, schema]) => [`schemas/${name}`, `${JSON.stringify(schema, null, 2)}\n`] as const),
  ...[...ownVectorFiles()].map(([name, text]) => [`conformance/vectors/own/${name}`, text] as const),
  ['conformance/selftest/mutants/faults.json', `${JSON.stringify(Object.fromEntries(mutants.map(({ id, wrong, clause }) => [id, { wrong, clause }])), null, 1)}\n`],
  ...modelConfigs(),
]);

/** The files that follow from the code alone, path from the root to text. Every build writes them, and git ignores them. */
import { mutants } from '../../conformance/selftest/mutants/index.js';
import { published, publishedSchemas } from '../../conformance/cli/json-schema.js';
import { ownVectorFiles } from '../../conformance/suite/vectors/own-vectors.js';
import { clusterFile } from '../../conformance/rehearse/config/schema.js';
import { safetyReport } from '../../conformance/safety/report/report.js';
import { safetyScenario } from '../../conformance/safety/suite/scenario.js';

export const derivedFiles = (): ReadonlyMap<string, string> => new Map([
  ...[...publishedSchemas(), published('safety-scenario', safetyScenario, 'input', 'A scenario of the profile safety'), published('safety-report', safetyReport, 'output', 'report.json of the profile safety'),
    published('cluster', clusterFile, 'input', 'How to run a cluster: a file for "cutcheck rehearse"')].map(([name, schema]) => [`schemas/${name}`, `${JSON.stringify(schema, null, 2)}\n`] as const),
  ...[...ownVectorFiles()].map(([name, text]) => [`conformance/vectors/own/${name}`, text] as const),
  ['conformance/selftest/mutants/faults.json', `${JSON.stringify(Object.fromEntries(mutants.map(({ id, wrong, clause }) => [id, { wrong, clause }])), null, 1)}\n`],
]);

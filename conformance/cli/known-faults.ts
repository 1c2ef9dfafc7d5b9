/** Loads the self-test's mutants with the checks that kill them, so that a run can say which known bug it resembles. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../spec/common/package-root.js';
import type { KnownFault } from '../runner/report/likeness.js';

const faults = z.record(z.string(), z.object({ wrong: z.string(), clause: z.string() }));
/** A row without a mutant records a failure of the unmodified composition. */
const kills = z.array(z.object({ mutant: z.string().optional(), check: z.string(), answers: z.record(z.string(), z.unknown()) }));

/** Returns an empty list if the package lacks `faults.json` or `kills.json`. */
export function knownFaults(): readonly KnownFault[] {
  const [faultsPath, killsPath] = ['faults.json', 'kills.json'].map((name) => join(packageRoot(), 'conformance', 'selftest', 'mutants', name));
  if (faultsPath === undefined || killsPath === undefined || !existsSync(faultsPath) || !existsSync(killsPath)) return [];
  const caught = new Map<string, Set<string>>();
  for (const { mutant, check, answers } of kills.parse(JSON.parse(readFileSync(killsPath, 'utf8')))) {
    if (mutant === undefined) continue;
    const failures = caught.get(mutant) ?? new Set<string>();
    caught.set(mutant, failures);
    for (const answer of Object.keys(answers)) failures.add(`${check} ${answer}`);
  }
  return Object.entries(faults.parse(JSON.parse(readFileSync(faultsPath, 'utf8')))).map(([id, { wrong, clause }]) => ({ id, wrong, clause, caught: caught.get(id) ?? new Set() }));
}

/** The faults that the suite knows, from the files that the self-test and `npm run generate` write. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../spec/common/package-root.js';
import type { KnownFault } from '../runner/report/likeness.js';

const faults = z.record(z.string(), z.object({ wrong: z.string(), clause: z.string() }));
/** What has no mutant is what a composition fails by itself. */
const kills = z.array(z.object({ mutant: z.string().optional(), check: z.string(), answers: z.record(z.string(), z.unknown()) }));

/** None where the package does not have the files. */
export function knownFaults(): readonly KnownFault[] {
  const [list, record] = ['faults.json', 'kills.json'].map((name) => join(packageRoot(), 'conformance', 'selftest', 'mutants', name));
  if (list === undefined || record === undefined || !existsSync(list) || !existsSync(record)) return [];
  const caught = new Map<string, Set<string>>();
  for (const { mutant, check, answers } of kills.parse(JSON.parse(readFileSync(record, 'utf8')))) {
    if (mutant === undefined) continue;
    const of = caught.get(mutant) ?? new Set<string>();
    caught.set(mutant, of);
    for (const answer of Object.keys(answers)) of.add(`${check} ${answer}`);
  }
  return Object.entries(faults.parse(JSON.parse(readFileSync(list, 'utf8')))).map(([id, { wrong, clause }]) => ({ id, wrong, clause, caught: caught.get(id) ?? new Set() }));
}

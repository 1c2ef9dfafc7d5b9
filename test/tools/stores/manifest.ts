/** The real stores in conformance/adapters/stores, each described by its store.json. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { problems } from '../../../conformance/adapters/serve.js';
import { parseJson } from '../../../conformance/shared/read-json.js';
import { readText } from '../../../conformance/shared/read-text.js';
import { readSafetyScenario } from '../../../conformance/suite/safety/files.js';
import { InputError, UsageError } from '../../../spec/common/errors.js';
import { packageRoot } from '../../../spec/common/package-root.js';

export const STORES = 'conformance/adapters/stores';

const text = z.string().min(1);

const run = z.strictObject({
  id: z.string().regex(/^[a-z][a-z\d-]*$/),
  title: text,
  module: text.describe('The Go module under test.'),
  goFlags: z.array(text).default([]).describe('For go build and go test.'),
  args: z.array(z.string()).describe('Of the adapter.'),
  crash: z.boolean().describe('The store has files, so a whole run has --crash all.'),
  ci: z.array(text).min(1).describe('The --run patterns of the subset that CI plays.'),
});

const finding = z.strictObject({
  id: z.string().regex(/^[A-Z]+\d+$/),
  title: text,
  run: text,
  scenario: text,
  kind: z.enum(['bug', 'documented', 'planted']),
  message: text.describe('A failure whose message contains this text belongs to the finding.'),
  cause: text,
  issue: z.url({ protocol: /^https$/ }).optional(),
  witness: z.string().regex(/^Test\w+$/).optional().describe('A Go test in witness/ that passes while the bug exists.'),
}).refine(({ kind, witness }) => kind !== 'bug' || witness !== undefined, {
  path: ['witness'], message: 'expected a Go test that shows the bug without cutcheck, got none',
});

const manifest = z.strictObject({
  title: text,
  glue: z.literal('etcd-raft').optional(),
  real: text,
  imitated: text,
  runs: z.array(run).min(1),
  findings: z.array(finding),
});

export interface Run extends z.infer<typeof run> {
  /** Of its module, as pinned. */
  readonly version: string;
}

export interface Finding extends Omit<z.infer<typeof finding>, 'run'> {
  readonly run: Run;
  /** Its scenario ends in a crash state. */
  readonly needsCrash: boolean;
}

export interface Store extends Omit<z.infer<typeof manifest>, 'runs' | 'findings'> {
  /** The name of its folder. */
  readonly name: string;
  readonly folder: string;
  readonly runs: readonly Run[];
  readonly findings: readonly Finding[];
}

/** @throws InputError that names the file and the field */
export function readChecked<Schema extends z.ZodType>(file: string, schema: Schema): z.infer<Schema> {
  const parsed = schema.safeParse(parseJson(file, readText(file)));
  if (!parsed.success) throw new InputError(`${file}: ${problems(parsed.error)}`);
  return parsed.data;
}

function versionOf(folder: string, { module, goFlags }: z.infer<typeof run>): string {
  const file = join(folder, /(?:^| )-modfile[ =](\S+)/.exec(goFlags.join(' '))?.[1] ?? 'go.mod');
  const requirements = readText(file).split('\n').map((line) => line.replace(/^require /, '').trim().split(/\s+/));
  const version = requirements.find(([path]) => path === module)?.[1];
  if (version === undefined) throw new InputError(`${file}: expected a version of ${module}, got none`);
  return version;
}

function readStore(parent: string, name: string): Store {
  const folder = join(parent, name);
  const file = join(folder, 'store.json');
  const declared = readChecked(file, manifest);
  const runs = declared.runs.map((one) => ({ ...one, version: versionOf(folder, one) }));
  const findings = declared.findings.map((one, at): Finding => {
    const itsRun = runs.find(({ id }) => id === one.run);
    if (itsRun === undefined) {
      const ids = runs.map(({ id }) => id).join(', ');
      throw new InputError(`${file}: findings.${at}.run: expected one of ${ids}, got "${one.run}"`);
    }
    return { ...one, run: itsRun, needsCrash: readSafetyScenario(join(folder, one.scenario)).crash !== undefined };
  });
  return { ...declared, name, folder, runs, findings };
}

/** @throws InputError */
export function readStores(parent = join(packageRoot(), STORES)): Store[] {
  const stores = readdirSync(parent).filter((name) => existsSync(join(parent, name, 'store.json'))).sort()
    .map((name) => readStore(parent, name));
  const ids = stores.flatMap(({ runs, findings }) => [...runs, ...findings]).map(({ id }) => id);
  const repeated = ids.find((id, at) => ids.indexOf(id) !== at);
  if (repeated !== undefined) {
    throw new InputError(`${parent}: expected each id of a run or finding once, got "${repeated}" twice`);
  }
  return stores;
}

/** @param names of folders and runs; none means all @throws UsageError */
export function selectRuns(stores: readonly Store[], names: readonly string[]): { store: Store; run: Run }[] {
  const known = stores.flatMap(({ name, runs }) => [name, ...runs.map(({ id }) => id)]);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new UsageError(`expected a store or a run (${known.join(', ')}), got "${unknown}"`);
  }
  return stores.flatMap((store) => store.runs.map((one) => ({ store, run: one })))
    .filter(({ store, run: { id } }) => names.length === 0 || names.includes(store.name) || names.includes(id));
}

export const isSameBuild = (one: Run, other: Run): boolean => one.goFlags.join(' ') === other.goFlags.join(' ');

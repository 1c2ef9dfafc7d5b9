/** The real stores in conformance/adapters/stores, each described by its store.json. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { problems } from '../../../conformance/adapters/serve.js';
import { parseJson } from '../../../conformance/shared/read-json.js';
import { readText } from '../../../conformance/shared/read-text.js';
import { readSafetyScenario } from '../../../conformance/safety/suite/files.js';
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

/** How bad a bug is, the worst first. The results list the bugs in this order. */
export const SEVERITIES = ['data-loss', 'outage', 'repair-by-hand', 'modelled', 'recovers', 'fixed'] as const;

/** A row of the table of bugs. */
const impact = z.strictObject({
  severity: z.enum(SEVERITIES),
  newest: text.optional().describe('The newest version tried, if it is not that of the run.'),
  recovers: text.describe('What the witness shows about the next starts.'),
  takes: text.describe('The fault that it needs, such as "nothing" or "a kill".'),
  known: text.describe('What others had reported. The table links it to `issue`.'),
});
export type Impact = z.infer<typeof impact>;

const finding = z.strictObject({
  id: z.string().regex(/^[A-Z]+\d+$/),
  title: text,
  run: text,
  alsoIn: z.array(text).default([]).describe('Further runs whose failures it may explain.'),
  scenario: text,
  kind: z.enum(['bug', 'documented', 'planted']),
  message: text.describe('A failure whose message contains this text belongs to the finding.'),
  cause: text,
  impact: impact.optional(),
  caveats: z.array(text).default([]).describe('The limits of the claim. They stand beside it.'),
  issue: z.url({ protocol: /^https$/ }).optional(),
  witness: z.string().regex(/^Test\w+$/).optional().describe('A Go test in witness/ that passes while the bug exists.'),
}).refine(({ kind, witness }) => kind !== 'bug' || witness !== undefined, {
  path: ['witness'], message: 'expected a Go test that shows the bug without cutcheck, got none',
}).refine((one) => one.kind !== 'bug' || one.impact !== undefined, {
  path: ['impact'], message: 'expected how bad the bug is, got nothing',
});

const manifest = z.strictObject({
  title: text,
  glue: z.literal('etcd-raft').optional(),
  real: text,
  imitated: text,
  caveat: text.optional().describe('A limit of all its findings. It stands below the table of bugs.'),
  runs: z.array(run).min(1),
  findings: z.array(finding),
});

export interface Run extends z.infer<typeof run> {
  /** Of its module, as pinned. */
  readonly version: string;
}

export interface Finding extends Omit<z.infer<typeof finding>, 'run'> {
  readonly run: Run;
  /** The kind of crash state in which its scenario ends. */
  readonly needs: 'nothing' | 'crash' | 'power-loss';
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

function needsOf(scenarioFile: string): Finding['needs'] {
  const { crash } = readSafetyScenario(scenarioFile);
  if (crash === undefined) return 'nothing';
  return crash.kind === 'process-crash' ? 'crash' : 'power-loss';
}

function readStore(parent: string, name: string): Store {
  const folder = join(parent, name);
  const file = join(folder, 'store.json');
  const declared = readChecked(file, manifest);
  const runs = declared.runs.map((one) => ({ ...one, version: versionOf(folder, one) }));
  const runNamed = (field: string, wanted: string): Run => {
    const found = runs.find(({ id }) => id === wanted);
    if (found !== undefined) return found;
    throw new InputError(`${file}: ${field}: expected one of ${runs.map(({ id }) => id).join(', ')}, got "${wanted}"`);
  };
  const findings = declared.findings.map((one, at): Finding => {
    for (const other of one.alsoIn) runNamed(`findings.${at}.alsoIn`, other);
    return { ...one, run: runNamed(`findings.${at}.run`, one.run), needs: needsOf(join(folder, one.scenario)) };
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

/**
 * @param names of folders and runs; none means all
 * @throws UsageError
 */
export function selectRuns(stores: readonly Store[], names: readonly string[]): { store: Store; run: Run }[] {
  const known = stores.flatMap(({ name, runs }) => [name, ...runs.map(({ id }) => id)]);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new UsageError(`expected a store or a run (${known.join(', ')}), got "${unknown}"`);
  }
  return stores.flatMap((store) => store.runs.map((one) => ({ store, run: one })))
    .filter(({ store, run: { id } }) => names.length === 0 || names.includes(store.name) || names.includes(id));
}

/**
 * The house: who may import whom, that every exported operation names its clauses, and that
 * what is generated is fresh.
 */
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join, normalize, relative } from 'node:path';
import test from 'ava';
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { reasons } from '../../spec/reasons.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { clauseTags } from '../../docs/book/code/traceability.js';
import { generatedFiles } from '../tools/generated-files.js';
import { staleAt } from '../support/stale.js';
import { ts } from '../../docs/book/code/typescript.js';
import { clauseOf, PROPERTY_IDS } from '../../conformance/safety/oracle/properties.js';

const root = packageRoot();
const sources = (folder: string): string[] => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.ts')).map((name) => join(folder, name)).sort();
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const scanned = new Map<string, string[]>();

/** The specifiers that a file imports. Each file is scanned once. */
function modulesOf(file: string): string[] {
  const modules = scanned.get(file) ?? ts.preProcessFile(read(file)).importedFiles.map(({ fileName }) => fileName);
  scanned.set(file, modules);
  return modules;
}

/** Files of the project that a file imports, as paths from the root. */
const imports = (file: string): string[] => modulesOf(file).filter((name) => name.startsWith('.'))
  .map((name) => normalize(join(dirname(file), name)).replace(/\.js$/, '.ts'));

const STREET = ['spec', 'src/ports', 'src/base', 'src/6E-1', 'src/6E-2', 'src/6E-3', 'src/repair', 'src/node', 'src/group', 'src/server', 'src'];
const placeOnStreet = (file: string): number => STREET.findIndex((room) => file.startsWith(`${room}/`));

test('on the street spec → ports → base → 6E-1 → 6E-2 → 6E-3 → repair → node → group → server each imports only from its left', (t) => {
  const files = [...sources('spec'), ...sources('src')];
  t.true(files.length > 10);
  for (const file of files) {
    for (const imported of imports(file)) {
      const [from, to] = [placeOnStreet(file), placeOnStreet(imported)];
      t.true(to >= 0 && to <= from, `${file} imports ${imported}`);
    }
  }
});

/** Who in the suite knows what of `src/`: all others know nothing of it. */
const KNOWN: readonly (readonly [room: RegExp, knows: RegExp])[] = [
  [/^conformance\/(compat|adapters\/reference|selftest\/mutants)\//, /^src\/(?!server\/)/],
  // The addresses and proxies of a cluster, and nothing that judges or serves.
  [/^conformance\/rehearse\//, /^src\/server\/(free-ports|listen|relay)\.ts$/],
  [/^conformance\/cli\/node\//, /^src\//],
];

/** The gRPC library takes deadlines by the clock of the system, and strace writes its times so. */
const CLOCK_OF_THE_SYSTEM = ['conformance/driver/process/traced-syncs.ts', 'src/server/client.ts'];

test('time limits and waits use `performance.now()`: the clock of the system may go back', (t) => {
  t.deepEqual([...sources('spec'), ...sources('src'), ...sources('conformance')].filter((file) => /\bDate\.now\(/.test(read(file))).sort(), CLOCK_OF_THE_SYSTEM);
});

test('the suite does not know the reference', (t) => {
  for (const file of sources('conformance')) {
    const [room, knows] = KNOWN.find(([one]) => one.test(file)) ?? [];
    for (const imported of imports(file)) {
      if (imported.startsWith('src/')) t.true(knows?.test(imported), `${file} imports ${imported}`);
      // Nor through the door of those who may: only a process of their own brings them in.
      const door = KNOWN.find(([one]) => one.test(imported))?.[0];
      const isCommand = file.startsWith('conformance/cli/node/') && /^conformance\/(rehearse|adapters\/reference\/designs)\//.test(imported);
      if (door !== undefined) t.true(door === room || isCommand, `${file} imports ${imported}`);
      t.notRegex(imported, /^(test|docs)\//, file);
    }
  }
});

/** The folders of `conformance/` with code, lowest first. `vectors` and `scenarios` hold data. */
const LAYERS = [
  'shared', 'protocol', 'suite', 'adapters', 'compat', 'driver', 'runner', 'selftest', 'models', 'safety', 'rehearse',
  'cli',
];

test(`in conformance/, each of ${LAYERS.join(' → ')} imports only from its left`, (t) => {
  const folders = readdirSync(join(root, 'conformance'), { withFileTypes: true }).filter((one) => one.isDirectory());
  t.deepEqual(folders.map(({ name }) => name).sort(), [...LAYERS, 'vectors', 'scenarios'].sort());
  // Only the commands and the entry point choose between the two suites.
  const order = [...LAYERS.slice(0, -1), 'run-suite.ts', 'cli', 'index.ts'];
  const layer = (file: string): number => order.indexOf(file.split('/')[1] ?? '');
  for (const file of sources('conformance')) {
    t.true(layer(file) >= 0, `${file} is in no layer`);
    for (const imported of imports(file).filter((name) => name.startsWith('conformance/'))) {
      t.true(layer(imported) <= layer(file), `${file} imports ${imported}`);
    }
  }
});

const FOLDERS = {
  runner: [
    'plan', 'report', 'vectors', 'cluster', 'invariants', 'excuses', 'audit', 'scenarios', 'crashes', 'explore',
    'diagnosis', 'replay', 'output',
  ],
  safety: ['suite', 'adapter', 'oracle', 'cluster', 'cases', 'crash', 'report', 'failures'],
};

for (const [suite, folders] of Object.entries(FOLDERS)) {
  test(`in conformance/${suite}, each of ${folders.join(' → ')} imports only from its left`, (t) => {
    const top = `conformance/${suite}`;
    // The files beside the folders stand above them all.
    const place = (file: string) => dirname(file) === top ? folders.length : folders.indexOf(file.split('/')[2]!);
    for (const file of sources(top)) {
      t.true(place(file) >= 0, `${file} is in no folder of the order`);
      for (const imported of imports(file).filter((name) => name.startsWith(`${top}/`))) {
        t.true(place(imported) <= place(file), `${file} imports ${imported}`);
      }
    }
    t.true(read('conformance/README.md').includes(folders.join(' → ')));
  });
}

test('the profile safety takes nothing from the runner of Stage 6E', (t) => {
  const foreign = /^conformance\/(runner|selftest|models)\//;
  t.deepEqual(sources('conformance/safety').flatMap(imports).filter((name) => foreign.test(name)), []);
});

test('there is no import cycle outside the frozen code, not even of types', (t) => {
  const done = new Set<string>();
  const cycles: string[] = [];
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(' → '));
    else if (!done.has(file) && !file.startsWith('conformance/compat/')) {
      for (const imported of imports(file)) visit(imported, [...path, file]);
      done.add(file);
    }
  };
  for (const file of ['spec', 'src', 'conformance', 'test', 'docs'].flatMap(sources)) visit(file, []);
  t.deepEqual(cycles, []);
});

test('runner, rehearsals and TLC leave children and signals to conformance/shared/processes.ts', (t) => {
  const files = ['driver', 'runner', 'safety', 'rehearse', 'models'].flatMap((folder) => sources(`conformance/${folder}`));
  t.deepEqual(files.filter((file) => /\bspawn\(|\bprocess\.(kill|on)\(/.test(read(file))), []);
});

test('the node meets its network in src/server alone', (t) => {
  for (const file of ['spec', 'src', 'conformance'].flatMap(sources)) {
    if (/^(src\/server|conformance\/cli\/node)\//.test(file)) continue;
    const modules = modulesOf(file);
    // The suite may reach for what it drives; the core has no network at all.
    const foreign = file.startsWith('conformance/') ? /^@grpc\// : /^(@grpc\/|node:(net|tls|http|http2|https|dgram)$)/;
    for (const name of modules) t.notRegex(name, foreign, file);
  }
});

test('rehearsals, and the commands around a node, take from the suite what every command shares, and nothing that judges an adapter', (t) => {
  const shared = /^conformance\/(shared\/.+|rehearse\/.+|cli\/node\/.+|adapters\/reference\/designs\/compositions)\.ts$/;
  for (const file of ['conformance/rehearse', 'conformance/cli/node'].flatMap(sources)) {
    for (const imported of imports(file)) t.true(/^(spec|src)\//.test(imported) || shared.test(imported), `${file} imports ${imported}`);
  }
});

/** What these print is read by a program; and the printer itself. */
const PRINTS = /^conformance\/(shared\/print|adapters\/.+|rehearse\/examples\/.+|selftest\/(puppet\/(puppet|misbehaviours)|mutants\/main))\.ts$/;

test('commands print through conformance/shared/print.ts alone, so that no text from outside is obeyed by a terminal', (t) => {
  for (const file of sources('conformance').filter((name) => !PRINTS.test(name))) t.notRegex(read(file), /std(out|err)\.write|console\.\w+\(/, file);
});

test('nobody goes out and comes in again by the name of the package', (t) => {
  for (const file of ['spec', 'src', 'conformance', 'docs'].flatMap(sources)) {
    const byName = modulesOf(file).filter((name) => /^cutcheck(\/|$)/.test(name));
    // The skeleton is copied out of the house, and imports as its readers do.
    if (/^conformance\/adapters\/(safety\/templates|typescript-store)\//.test(file)) continue;
    t.deepEqual(byName, file.startsWith('conformance/adapters/skeleton/') ? ['cutcheck/protocol'] : [], file);
  }
});

test('what src/ exports is exported where it stands, so that no operation slips past its clauses', (t) => {
  // What another file exports already has its clauses there.
  const again = /^export (type )?\{.* from '\.\//;
  for (const file of sources('src').filter((name) => !name.startsWith('src/server/'))) t.deepEqual((read(file).match(/^export (\*|\{|type \{).*$/gm) ?? []).filter((line) => !again.test(line)), [], file);
});

test('every import leads to a file', (t) => {
  for (const file of ['spec', 'src', 'conformance', 'test', 'docs'].flatMap(sources)) {
    for (const imported of imports(file)) t.true(existsSync(join(root, imported)), `${file} imports ${imported}`);
  }
});

const tags = clauseTags(root);

test('every exported operation of src/ names the clauses that it implements, and they exist', (t) => {
  t.true(tags.length > 50);
  for (const { file, symbol, clauses: ids, line } of tags) {
    const where = `${relative(root, file) || file}:${line} ${symbol}`;
    t.true(ids.length > 0, `${where} names no clause`);
    for (const id of ids) t.true(Object.hasOwn(clauses, id), `${where} names ${id}, which is no clause`);
  }
});

test('every clause is named by an operation', (t) => {
  const named = new Set(tags.flatMap((tag) => tag.clauses));
  // The properties of the profile `safety` hold of a whole store. The runner names them.
  for (const property of PROPERTY_IDS) named.add(clauseOf(property));
  for (const clause of Object.values(clauses)) {
    t.true(named.has(clause.id), `${clause.id} is named by no exported operation of src/`);
  }
});

test('every clause of a level has a check', (t) => {
  const { checks, scenarioChecks, invariantChecks } = loadSuite();
  const checked = new Set<string>([...checks, ...scenarioChecks, ...invariantChecks].map(({ clause }) => clause));
  for (const { id, level } of Object.values(clauses)) t.true(level === null || checked.has(id), `${id} has no check: add a vector, or a check in a scenario`);
});

test('a wrong clause id does not compile', (t) => {
  const right: ClauseId = 'base/raft-aad';
  // @ts-expect-error No clause has this id; should one ever have it, this line stops compiling.
  const wrong: ClauseId = 'base/no-such-clause';
  t.true(Object.hasOwn(clauses, right));
  t.false(Object.hasOwn(clauses, wrong));
});

test('an error of the Go implementation stands for one reason only', (t) => {
  const errors = Object.values(reasons).flatMap(({ error }) => error ?? []);
  t.deepEqual(errors, [...new Set(errors)]);
});

test('what is generated is fresh (pages for which something runs: shown-runs.test.ts)', async (t) => {
  const stale = [...await generatedFiles()].flatMap(([name, text]) => staleAt(name, existsSync(join(root, name)) ? read(name) : '', text));
  if (stale.length > 0) t.fail(stale.join('\n'));
  else t.pass();
});

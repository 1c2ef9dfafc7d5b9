/**
 * `cutcheck model`: what the models say of the design. Without a name it checks all configurations against what is expected and on record; with one
 * it asks a question of your own.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import cliProgress from 'cli-progress';
import type { Command } from 'commander';
import { COMPOSITIONS } from '../../spec/rules.js';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { checkAll, runConfiguration, wordsOf, type Checked } from '../models/check.js';
import { readableConfigurationText } from '../models/configuration.js';
import { configurations, keepsTrace, type Planned } from '../models/configurations.js';
import { MODEL_NAMES, models, TLA_NAMES } from '../models/models.js';
import { nonceSearchesOf, runQuestion, SMALL_STATES } from '../models/question-run.js';
import { dated, parseRecord, recordText, type RecordRow } from '../models/record.js';
import { followUpsOf, whyItHolds } from '../models/rule-evidence.js';
import { SHORT_CONFIGURATIONS, SHORT_MODELS, shortConfigurationNamed } from '../models/short-models.js';
import { toKeep, traceFile, TRACES, traceText } from '../models/traces.js';
import { count, listed } from '../../spec/common/text.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withSignals } from '../shared/processes.js';
import { runDistributed } from '../models/tlc/distributed.js';
import { SetUpError } from '../models/tlc/errors.js';
import { announceDownload } from '../models/tlc/jar.js';
import type { Progress } from '../models/tlc/result.js';
import { SanyError } from '../models/tlc/sany.js';
import { simulationResult } from '../models/tlc/simulation.js';
import { checkerLines } from '../models/tlc/told.js';
import { BROKEN, checkedLines, counterexampleLines, tellAnswer, type AnswerFormat } from './model-answer.js';
import { adviceForFile, commandForFile, isUserFile } from './model-files.js';
import { NAMES, questionOf, type Asked } from './model-question.js';
import { askShortModel } from './model-short.js';
import { checkOutputFile } from './output-file.js';
import { withHeartbeat } from './progress.js';
import { columns, printJson, printLines, printText, tellText } from '../shared/print.js';
import { milliseconds } from './time.js';
import { nameIn } from '../shared/nearest.js';
import { tell } from '../shared/exit.js';

interface Options extends Asked, AnswerFormat {
  readonly full?: boolean; readonly shard?: string; readonly record?: boolean; readonly list?: boolean;
  readonly simulate?: string; readonly for?: string; readonly seed?: string; readonly workers?: string; readonly config?: boolean;
  readonly coverage?: boolean;
}

const RECORD = 'tla/record.json';

const several = (value: string, before: readonly string[]): string[] => [...before, ...listed(value)];

export function register(program: Command): void {
  program.command('model')
    .description('check the TLA+ models of the design with TLC: all configurations against their expected results, or one that you define')
    .argument('[name]', `a short model (${SHORT_MODELS.map(({ name }) => name).join(', ')}), `
      + `a model with rules to drop (${MODEL_NAMES.join(', ')}), or a configuration from --list`)
    .option('--list', 'list the configurations')
    .option('--full', 'also run the long configurations')
    .option('--shard <i/n>', 'run shard i of n')
    .option('--record', `write the results into ${RECORD} and the counterexamples into ${TRACES}, instead of comparing`)
    .option('--design <name>', `the design to check (${Object.keys(COMPOSITIONS).join(', ')}; default: repaired)`)
    .option('--drop <rule...>', 'drop these rules from the design, and check the property that each protects', several, [])
    .option('--bound <word=value...>', 'bound the model, such as nodes=3 terms=3 calls=2 proposals=1 crashes=1 snapshots=true callers=write+admin', several, [])
    .option('--property <id>', `check only this property: ${Object.keys(TLA_NAMES).join(', ')}; or one that your --module defines. "cutcheck explain I1" says what a property means`)
    .option('--module <file>', 'use your own module, which extends that of the model')
    .option('--workers <n>', 'TLC worker threads; with more than one, the depth is not exact')
    .option('--coverage', 'always list the actions and branches that never happened, which nearly doubles the time; '
      + `by default only a search of up to ${SMALL_STATES} states without --workers is sure to list them`)
    .option('--simulate <runs>', 'simulate this many random behaviours instead of checking exhaustively')
    .option('--for <time>', 'simulate for this long, such as 10m')
    .option('--seed <n>', 'seed of the simulation')
    .option('--distributed <hosts>', 'run distributed TLC: one host for each worker, such as a,b,b. Java then opens one free port and more random ones, on all network interfaces of these machines')
    .option('--config', 'print the TLC configuration and do not run it')
    .option('--itf <file>', 'write the counterexample to a file, in the format of Apalache and Quint')
    .option('--mermaid', 'print the counterexample as a sequence diagram')
    .option('--to-scenario', 'print the counterexample of dispatch or cutover as a scenario for "cutcheck run --scenarios"')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', `
Exit codes:
  0    every result is as expected; or your question has no counterexample
  1    a result is not as expected; or your question has a counterexample
  2    usage or input error
  ${BROKEN}    TLC gave no result
  101  no Java    102  no TLC    103  another TLC than expected`)
    .allowExcessArguments()
    .action(model);
}

async function model(given: string | undefined, options: Options, { args }: Command): Promise<void> {
  checkArguments(args, options);
  announceDownload(tell);
  const name = nameIn(NAMES, given ?? '') ?? given;
  try {
    if (options.list === true) return list(options);
    const short = shortConfigurationNamed(name ?? '');
    if (short !== undefined) return await askShortModel(short, options);
    const asks = options.design ?? options.property ?? options.module ?? options.simulate ?? options.for ?? options.distributed;
    if (name === undefined || (configurations.some((one) => one.name === name) && asks === undefined && options.drop.length + options.bound.length === 0 && options.config !== true && options.itf === undefined && options.mermaid !== true && options.toScenario !== true)) {
      if (name === undefined && (asks !== undefined || options.drop.length + options.bound.length > 0)) throw new UsageError(`these options need the name of a model: ${MODEL_NAMES.join(', ')}`);
      return await checkSet(name, options);
    }
    return await ask(name, options);
  } catch (error) {
    if (!(error instanceof SetUpError || error instanceof SanyError)) throw error;
    tell(error.message);
    process.exitCode = error instanceof SanyError ? BROKEN : error.exitCode;
  }
}

/** `check` and TLC take files, as their argument and after `--config`. This command takes none there. */
function checkArguments(args: readonly string[], options: Options): void {
  const { config = false, list: lists = false, module } = options;
  const file = args.find((one) => /\.cfg$/i.test(one) && (args.length > 1 || !shortConfigurationNamed(one)));
  if (config && file !== undefined) {
    const name = args.find((one) => one !== file) ?? '';
    const short = shortConfigurationNamed(name)?.model.module;
    const own = MODEL_NAMES.find((one) => one === name.split('/')[0]);
    const bundled = short !== undefined ? join(packageRoot(), short) : own && models[own].module;
    const command = commandForFile(file, module ?? (isUserFile(name) ? name : bundled));
    throw new UsageError(`--config prints a configuration, and takes no file. To run ${file}: ${command}`);
  }
  // TLC also takes the path of a module without its extension.
  const unknown = args.filter((one) => nameIn(NAMES, one) === undefined && !shortConfigurationNamed(one));
  const userFile = args.length === 0 ? module : [...args, ...unknown.map((one) => `${one}.tla`)].find(isUserFile);
  if (userFile !== undefined && args.length <= 1 && !lists) {
    throw new UsageError(`these options need the name of a model, got only the file ${userFile}. `
      + adviceForFile(userFile, options));
  }
  if (args.length > 1) throw new UsageError(`expected one name, got ${args.length}: ${args.join(' ')}`);
}

function list({ json = false }: Options): void {
  const rows = configurations.map(({ name, extent, expects, says }) => ({ name, extent, expects: typeof expects === 'string' ? expects : `breaks ${expects.breaks}`, says }));
  if (json) return printJson(rows);
  printLines(columns(['configuration', 'runs', 'expected', 'description'], [
    ...SHORT_CONFIGURATIONS
      .map(({ name, breaks, says }) => [name, 'by name', breaks === null ? 'holds' : `breaks ${breaks}`, says]),
    ...rows.map((row) => [row.name, row.extent, row.expects, row.says]),
  ]));
}

// All configurations

const readRecord = (): RecordRow[] => {
  try {
    return parseRecord(readFileSync(join(packageRoot(), RECORD), 'utf8'));
  } catch (error) {
    throw new InputError(`${RECORD}: expected the record of the models, and it cannot be read (${(error as Error).message}); "cutcheck model --full --record" writes a new one`);
  }
};

function chosen(name: string | undefined, { full = false, shard }: Options): readonly Planned[] {
  if (name !== undefined) return configurations.filter((one) => one.name === name);
  const all = configurations.filter(({ extent }) => full || extent === 'quick');
  if (shard === undefined) return all;
  const [, part, of] = /^(\d+)\/(\d+)$/.exec(shard) ?? [];
  if (part === undefined || of === undefined || Number(part) < 1 || Number(part) > Number(of)) throw new UsageError(`--shard: expected i/n with i from 1 to n, got "${shard}"`);
  return all.filter((_one, at) => at % Number(of) === Number(part) - 1);
}

async function checkSet(name: string | undefined, options: Options): Promise<void> {
  const { record = false, json = false } = options;
  if (record && !existsSync(join(packageRoot(), TRACES))) throw new InputError(`--record: expected a checkout of cutcheck, which has ${TRACES}, got the installed package`);
  const before = record ? [] : readRecord();
  const planned = chosen(name, options);
  const begun = performance.now();
  const checked = await withSignals((signal) => withBar(planned.length, (onChecked) =>
    checkAll(planned, record ? null : new Map(before.map((row) => [row.name, row])), { onChecked, signal })));
  if (record) {
    const rows = new Map([...(name === undefined && options.full === true && options.shard === undefined ? [] : readRecordOr()).map((row): [string, RecordRow] => [row.name, row]), ...checked.flatMap(({ row }): [string, RecordRow][] => row === null ? [] : [[row.name, row]])]);
    keepTraces(checked);
    writeFileSync(join(packageRoot(), RECORD), recordText(configurations.flatMap((one) => {
      const row = rows.get(one.name);
      return row === undefined ? [] : [dated(one, row)];
    })));
  }
  const wrong = checked.filter(({ problem }) => problem !== null);
  const seconds = Math.round((performance.now() - begun) / 100) / 10;
  if (json) {
    printJson({ configurations: checked.map(({ configuration, result, row, problem }) => ({ name: configuration.name, row, problem, milliseconds: result.milliseconds, generated: result.generated, tlc: result.tlc })), seconds });
  } else {
    printLines([
      ...name === undefined ? [] : checked.flatMap(counterexampleOf),
      ...columns(['configuration', 'result', 'states', 's'], checked.map(({ configuration, result, row }) =>
        [configuration.name, row === null ? 'no answer' : row.comes_to === 'holds' ? 'holds' : wordsOf(row), result.distinct ?? '–', (result.milliseconds / 1000).toFixed(1)])),
      ...name === undefined ? [] : checked.flatMap(limitsOf),
      ...checkerLines(...checked.map(({ result }) => result)),
      ...wrong.map((one) => `WRONG  ${one.configuration.name}: ${one.problem ?? ''}`),
      `${count(checked.length, 'configuration')}: ${checked.length - wrong.length} as expected, ${wrong.length} not · ${seconds} s`,
    ]);
  }
  process.exitCode = checked.some(({ row }) => row === null) ? BROKEN : wrong.length > 0 ? 1 : 0;
}

const counterexampleOf = ({ configuration: question, result }: Checked): string[] =>
  result.trace === null ? [] : [...counterexampleLines({ question, result }, result.trace), ''];

/** What it means that a configuration without a rule holds. */
const limitsOf = ({ configuration, row }: Checked): string[] =>
  row?.comes_to === 'holds' && configuration.dropped.length > 0
    ? [...checkedLines(configuration, []), ...whyItHolds(configuration, [])] : [];

/** Keeps the counterexamples that are expected: pages and scenarios are made from them. */
function keepTraces(checked: readonly Checked[]): void {
  for (const { configuration, result } of checked) {
    const kept = keepsTrace(configuration) ? toKeep(configuration, result) : null;
    if (kept !== null) writeFileSync(join(packageRoot(), traceFile(configuration.name)), traceText(kept));
  }
}

const readRecordOr = (): RecordRow[] => {
  try {
    return readRecord();
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
};

async function withBar<T>(total: number, run: (onChecked: (checked: Checked) => void) => Promise<T>): Promise<T> {
  const bar = process.stderr.isTTY ? new cliProgress.SingleBar({ format: ' {bar} {value}/{total} configurations · {name}', stream: process.stderr, clearOnComplete: true, hideCursor: null }) : null;
  bar?.start(total, 0, { name: '' });
  let done = 0;
  const status = (): string => `${done} of ${count(total, 'configuration')}`;
  try {
    return await withHeartbeat(status(), (setStatus) => run(({ configuration }) => {
      done += 1;
      setStatus(status());
      bar?.increment({ name: configuration.name });
    }));
  } finally {
    bar?.stop();
  }
}

// A question of one's own

const natural = (flag: string, value: string): number => {
  if (!/^[1-9]\d{0,8}$/.test(value)) throw new UsageError(`${flag}: expected a whole number above 0, got "${value}"`);
  return Number(value);
};

async function ask(name: string, options: Options): Promise<void> {
  const question = await questionOf(name, options);
  if (options.config === true) return printText(readableConfigurationText(question));
  if (options.distributed !== undefined && 'liveness' in question.asks) throw new UsageError('--distributed: this mode of TLC cannot check liveness properties; run it on one machine');
  checkOutputFile('--itf', options.itf);
  const workers = options.workers === undefined ? undefined : natural('--workers', options.workers);
  const flags = [
    ...options.simulate !== undefined ? ['-simulate', `num=${natural('--simulate', options.simulate)}`, '-depth', '200'] : options.for !== undefined ? ['-simulate', '-depth', '200'] : [],
    ...options.seed === undefined ? [] : ['-seed', `${natural('--seed', options.seed)}`],
  ];
  const { distributed, coverage = false } = options;
  const simulates = flags.some((flag) => flag === '-simulate');
  if (coverage && (simulates || distributed !== undefined)) {
    throw new UsageError('--coverage: it needs a full search; leave out --simulate, --for and --distributed');
  }
  const result = await withSignals((signal) => withCounts((onProgress) => {
    if (distributed !== undefined) {
      const cluster = { hosts: listed(distributed), threads: workers ?? 1, onLostWorker: tell };
      return runConfiguration(question, { onProgress, signal }, (run) => runDistributed({ ...run, ...cluster }));
    }
    if (flags.length === 0 && workers === undefined && !coverage) return runQuestion(question, { onProgress, signal });
    const timed = options.for !== undefined && { deadlineMs: milliseconds(options.for), endless: true };
    return runConfiguration(question, { workers: workers ?? 1, ...timed, coverage, flags, onProgress, signal });
  }));
  // A rule's own property may be one that only another model states.
  const exhaustive = result.verdict === 'holds' && distributed === undefined && options.toScenario !== true;
  const ofRules = options.property === undefined && options.module === undefined ? followUpsOf(question) : [];
  const followUps = exhaustive ? [...ofRules, ...nonceSearchesOf(question)] : [];
  for (const followUp of followUps) {
    const other = await withSignals((signal) => runConfiguration(followUp, { workers: 1, signal }));
    if (other.verdict === 'holds') continue;
    if (ofRules.includes(followUp)) {
      tell(`the model ${question.model} does not state the property of the dropped rule; ${followUp.model} checks it`);
    }
    return tellAnswer({ question: followUp, result: other }, [], options);
  }
  tellAnswer({ question, result: simulates ? simulationResult(result) : result }, followUps, options);
}

async function withCounts<T>(run: (onProgress: (progress: Progress) => void) => Promise<T>): Promise<T> {
  const begun = performance.now();
  return await withHeartbeat('TLC is searching', (setStatus) => run(({ distinct, queue, depth }) => {
    if (distinct === null) return;
    setStatus(`${distinct} states, ${queue} left`);
    const seconds = (performance.now() - begun) / 1000;
    if (process.stderr.isTTY) tellText(`${distinct} states, ${Math.round(distinct / seconds)} a second, ${queue} left, ${depth} steps deep, ${Math.round(seconds)} s`);
  }));
}

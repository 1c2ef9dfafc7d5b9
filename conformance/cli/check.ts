/**
 * `cutcheck check`: runs TLC on a user's spec, and prints a one-line verdict and what each step of a counterexample
 * changed. Given a JSON file, it runs all configurations in it, and compares them with their expected results.
 */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Command } from 'commander';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { count, listed } from '../../spec/common/text.js';
import { newJunit } from '../shared/junit-builder.js';
import { withSignals } from '../shared/processes.js';
import { runDistributed } from '../models/tlc/distributed.js';
import { SetUpError } from '../models/tlc/errors.js';
import { differenceOf, expectedFile, gaveResult, recordedRow, wordsOfResult, type ExpectedFile, type ExpectedRow } from '../models/tlc/expected.js';
import { toItf } from '../models/tlc/itf.js';
import { OTHER_BUILD } from '../models/tlc/read.js';
import type { TlcResult } from '../models/tlc/result.js';
import { runTlc } from '../models/tlc/run.js';
import { simulationResult } from '../models/tlc/simulation.js';
import {
  annotation, checkedText, checkerLines, narrowingLines, traceDiagram, traceLines, verdictLine,
} from '../models/tlc/told.js';
import { tell } from '../shared/exit.js';
import { checkOutputFile } from './output-file.js';
import { columns, printJson, printLines, printText, tellText } from '../shared/print.js';
import { parseJson } from '../shared/read-json.js';
import { readText } from '../shared/read-text.js';
import { checkText } from './spec-file.js';
import { milliseconds } from './time.js';
import { toolsOf, withTlcOptions, type TlcOptions } from './tlc-options.js';

interface Flags extends TlcOptions {
  readonly config?: string; readonly workers?: string; readonly for?: string; readonly record?: boolean;
  readonly json?: boolean; readonly itf?: string; readonly mermaid?: boolean; readonly junit?: string; readonly annotations?: boolean;
  readonly distributed?: string;
}

/** The exit code if TLC gave no result. */
const NO_RESULT = 6;

const HELP = `
SPEC is a .tla file; its configuration is the .cfg of the same name, or that of --config. Or it is a .json file that has the expected result of each
configuration: then all of them are run, and the differences are printed. --record writes that file from the results; a new one gets every .cfg in its folder
that is named as a module.

Exit codes:
  0    nothing is violated; or every result is as expected
  1    a property is violated, or there is a deadlock; or a result is not as expected
  2    usage or input error
  ${NO_RESULT}    TLC gave no result
  101  no Java    102  no TLC    103  another download than expected`;

export function register(program: Command): void {
  const command = program.command('check').description('check your own TLA+ spec with TLC, and print only what each step of a counterexample changed')
    .argument('<spec>', 'a .tla file, or a .json file with expected results')
    .option('--config <file>', 'the configuration');
  withTlcOptions(command)
    .option('--workers <n>', 'TLC worker threads; with more than one, a counterexample may not be the shortest. A configuration with a PROPERTY always gets one')
    .option('--for <time>', 'simulate for this long, such as 10m, instead of checking exhaustively')
    .option('--distributed <hosts>', 'run distributed TLC with one worker for each host, such as a,b,b; --workers '
      + 'sets the threads of each. Java listens on random ports, on all network interfaces of these machines')
    .option('--record', 'write the results into the .json file, instead of comparing')
    .option('--json', 'print the result as JSON')
    .option('--itf <file>', 'write the counterexample to a file, in the format of Apalache and Quint')
    .option('--mermaid', 'print the counterexample as a diagram')
    .option('--junit <file>', 'write the results for CI systems')
    .option('--annotations', 'print annotations for GitHub; the default in GitHub Actions')
    .addHelpText('after', HELP)
    .action(check);
}

async function check(spec: string, flags: Flags): Promise<void> {
  checkOutputFile('--itf', flags.itf);
  checkOutputFile('--junit', flags.junit);
  try {
    await (/\.json$/i.test(spec) ? checkAll(spec, flags) : checkOne(spec, flags));
  } catch (error) {
    if (!(error instanceof SetUpError)) throw error;
    tell(error.message);
    process.exitCode = error.exitCode;
  }
}

const configOf = (module: string, config = module.replace(/\.tla$/, '.cfg')): string => config;

async function runner(flags: Flags): Promise<(module: string, config?: string) => Promise<TlcResult>> {
  const { workers, for: time, distributed } = flags;
  if (workers !== undefined && !/^([1-9]\d{0,2}|auto)$/.test(workers)) throw new UsageError(`--workers: expected a whole number above 0 or "auto", got "${workers}"`);
  if (distributed !== undefined && (time !== undefined || workers === 'auto')) {
    const other = time === undefined ? '--workers auto' : '--for';
    throw new UsageError(`--distributed: it checks all states with a fixed number of threads; leave out ${other}`);
  }
  const { tools, preRelease } = await toolsOf(flags);
  const simulation = time === undefined ? {} : { deadlineMs: milliseconds(time), endless: true, flags: ['-simulate'] };
  return async (module, config) => {
    const path = configOf(module, config);
    checkText(module, 'a module of TLA+');
    checkText(path, 'a configuration of TLC');
    const run = { module, config: path, ...tools, onUserOutput: tellText };
    const result = await withSignals((signal) => distributed === undefined
      ? runTlc({ ...run, signal, workers: workers === 'auto' ? workers : Number(workers ?? 1), ...simulation })
      : runDistributed({ ...run, signal, hosts: listed(distributed), threads: Number(workers ?? 1), onLostWorker: tell }));
    if (result.problem?.startsWith(OTHER_BUILD) === true) tell(!preRelease ? 'try --tlc 1.8, or name another build with --jar' : 'name another build with --jar');
    return time === undefined ? result : simulationResult(result);
  };
}

async function checkOne(module: string, flags: Flags): Promise<void> {
  if (!module.endsWith('.tla')) throw new UsageError(`expected a .tla or a .json file, got "${module}"`);
  if (flags.record === true) throw new UsageError('--record: expected a .json file to write to, got a module');
  const result = await (await runner(flags))(module, flags.config);
  const { trace, verdict } = result;
  if (flags.itf !== undefined && trace !== null) writeFileSync(flags.itf, `${JSON.stringify(toItf(trace, basename(module)), null, 1)}\n`);
  if (flags.junit !== undefined) writeJunit(flags.junit, [{ name: basename(configOf(module, flags.config)), result, problem: verdict === 'holds' || verdict === 'nothing-found' ? null : verdictLine(module, result) }]);
  if (flags.json === true) printJson(result);
  else if (flags.mermaid === true && trace !== null) {
    printText(traceDiagram(trace));
    warningLines(result).forEach(tell);
    if (!gaveResult(result)) tell(wordsOfResult(result));
  } else {
    const steps = trace === null ? [] : traceLines(trace);
    printLines([...steps, ...warningLines(result), verdictLine(module, result), ...checkedLines(result), ...checkerLines(result)]);
  }
  annotate(flags, module, result);
  process.exitCode = !gaveResult(result) ? NO_RESULT : verdict === 'holds' || verdict === 'nothing-found' ? 0 : 1;
}

const warningLines = ({ warnings }: TlcResult): string[] => warnings.map((warning) => `warning: ${warning}`);

const checkedLines = (result: TlcResult): string[] =>
  result.verdict === 'broken' ? [] : [`checked: ${checkedText(result)}`, ...narrowingLines(result)];

function annotate({ annotations = process.env['GITHUB_ACTIONS'] === 'true', json = false }: Flags, module: string, result: TlcResult): void {
  const line = annotations && !json ? annotation(module, result) : null;
  if (line !== null) printLines([line]);
}

// A file of expected results

function readExpected(file: string, record: boolean): ExpectedFile {
  if (record && !existsSync(file)) {
    const names = readdirSync(dirname(file));
    const configurations = names.filter((name) => name.endsWith('.cfg')).map((name) => ({ module: `${name.slice(0, -4)}.tla` })).filter(({ module }) => names.includes(module));
    if (configurations.length === 0) throw new InputError(`${dirname(file)}: expected a .cfg file beside the module of its name, found none`);
    return { configurations };
  }
  // Suggest --record only for a missing file: it would overwrite an invalid one.
  if (!existsSync(file)) throw new InputError(`${file}: expected a JSON file with expected results, and there is none; --record writes one`);
  const parsed = expectedFile.safeParse(parseJson(file, readText(file)));
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new InputError(`${file}: ${issue?.path.join('.') || 'document'}: ${issue?.message ?? 'not as expected'}`);
}

interface Judged { readonly name: string; readonly result: TlcResult; readonly problem: string | null }

async function checkAll(file: string, flags: Flags): Promise<void> {
  const { record = false, json = false } = flags;
  if (flags.config !== undefined) throw new UsageError('--config: the .json file names the configurations');
  const before = readExpected(file, record);
  const run = await runner(flags);
  const rows: ExpectedRow[] = [];
  const judged: Judged[] = [];
  for (const row of before.configurations) {
    const [module, config] = [row.module, row.config ?? configOf(row.module)].map((path) => join(dirname(file), path)) as [string, string];
    const result = await run(module, config);
    rows.push(recordedRow(row, result));
    const problem = record ? null : differenceOf(row, result);
    judged.push({ name: row.config ?? configOf(row.module), result, problem });
    if (problem !== null) annotate(flags, module, result);
  }
  if (record) writeFileSync(file, `${JSON.stringify({ ...before, configurations: rows }, null, 2)}\n`);
  if (flags.junit !== undefined) writeJunit(flags.junit, judged);
  const wrong = judged.filter(({ problem }) => problem !== null);
  if (json) printJson(judged);
  else {
    printLines([
      ...columns(['configuration', 'result', 'states', 's', 'checked'], judged.map(({ name, result }) => [
        name, gaveResult(result) ? wordsOfResult(result) : 'no result', result.distinct ?? '–',
        (result.milliseconds / 1000).toFixed(1), result.verdict === 'broken' ? '–' : checkedText(result),
      ])),
      ...judged.flatMap(({ name, result }) => narrowingLines(result).map((line) => `${name}: ${line}`)),
      ...checkerLines(...judged.map(({ result }) => result)),
      ...judged.flatMap(({ result }) => warningLines(result)),
      ...wrong.map(({ name, problem }) => `DIFFERS  ${name}: ${problem ?? ''}`),
      ...record ? judged.filter(({ result }) => !gaveResult(result)).map(({ name, result }) => `NOT RECORDED  ${name}: ${wordsOfResult(result)}`) : [],
      record ? `${judged.filter(({ result }) => gaveResult(result)).length} results written to ${file}` : `${count(judged.length, 'configuration')}: ${judged.length - wrong.length} as expected, ${wrong.length} not`,
    ]);
  }
  process.exitCode = judged.some(({ result }) => !gaveResult(result)) ? NO_RESULT : wrong.length > 0 ? 1 : 0;
}

export function writeJunit(file: string, all: readonly Judged[]): void {
  const root = newJunit();
  const suite = root.testSuite().name('TLC');
  for (const { name, result, problem } of all) {
    const one = suite.testCase().className('TLC').name(name).time(result.milliseconds / 1_000);
    const text = [...result.trace === null ? [] : traceLines(result.trace), problem ?? ''].join('\n');
    if (problem !== null) one.failure(text, result.verdict).stacktrace(text);
    one.standardOutput([...warningLines(result), ...checkedLines(result), ...checkerLines(result)].join('\n'));
  }
  writeFileSync(file, root.build());
}

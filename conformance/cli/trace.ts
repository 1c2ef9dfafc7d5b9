/** `cutcheck trace verify FILE`: does the model explain what the nodes of a run were seen to do? */
import { Option, type Command } from 'commander';
import { COMPOSITIONS, type Composition } from '../../spec/rules.js';
import { verifyRecording, type Outside } from '../models/recording.js';
import type { Verified } from '../models/trace.js';
import { UsageError } from '../../spec/common/errors.js';
import { printable } from '../../spec/common/text.js';
import { withSignals } from '../shared/processes.js';
import { isCell, loadSuite } from '../suite/scenarios/library.js';
import { SetUpError } from '../models/tlc/errors.js';
import { eventsOf, explain } from '../models/tlc/own-trace.js';
import { checkerLines } from '../models/tlc/told.js';
import { pagePath } from '../shared/manual.js';
import { printJson, printLines } from '../shared/print.js';
import { readText } from '../shared/read-text.js';
import { tell } from '../shared/exit.js';
import { toolsOf, withTlcOptions, type TlcOptions } from './tlc-options.js';

interface Flags extends TlcOptions { readonly module?: string; readonly config?: string; readonly design?: Composition; readonly scenarios?: string; readonly json?: boolean }

const BROKEN = 6;
const OUTSIDE = 7;

const HELP = `
FILE is events.ndjson of a report, which has all its scenarios, or the transcript of a failing case (*.ndjson, in the directory fail/ of a report).
With --module, FILE has events of your own program: one JSON object on each line.

Exit codes:
  0    the model allows every event of the scenarios that it covers
  1    the model does not allow an event; the first one is named for each scenario.
       Or the store had an error in any case: an exception, a hang, an exit or an invalid reply
  2    usage or input error
  ${BROKEN}    TLC gave no result
  ${OUTSIDE}    the model covers nothing in the file
  101  no Java    102  no TLC    103  another TLC than expected`;

export function register(program: Command): void {
  const command = program.command('trace').description('trace validation: check recorded runs against the TLA+ model').command('verify')
    .description('validate a trace against the model, and name the first event that the model does not allow')
    .argument('<file>', 'events.ndjson of a report, or the transcript of a failing case')
    .addOption(new Option('--design <name>', 'the design to compare with (default: that of the profile of the run)').choices(Object.keys(COMPOSITIONS)))
    .option('--scenarios <dir>', 'your own scenarios that were in the run')
    .option('--module <file>', 'compare events of your own program with your own trace module ("cutcheck book tlc")')
    .option('--config <file>', 'the configuration of that module (default: the .cfg of its name)');
  withTlcOptions(command)
    .option('--json', 'print the result as JSON')
    .addHelpText('after', HELP)
    .action(verify);
}

async function verify(file: string, flags: Flags): Promise<void> {
  const { design, scenarios, json = false } = flags;
  if (flags.module !== undefined) return await verifyOwn(file, flags.module, flags);
  if (flags.lib.length > 0 || (flags.with ?? flags.jar ?? flags.tlc) !== undefined) {
    throw new UsageError('--lib, --with, --jar and --tlc need --module; TLA2TOOLS_JAR names another TLC for the suite\'s model');
  }
  const suite = loadSuite(scenarios === undefined ? {} : { scenarios });
  try {
    const { verified, outside, milliseconds, problem, tlc, ...under } = await withSignals((signal) =>
      verifyRecording({ name: file, text: readText(file) }, suite.scenarios.map(({ scenario }) => scenario), { ...design !== undefined && { design }, signal }));
    const refused = verified.filter((one) => one.refused !== null);
    const faults = outside.filter(({ fault }) => fault);
    const skipped = outside.filter(({ fault, excuse }) => !fault && excuse === undefined);
    const events = verified.reduce((sum, one) => sum + one.events, 0);
    if (json) printJson({ design: under.design, verified, outside, milliseconds, problem, tlc });
    else {
      printLines([
        ...refused.flatMap(refusalLines), ...faults.map(({ scenario, why }) => `${scenario}: ended in a fault of the store: ${why}`),
        ...excuseLines(outside),
        ...outsideLines(skipped, verified.length === 0 && problem === null),
        ...problem !== null ? [] : [`${verified.length} scenarios with ${events} events compared with the model of "${under.design}": ${verified.length - refused.length} allowed, ${refused.length} not; ${outside.length} not covered · ${(milliseconds / 1000).toFixed(1)} s`],
        ...faults.length === 0 ? [] : [`FAIL: ${faults.length} of those not covered ended in a fault of the store`],
        ...checkerLines({ tlc }),
      ]);
    }
    if (problem !== null) tell(`TLC gave no result: ${problem}`);
    const isCompared = verified.length > 0 || outside.some(({ excuse }) => excuse === 'repaired-design');
    process.exitCode = problem !== null ? BROKEN : refused.length + faults.length > 0 ? 1 : isCompared ? 0 : OUTSIDE;
  } catch (error) {
    endSetUp(error);
  }
}

function endSetUp(error: unknown): void {
  if (!(error instanceof SetUpError)) throw error;
  tell(error.message);
  process.exitCode = error.exitCode;
}

async function verifyOwn(file: string, module: string, flags: Flags): Promise<void> {
  const { config = module.replace(/\.tla$/, '.cfg'), json = false } = flags;
  const events = eventsOf(file, readText(file));
  try {
    const { tools } = await toolsOf(flags);
    const { explained, differs, breaks, silent, problem, tlc, warnings = [] } = await withSignals((signal) =>
      explain(events, { module, config, ...tools, small: true, signal }));
    for (const warning of warnings) tell(`warning: ${warning}`);
    const refused = explained < events.length || breaks !== null;
    if (json) printJson({ events: events.length, explained, differs, breaks, problem, tlc });
    else if (problem === null) {
      printLines(breaks !== null ? [`${module}: the events violate ${breaks}`] : refused
        ? [`${module} does not allow event ${explained + 1} of ${events.length}: ${printable(JSON.stringify(events[explained]), 300)}`, ...differs.map(({ what, model }) => `  the model has: ${what} = ${model}`),
          ...silent ? [`  The module printed nothing about an event. ${pagePath('docs/tlc.md')} shows what it has to print.`] : []]
        : [`${module} allows all ${events.length} events`]);
      printLines(checkerLines({ tlc }));
    }
    if (problem !== null) tell(`TLC gave no result: ${problem}`);
    process.exitCode = problem !== null ? BROKEN : refused ? 1 : 0;
  } catch (error) {
    endSetUp(error);
  }
}

function refusalLines({ scenario, events, refused }: Verified): string[] {
  if (refused === null) return [];
  const { number, observed: { event: { on, does, ...members }, op, step }, differences } = refused;
  return [
    `${scenario}: the model does not allow event ${number} of ${events}${step === null ? '' : `, in step ${step}`}`,
    `  ${on} ${does}, asked for "${op}": ${printable(JSON.stringify(members), 300)}`,
    ...differences.map(({ what, model }) => `  the model has: ${what} = ${model}`),
  ];
}

/** One line for each excuse and reason. */
function excuseLines(outside: readonly Outside[]): string[] {
  const ids = new Map<string, string[]>();
  for (const { scenario, why, excuse } of outside) {
    const line = `excused as ${excuse}: ${why}`;
    if (excuse !== undefined) ids.set(line, [...ids.get(line) ?? [], scenario]);
  }
  return [...ids].map(([line, of]) => `${line} (${of.length <= 3 ? of.join(', ') : `${of.length} scenarios`})`);
}

/** By reason, unless there is nothing else to tell. */
function outsideLines(outside: readonly Outside[], alone: boolean): string[] {
  return [...new Set(outside.map(({ why }) => why))].map((why) => {
    const of = outside.filter((one) => one.why === why);
    const ids = of.map(({ scenario }) => scenario);
    const number = `${ids.length} ${ids.every(isCell) ? 'cells' : 'scenarios'}`;
    return `not covered: ${why} (${ids.length <= 3 || alone ? ids.join(', ') : number})`;
  });
}

/** `cutcheck rehearse FILE`: runs a real cluster through a cutover under faults, and checks it as a black box. */
import { Option, type Command } from 'commander';
import { UsageError } from '../../../spec/common/errors.js';
import { didYouMean } from '../../shared/nearest.js';

interface Flags {
  readonly init?: boolean; readonly list?: boolean; readonly faults?: string; readonly seed?: number; readonly for?: number; readonly repeat: boolean; readonly out: string; readonly anyAddress?: boolean;
  readonly example?: string; readonly cutoverTakes?: number; readonly keep?: boolean; readonly jobs?: number;
}

const HELP = `
It starts the cluster that the file describes, writes and reads continuously, requests the cutover or performs a rolling restart, and checks the client history. It stops all processes that it started.

Exit codes:
  0    conformant: all that could be tested has passed
  1    nonconformant: a check has failed
  2    usage or input error
  3    undecided: the machine was too busy for a verdict; run it again
  4    the cluster could not be run, or your client program or a command has crashed
  5    nothing was tested: the file allows none of the faults, or no fault took effect
  70   an internal error of cutcheck
  129, 130, 131, 143  ended by SIGHUP, SIGINT, SIGQUIT, SIGTERM`;

export function register(program: Command): void {
  program.command('rehearse').argument('[file]', 'the cluster file', 'cluster.json')
    .description('test a cutover or another rolling change on a real cluster, with fault injection')
    .option('--init', 'write a cluster file for the bundled reference server, with comments on what to change')
    .option('--example <name>', 'write the files of an example into a directory: nats, etcd or zookeeper')
    .option('--list', 'list the faults')
    .option('--faults <names>', 'comma-separated faults to inject (default: each once, without those that --list marks)')
    .addOption(new Option('--seed <n>', 'seed of the fault schedule (default: random)').argParser(seedOf))
    .addOption(new Option('--for <time>', 'run for this long, such as 10m or 90s').argParser(timeOf))
    .addOption(new Option('--cutover-takes <ms>', 'how long a cutover takes without a fault (default: measured first)').argParser(millisecondsOf))
    .option('--no-repeat', 'do not rerun a failed rehearsal to shrink its faults and to see whether it needs the cutover')
    .option('--out <dir>', 'directory for report.html, report.json, junit.xml, and the output of the nodes', './cutcheck-rehearsal')
    .option('--keep', "also keep the nodes' data of the first failed rehearsal in that directory")
    .addOption(new Option('--jobs <n>', 'number of clusters to run in parallel (default: by the number of CPUs)').argParser(jobsOf))
    .option('--any-address', 'allow commands that name addresses of other machines')
    .addHelpText('after', HELP)
    .action(async (file: string, { init, example, list, faults, seed, for: forMs, repeat, out, anyAddress = false, cutoverTakes, keep = false, jobs }: Flags, command: Command) => {
      // Imported lazily, so that the other commands start faster.
      const { writeExample, writeExampleOf } = await import('../../rehearse/config/example.js');
      const { listFaults, run } = await import('../../rehearse/main.js');
      const { faultNames, usualFaults } = await import('../../rehearse/faults/faults.js');
      if (init === true) return writeExample(file);
      if (example !== undefined) return writeExampleOf(example, command.args[0] ?? example);
      if (list === true) return listFaults();
      const names = faults?.split(',').map((name) => name.trim()) ?? usualFaults;
      const chosen = faultNames.filter((name) => names.includes(name));
      const unknown = names.find((name) => !(faultNames as readonly string[]).includes(name));
      if (unknown !== undefined) throw new UsageError(`--faults: there is no fault "${unknown}"; there are: ${faultNames.join(', ')}${didYouMean(unknown, faultNames)}`);
      await run(file, { faults: chosen, seed: seed ?? Math.floor(Math.random() * 1e6), forMs: forMs ?? null, repeat, out, anyAddress, takes: cutoverTakes ?? null, keep, jobs: jobs ?? null });
    });
}

function seedOf(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`--seed: expected a whole number, got "${text}"`);
  return Number(text);
}

function jobsOf(text: string): number {
  if (!/^[1-9]\d?$/.test(text)) throw new UsageError(`--jobs: expected a number from 1 to 99, got "${text}"`);
  return Number(text);
}

function millisecondsOf(text: string): number {
  if (!/^\d{1,7}$/.test(text)) throw new UsageError(`--cutover-takes: expected milliseconds, got "${text}"`);
  return Number(text);
}

function timeOf(text: string): number {
  const [, count = '', unit = ''] = /^(\d{1,5})(s|m|h)$/.exec(text) ?? [];
  if (count === '') throw new UsageError(`--for: expected a time such as 90s, 10m or 1h, got "${text}"`);
  return Number(count) * { s: 1_000, m: 60_000, h: 3_600_000 }[unit as 's'];
}

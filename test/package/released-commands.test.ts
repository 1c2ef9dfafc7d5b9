/** Adapters of commit 6642e71 are judged as they were, and the commands end with the exit codes that they had (test/released/README.md). */
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test from 'ava';
import { events } from '../../conformance/driver/report-schema.js';
import { compiled, cutcheck, home, json, lines, listed } from '../support/released-files.js';

type Verdicts = Readonly<Record<'passed' | 'failed' | 'unsupported', readonly string[]>>;

/** The checks of a run by their verdicts: a check has the worst of its cases. */
function verdictsOf(folder: string): Verdicts {
  const given = lines(join(folder, 'events.ndjson')).map((event) => events.parse(event)).filter((event) => event.type === 'verdict');
  const of = (verdict: keyof Verdicts): string[] => [...new Set(given.filter((event) => event.verdict === verdict).map(({ check }) => check))];
  const [failed, unsupported] = [of('failed'), of('unsupported')];
  return { passed: of('passed').filter((check) => !failed.includes(check) && !unsupported.includes(check)), failed, unsupported: unsupported.filter((check) => !failed.includes(check)) };
}

test('adapters of the release are judged as before, and their reports have the members that they had', async (t) => {
  t.is((await compiled()).code, 0);
  const judged = listed('judged.json') as Readonly<Record<string, { readonly args: readonly string[]; readonly verdicts: Verdicts }>>;
  // What is added later is passed over.
  const asReleased = new Ajv2020({ removeAdditional: true, strict: false }).compile(json('report/report.schema.json') as object);
  for (const [adapter, { args, verdicts }] of Object.entries(judged)) {
    const { code, stderr } = await cutcheck('run', '--out', adapter, '--jobs', '1', ...args, '--', process.execPath, `program/${adapter}`);
    t.is(code, 1, stderr);
    const today = verdictsOf(adapter);
    for (const verdict of ['passed', 'failed', 'unsupported'] as const) t.deepEqual(verdicts[verdict].filter((check) => !today[verdict].includes(check)), [], `${adapter}: no longer ${verdict}`);
    t.true(asReleased(json(join(adapter, 'report.json'))), JSON.stringify(asReleased.errors));
  }
});

/** A port on which no process listens at this moment. */
const freePort = (): Promise<number> => new Promise((resolve) => {
  const server = createServer().listen(0, '127.0.0.1', () => {
    const { port } = server.address() as AddressInfo;
    server.close(() => resolve(port));
  });
});

test('commands end with the exit codes of the release', async (t) => {
  const wire = ['--', process.execPath, join(import.meta.dirname, '../../../test/released/program/wire.mjs')];
  const own = ['--scenarios', 'scenarios', '--vectors', 'golden', '--run', 'extra/proposal-envelope/**', '--run', 'extra/compaction/**'];
  const table: readonly (readonly [code: number, ...args: readonly string[]])[] = [
    [0, 'run', ...own],
    [2, 'run', '--run', 'nothing/**'],
    [4, 'run', '--', join(home, 'no-such-command')],
    [5, 'run', '--run', 'sidecar/**', ...wire],
    // The report of the run above: nothing in it is modelled.
    [7, 'trace', 'verify', 'cutcheck-report/events.ndjson'],
    [0, 'replay', 'report/transcript.ndjson'],
    [1, 'replay', 'report/transcript.ndjson', '--composition', 'proposal'],
    [5, 'replay', 'holes/h2', ...wire],
    [2, 'explain', 'nothing'],
    [2, 'log', home],
    [1, 'node', '--data', 'kek/below-a-file'],
    [4, 'admin', 'get', 'a', '--timeout', '200', '--endpoint', `127.0.0.1:${await freePort()}`],
  ];
  for (const [code, ...args] of table) {
    const ran = await cutcheck(...args);
    t.is(ran.code, code, `${args.join(' ')}\n${ran.stdout}${ran.stderr}`);
  }
});

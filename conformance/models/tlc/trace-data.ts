/** Runs a trace module on the generated module TraceData, whatever else has that name. */
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { InputError } from '../../../spec/common/errors.js';
import { readConfig } from './config.js';
import { modulePath } from './module-path.js';
import type { TlcResult } from './result.js';
import { runTlc, type TlcRun } from './run.js';

/** For negative numbers, and for fields whose names are no identifiers. LOCAL leaves the user's names free. */
const HEAD = '---- MODULE TraceData ----\nLOCAL INSTANCE Integers\nLOCAL INSTANCE TLC';

/**
 * TLC takes a module from the folder of the root module before any other. So a copy of the root module runs in a folder
 * of its own, beside TraceData, and finds its other modules where it came from.
 *
 * @param definitions the body of TraceData
 * @throws InputError if the run would not read the events: the module lacks TraceData, or `Trace` is overridden
 */
export async function runOnTraceData(definitions: string, run: TlcRun): Promise<TlcResult> {
  const original = await modulePath(run.module);
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-trace-'));
  try {
    const module = join(own, basename(original));
    await copyFile(original, module);
    await writeFile(join(own, 'TraceData.tla'), `${HEAD}\n${definitions}\n====\n`);
    const parsed: string[] = [];
    const onPrinted = (line: string): void => {
      if (line.startsWith('Parsing file ')) parsed.push(line);
      run.onPrinted?.(line);
    };
    const result = await runTlc({ ...run, module, include: [dirname(original), ...run.include ?? []], onPrinted });
    if (result.verdict === 'broken') return result;
    if (!parsed.some((line) => line.includes(join(basename(own), 'TraceData.tla')))) {
      throw new InputError(`${run.module}: expected a module that extends TraceData, which has the events`);
    }
    const constants = readConfig(await readFile(run.config, 'utf8')).get('CONSTANT') ?? [];
    if (/\bTrace ?(<-|=)/.test(constants.join(' '))) {
      throw new InputError(`${run.config}: it overrides Trace, so the events would not be read; remove that line`);
    }
    return result;
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}

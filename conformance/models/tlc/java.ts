/** Looks for Java, in JAVA_HOME and then on the path, and takes the first that is new enough. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SetUpError } from './errors.js';

const OLDEST = 11;
/** A script in the place of Java may wait for an answer. */
const PATIENCE_MS = 60_000;

export interface Java {
  readonly command: string;
  /** All that it tells of itself. */
  readonly version: string;
}

const found = new Map<string, Promise<Java>>();

/** @throws SetUpError when there is none, or only older ones than TLC is run with */
export function findJava(env: NodeJS.ProcessEnv = process.env, patienceMs = PATIENCE_MS): Promise<Java> {
  const key = JSON.stringify([env['JAVA_HOME'], env['PATH']]);
  const java = found.get(key) ?? look(env, patienceMs);
  found.set(key, java);
  return java;
}

async function look(env: NodeJS.ProcessEnv, patienceMs: number): Promise<Java> {
  const home = env['JAVA_HOME'] ?? '';
  const problems: string[] = [];
  let refused = '';
  for (const [command, where] of [...home === '' ? [] : [[join(home, 'bin', 'java'), 'JAVA_HOME'] as const], ['java', 'the path'] as const]) {
    const told = await versionOf(command, env, patienceMs);
    // `openjdk version "17.0.15"`, and `"1.8.0_392"` before 9.
    const version = Number(/version "(?:1\.)?(\d+)/.exec(told.version)?.[1]);
    if (version >= OLDEST) return { command, version: told.version };
    refused ||= told.refused ?? '';
    problems.push(`${where} has ${told.problem ?? (Number.isNaN(version) ? 'one that does not print its version' : `Java ${version}`)}`);
  }
  if (refused !== '') throw new SetUpError('NO_JAVA', `Java does not start: ${refused}`);
  throw new SetUpError('NO_JAVA', `Java ${OLDEST} or newer is needed, and ${problems.join(', and ')}: install it (Debian: default-jre-headless), or set JAVA_HOME to one`);
}

interface Told {
  readonly version: string;
  readonly problem?: string;
  /** It is there, and says why it does not start: an option that it does not take, say. */
  readonly refused?: string;
}

async function versionOf(command: string, env: NodeJS.ProcessEnv, timeout: number): Promise<Told> {
  try {
    return { version: (await promisify(execFile)(command, ['-version'], { env, timeout, killSignal: 'SIGKILL' })).stderr };
  } catch (error) {
    const { code, stderr = '', killed = false } = error as NodeJS.ErrnoException & { readonly stderr?: string; readonly killed?: boolean };
    if (killed) return { version: '', problem: `one that did not print its version within ${timeout / 1_000} s` };
    if (typeof code === 'number' && stderr.trim() !== '') return { version: '', refused: stderr.trim().split('\n').filter((line) => !line.startsWith('NOTE: Picked up')).join(' ') };
    return { version: '', problem: code === 'ENOENT' ? 'none' : `one that does not start (${String(code)})` };
  }
}

/** The collector that suits TLC. None if the user has chosen one, since Java takes only one. */
export const collectorOf = (options: readonly string[], { JDK_JAVA_OPTIONS = '', JAVA_TOOL_OPTIONS = '' }: NodeJS.ProcessEnv = process.env): readonly string[] =>
  /-XX:\+Use\w*GC/.test([...options, JDK_JAVA_OPTIONS, JAVA_TOOL_OPTIONS].join(' ')) ? [] : ['-XX:+UseParallelGC'];

/** Options with which a run of a few seconds ends soonest: no optimizing compiler, and the simplest collector. */
export const quickStart = (): readonly string[] =>
  collectorOf([]).length > 0 ? ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'] : [];

/**
 * Options for a tool whose output cutcheck reads. The user's locale would change how numbers are written, and in an
 * ASCII locale Java would read and write all other letters as one and the same.
 */
export const FIXED_LOCALE: readonly string[] = [
  '-Dfile.encoding=UTF-8', '-Dstdout.encoding=UTF-8', '-Duser.language=en', '-Duser.country=US',
  '-Duser.language.format=en', '-Duser.country.format=US',
];

/** Confirms a finding twice, by its scenario and by its witness, and ties the failures of a run to findings. */
import { z } from 'zod';
import { CRASH_CASES } from '../../../conformance/safety/crash/coverage.js';
import { CUTCHECK, execute, type Ended, type Workspace } from './go.js';
import type { Finding, Run, Store } from './manifest.js';

/** Keeps of each absolute path what follows the directory of a node, or else the last name. */
export const withoutPaths = (text: string): string =>
  text.replace(/(?<![\w./])\/(?:[\w.@+-]+\/)+/g, (folder) => /\/(n\d\/.*)$/.exec(folder)?.[1] ?? '');

/** The faults that a case has. A power loss is also a crash. */
export function faultsOf(caseId: string): Finding['needs'][] {
  if (!CRASH_CASES.has(caseId)) return ['nothing'];
  return caseId.startsWith('safety/power-loss/') ? ['nothing', 'crash', 'power-loss'] : ['nothing', 'crash'];
}

/** The ids of the findings that explain a failure: those of its run whose fault and message it has. */
export const findingsOf = (store: Store, run: Run, failure: { case: string; message: string }): string[] =>
  store.findings
    .filter((one) => one.run.id === run.id || one.alsoIn.includes(run.id))
    .filter(({ needs }) => faultsOf(failure.case).includes(needs))
    .filter(({ message }) => failure.message.includes(message))
    .map(({ id }) => id);

export const replayRecord = z.strictObject({ steps: z.array(z.string()), property: z.string(), message: z.string() });
export type ReplayRecord = z.infer<typeof replayRecord>;

const replayEvent = z.object({
  type: z.string(), sentence: z.string().optional(), property: z.string().optional(), got: z.string().optional(),
});

/** The finding is not as its manifest says. */
export class NotConfirmed extends Error {
  override readonly name = 'NotConfirmed';
}

export const runReplay = (store: Store, finding: Finding, adapter: readonly string[], slow: number): Promise<Ended> =>
  execute(store.folder, process.execPath,
    [CUTCHECK, 'replay', finding.scenario, '--json', '--slow', `${slow}`, '--', ...adapter]);

/** Plays the scenario of a finding, which must fail with its message. @throws NotConfirmed */
export async function replay(
  store: Store, finding: Finding, adapter: readonly string[], slow: number,
): Promise<ReplayRecord> {
  const { code, stdout, stderr } = await runReplay(store, finding, adapter, slow);
  const events = stdout.split('\n').filter((line) => line !== '').map((line) => replayEvent.parse(JSON.parse(line)));
  const { property, got } = events.find(({ type }) => type === 'replayed') ?? {};
  const expected = `${finding.id}: expected ${finding.scenario} to fail with "${finding.message}"`;
  if (property === undefined || got === undefined) {
    throw new NotConfirmed(`${expected}, got ${code === 0 ? 'no failure' : `exit code ${code}:\n${stderr.trimEnd()}`}`);
  }
  if (!got.includes(finding.message)) throw new NotConfirmed(`${expected}, got "${got}"`);
  const steps = events.flatMap(({ sentence }) => sentence === undefined ? [] : [withoutPaths(sentence)]);
  return { steps, property, message: withoutPaths(got) };
}

/** A witness that is missing or skipped confirms nothing, although `go test` exits with 0. @throws NotConfirmed */
export async function runWitness(workspace: Workspace, { id, run, witness }: Finding): Promise<void> {
  if (witness === undefined) return;
  const { code, stdout, stderr } = await workspace.test(run, './witness', `^${witness}$`);
  if (code === 0 && stdout.includes(`--- PASS: ${witness} `)) return;
  throw new NotConfirmed(`${id}: expected its witness ${witness} to pass, got:\n${`${stdout}${stderr}`.trimEnd()}`);
}

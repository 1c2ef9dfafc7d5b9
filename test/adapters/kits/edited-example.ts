/** Runs the suite on copies of the TypeScript example whose compiled files are edited. */
import { cpSync, mkdtempSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { report as reportSchema, type Report } from '../../../conformance/driver/report-schema.js';
import { cutcheck } from '../../support/command.js';
import { editFile, linkPackages } from '../../support/example-project.js';
import { home, root, run } from './tools.js';

export const project = join(home, 'example');
export const ADAPTER = [process.execPath, 'dist/adapter.js'];

export async function buildExample(t: ExecutionContext): Promise<void> {
  t.is((await cutcheck(['init', 'typescript', project, '--example'], { cwd: home })).code, 0);
  linkPackages(project);
  const { status, stdout } = run('tsc', ['--noCheck'], project);
  t.is(status, 0, stdout);
}

export type Edit = readonly [compiledFile: string, before: string, after: string];

export const atStart = (code: string): Edit => ['adapter.js', 'await serve(', `${code}\nawait serve(`];

/** Returns the directory of the copy. */
export function editedCopy(edits: readonly Edit[]): string {
  const copy = mkdtempSync(join(home, 'edited-'));
  for (const part of ['dist', 'package.json']) cpSync(join(project, part), join(copy, part), { recursive: true });
  linkPackages(copy);
  symlinkSync(join(root, 'node_modules/level'), join(copy, 'node_modules/level'));
  for (const [file, before, after] of edits) editFile(join(copy, 'dist', file), before, after);
  return copy;
}

export function runIn(cwd: string, checks: readonly string[], ...more: string[]): ReturnType<typeof cutcheck> {
  const options = ['--slow', '10', '--jobs', '1', '--profile', 'proposal', ...more];
  const selection = checks.flatMap((check) => ['--run', check]);
  return cutcheck(['run', ...options, ...selection, '--', ...ADAPTER], { cwd });
}

export async function judge(edits: readonly Edit[], checks: readonly string[], ...more: string[]): Promise<Report> {
  const { stdout } = await runIn(editedCopy(edits), checks, '--json', ...more);
  return reportSchema.parse(JSON.parse(stdout));
}

export const failuresOf = ({ failures }: Report): string[] =>
  failures.filter(({ required }) => required).map(({ check, clause, got }) => `${check} ${clause}: ${got}`);

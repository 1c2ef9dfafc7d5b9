/** Reads a cluster file, and reports a mistake with its line. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { shellQuote } from '../../../spec/common/text.js';
import { nearest } from '../../shared/nearest.js';
import { mistakeIn } from './rules.js';
import { clusterText } from './text.js';
import { clusterFile, type ClusterFile } from './schema.js';

/** Reads a cluster file, which may have comments. @throws InputError, one sentence with the line */
export function readClusterFile(path: string, anyAddress = false): ClusterFile {
  if (!existsSync(path)) throw new InputError(`${path}: there is no such file; "cutcheck rehearse --init ${path}" writes one`);
  const { value, lineOf } = clusterText(path);
  const fail = (entry: string, sentence: string): never => {
    const line = lineOf(entry);
    throw new InputError(`${path}${line === null ? '' : `, line ${line}`}: ${sentence}`);
  };
  const { data, error } = clusterFile.safeParse(value);
  if (error !== undefined) {
    const [issue] = error.issues;
    return fail(issue?.code === 'unrecognized_keys' ? issue.keys[0] ?? '' : String(issue?.path[0] ?? ''), sentenceOf(issue, value));
  }
  const mistake = mistakeIn(data, anyAddress);
  if (mistake !== null) return fail(mistake.entry, mistake.what);
  const here = shellQuote(dirname(resolve(path)));
  const filled = (text: unknown): unknown => typeof text === 'string' ? text.replaceAll('{here}', () => here) : text;
  return Object.fromEntries(Object.entries(data).map(([name, text]) => [name, Array.isArray(text) ? text.map(filled) : filled(text)])) as ClusterFile;
}

function sentenceOf(issue: z.core.$ZodIssue | undefined, json: unknown): string {
  const name = issue?.path.join('.') ?? '';
  if (issue?.code === 'unrecognized_keys') {
    const [key = ''] = issue.keys;
    const [like] = nearest(key, Object.keys(clusterFile.shape));
    return `there is no entry "${key}"${like === undefined ? '' : `; did you mean "${like}"?`}`;
  }
  if (name === '') return 'expected an object with the entries of a cluster file';
  if (!Object.hasOwn(json as object, String(issue?.path[0]))) return `the entry "${name}" is missing (${clusterFile.shape[name as 'start'].description ?? 'required'})`;
  if (issue?.path[0] === 'restart') return `restart: expected a command, or a list of one to nine commands`;
  return `${name}: ${issue?.message.replace('Invalid input: ', '') ?? 'not as expected'}`;
}

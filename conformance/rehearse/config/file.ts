/** Reads a cluster file, and reports all its mistakes, each with its line. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { count, printable, shellQuote } from '../../../spec/common/text.js';
import { InputErrors } from '../../shared/input-errors.js';
import { nearest } from '../../shared/nearest.js';
import { mistakesIn, type Mistake } from './rules.js';
import { clusterText } from './text.js';
import { clusterFile, type ClusterFile } from './schema.js';

/** The maximum number of mistakes that are listed. */
const LISTED = 50;

/** Reads a cluster file, which may have comments. @throws InputError, with a sentence for each mistake */
export function readClusterFile(path: string, anyAddress = false): ClusterFile {
  if (!existsSync(path)) throw new InputError(`${path}: there is no such file; "cutcheck rehearse --init ${path}" writes one`);
  const { value, lineOf, repeated } = clusterText(path);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new InputError(`${path}: expected an object with the entries of a cluster file`);
  }
  const { data, error } = clusterFile.safeParse(value);
  const ofTypes = error?.issues.flatMap((issue) => mistakesOf(issue, value)) ?? [];
  // The rules get only the well-typed entries, and the names of the others, so that no mistake is reported twice.
  const wrong = new Set(ofTypes.map(({ entry }) => entry));
  const sound = Object.entries(value).filter(([name]) => !wrong.has(name) && Object.hasOwn(clusterFile.shape, name));
  const ofRules = mistakesIn(clusterFile.partial().parse(Object.fromEntries(sound)), new Set(Object.keys(value)), anyAddress);
  const sentences = [...new Set([...repeated, ...[...ofTypes, ...ofRules].map(({ entry, what }) => ({ line: lineOf(entry), what }))]
    .sort((left, right) => (left.line ?? Number.MAX_VALUE) - (right.line ?? Number.MAX_VALUE))
    .map(({ line, what }) => `${path}${line === null ? '' : `, line ${line}`}: ${what}`))];
  if (data === undefined || sentences.length > 0) {
    const more = sentences.length > LISTED ? [`${path}: and ${count(sentences.length - LISTED, 'more mistake')}`] : [];
    throw new InputErrors([...sentences.slice(0, LISTED), ...more]);
  }
  const here = shellQuote(dirname(resolve(path)));
  const filled = (text: unknown): unknown => typeof text === 'string' ? text.replaceAll('{here}', () => here) : text;
  return Object.fromEntries(Object.entries(data).map(([name, text]) => [name, Array.isArray(text) ? text.map(filled) : filled(text)])) as ClusterFile;
}

function mistakesOf(issue: z.core.$ZodIssue, json: object): readonly Mistake[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((entry, nth) => {
      const [like] = nth < LISTED ? nearest(entry, Object.keys(clusterFile.shape)) : [];
      return { entry, what: `there is no entry "${printable(entry)}"${like === undefined ? '' : `; did you mean "${like}"?`}` };
    });
  }
  const [entry, name] = [String(issue.path[0]), issue.path.join('.')];
  const what = !Object.hasOwn(json, entry)
    ? `the entry "${name}" is missing (${clusterFile.shape[name as 'start'].description ?? 'required'})`
    : entry === 'restart' ? 'restart: expected a command, or a list of one to nine commands'
    : `${name}: ${issue.message.replace('Invalid input: ', '')}`;
  return [{ entry, what }];
}

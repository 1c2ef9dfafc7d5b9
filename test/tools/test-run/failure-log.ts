/** Ava prints the details of failures only when all its files have ended. This log has each one at once. */
import { appendFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';

/** From the root of the project, where ava runs. */
export const FAILURE_LOG = 'dist/test-failures.txt';

const text = z.string().catch('');
const failure = z.object({
  type: text, testFile: text, title: text,
  err: z.object({
    message: text, stack: text, formattedError: text,
    formattedDetails: z.array(z.object({ label: text, formatted: text })).catch([]),
  }),
});

/** Appends an event of ava to the log, if it has an error. */
export function logFailure(event: object): void {
  const { data } = failure.safeParse(event);
  if (data === undefined) return;
  const { type, testFile, title, err } = data;
  const details = err.formattedDetails.flatMap(({ label, formatted }) => [label, formatted]);
  const lines = [`${type}: ${testFile}: ${title}`, err.message, ...details, err.formattedError, err.stack];
  appendFileSync(FAILURE_LOG, `${stripVTControlCharacters(lines.filter((line) => line !== '').join('\n'))}\n\n`);
}

/** A deposed leader may keep its callers waiting, but not for ever, and any answer must be true. */
import test from 'ava';
import { KEEPS_WAITING, LOST_BY_TERM } from '../support/alternatives/edits.js';
import { runVariants } from '../support/alternatives/variant.js';
import { failuresOf } from '../support/judge.js';
import type { Edit } from '../support/stores.js';

const RUN = ['intake/what-callers-are-told/*', 'tables/last-entry/truncation-of-own-writes/plaintext/election/*'];
const INTAKE = '6E-2/intake.js';

async function failuresWith(...edits: Edit[]): Promise<string> {
  const { report } = await runVariants([{ edits: [...KEEPS_WAITING, ...edits] }], RUN);
  return failuresOf(report).join('\n');
}

test.serial('a deposed leader may answer at the index of a write, or at a later term below it', async (t) => {
  t.is(await failuresWith(), '');
  t.is(await failuresWith(LOST_BY_TERM), '');
});

test.serial('a write is not lost while the later term is only appended', async (t) => {
  const atAppend: Edit = ['node/leader.js', 'this.#point.appended(entries);', `this.#point.appended(entries);
    for (const entry of entries) this.#intake.applied({ ...entry, index: 0n }, null);`];
  t.regex(await failuresWith(LOST_BY_TERM, atAppend), /i20.*nor a later term below/);
});

test.serial('a caller must not wait after another entry is applied at its index', async (t) => {
  t.regex(await failuresWith([INTAKE, 'ticket.standing.index === applied.index', 'false']), /election\/settled/);
});

test.serial('an unknown outcome must not turn into success or loss', async (t) => {
  const answersTwice: Edit = [INTAKE, 'isDeposed: true', "state: 'unknown'"];
  const failures = await failuresWith(answersTwice);
  t.regex(failures, /i20.*was "unknown" is now "done"/);
  t.regex(failures, /i20.*was "unknown" is now "lost"/);
});

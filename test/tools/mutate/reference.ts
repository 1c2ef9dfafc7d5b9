/** `npm run mutate -- reference`: changes the reference, one mutation at a time, and lists those that the required checks do not find. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { z } from 'zod';
import { makeDirectory } from '../../../conformance/shared/make-directory.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { referenceFiles } from '../../../spec/common/reference-files.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { fromOne } from '../whole-number.js';
import { copyWith, removeCopy } from './copy.js';
import { linesOfDecisions } from './decisions.js';
import { mutationsOf, type Mutation } from './mutations.js';
import { isHistory } from './pieces.js';
import { partOf, shareLines, shareOf } from './shares.js';
import { Trying } from './trying.js';

const SHARE = 0.9;

const command = new Command('npm run mutate -- reference')
  .description('change one comparison, condition or call of the reference at a time, run the required checks and a few drawn histories, and list the mutations that they miss')
  .option('--sample <n>', 'try this many mutations', fromOne, 300)
  .option('--seed <n>', 'choose them by this number', fromOne, 1)
  .option('--since <commit>', 'try all mutations on lines that changed since a commit, instead of a sample')
  .option('--at <file:line>', 'try all mutations on this line, instead of a sample (repeatable)', (text: string, before: readonly string[]) => [...before, text], [])
  .option('--decisions', 'set every comparison and condition in the decisions of a design to true and to false, instead of a sample')
  .option('--jobs <n>', 'run this many at once', fromOne, 2)
  .option('--out <dir>', 'directory for the results; a run that was stopped goes on from there', 'cutcheck-report')
  .addHelpText('after', `
Mutations that change nothing, or only the words of a message, are listed in test/tools/mutate/equivalent.json, each with a
reason. They are not counted. The share is also reported for each part of the reference: clauses (the folders of src/ that
are chapters of the spec), plumbing (src/node and the designs) and ports. The spec says little about the last two.

Exit codes:
  0    at least ${SHARE * 100} % were caught: of a sample, those in clauses; otherwise, of all
  1    fewer were`)
  .parse();
const { sample, seed, since, at: places, decisions = false, jobs, out } = command.opts<{ sample: number; seed: number; since?: string; at: readonly string[]; decisions?: true; jobs: number; out: string }>();

const root = packageRoot();

/** By the text of the line, which stays where lines move. `free`: the clause that leaves it open. */
const freeClause = z.string().refine((id) => Object.hasOwn(clauses, id) && clauses[id as ClauseId].free.length + clauses[id as ClauseId].choices.length > 0, 'expected a clause that leaves something open');
const equivalent = z.array(z.strictObject({ file: z.string(), line: z.string(), from: z.string(), to: z.string(), reason: z.string().min(10), free: freeClause.optional() }))
  .parse(JSON.parse(readFileSync(join(root, 'test/tools/mutate/equivalent.json'), 'utf8')));

/** The lines that are new since a commit, as `file:line`. */
function changedSince(commit: string): string[] {
  let file = '';
  return execFileSync('git', ['diff', '-U0', commit, '--', 'src'], { cwd: root, encoding: 'utf8' }).split('\n').flatMap((row) => {
    file = /^\+\+\+ b\/(.+)$/.exec(row)?.[1] ?? file;
    const [, from, count = '1'] = /^@@ .*\+(\d+)(?:,(\d+))? @@/.exec(row) ?? [];
    return from === undefined ? [] : Array.from({ length: Number(count) }, (_, nth) => `${file}:${Number(from) + nth}`);
  });
}

const texts = new Map(referenceFiles(root).map((file) => [file, readFileSync(join(root, file), 'utf8')]));
const placeOf = ({ file, line }: Mutation): string => `${file}:${line}`;
const lineOf = ({ file, line }: Mutation): string => texts.get(file)?.split('\n')[line - 1]?.trim() ?? '';
const isEquivalent = (one: Mutation): boolean => equivalent.some(({ file, line, from, to }) => file === one.file && from === one.from && to === one.to && line === lineOf(one));

/** Those that only a node on real files uses. The others of `src/ports` are the virtual disk, and what both have. */
const REAL = /^src\/ports\/(level-|store-level|files-posix)/;

const all = [...texts].flatMap(([file, text]) => mutationsOf(file, text));
const ofDecisions = decisions ? linesOfDecisions(texts) : new Set<string>();
const chosenPlaces = since === undefined ? places : [...places, ...changedSince(since)];

/** What is known of this run. The name has all that it depends on. */
const known = z.object({
  reach: z.array(z.object({ piece: z.string(), reached: z.array(z.number()).readonly(), differing: z.array(z.number()).readonly() })),
  /** By the number of a mutation: what caught it, or null. */
  tried: z.record(z.string(), z.object({ piece: z.string(), says: z.string() }).nullable()),
});
const state = createHash('sha256').update(JSON.stringify([...texts])).update(loadSuite().digest).digest('hex').slice(0, 12);
const path = join(out, `mutate-${state}.json`);
const results: z.infer<typeof known> = existsSync(path) ? known.parse(JSON.parse(readFileSync(path, 'utf8'))) : { reach: [], tried: {} };
makeDirectory(out);
const keep = (): void => {
  writeFileSync(`${path}.tmp`, JSON.stringify(results));
  renameSync(`${path}.tmp`, path);
};

const copy = copyWith(root, all);
const workers = Array.from({ length: jobs }, () => new Trying(copy));
const end = (): void => {
  for (const worker of workers) worker.end();
  removeCopy(copy);
};
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => {
  end();
  process.exit(1);
});
try {
  if (results.reach.length === 0) {
    results.reach = await workers[0]?.reach() ?? [];
    keep();
  }
  const [atLoad, ...pieces] = results.reach.map(({ piece, reached, differing }) => ({ piece, reached: new Set(reached), differing: new Set(differing) }));
  const executed = new Set(results.reach.flatMap(({ reached }) => reached).flatMap((number) => all[number] === undefined ? [] : [placeOf(all[number])]));

  const numbered = [...all.entries()].filter(([, one]) => executed.has(placeOf(one)) && !isEquivalent(one));
  /** A place in the draw, which does not move when other files change. */
  const drawn = ({ file, at, to }: Mutation): string => createHash('sha256').update(JSON.stringify([seed, file, at, to])).digest('hex');
  const chosen = decisions ? numbered.filter(([, one]) => ofDecisions.has(placeOf(one)) && (one.to === 'true' || one.to === 'false'))
    : chosenPlaces.length > 0 ? numbered.filter(([, one]) => chosenPlaces.includes(placeOf(one)))
    : numbered.map((one) => [drawn(one[1]), one] as const).sort(([one], [other]) => one < other ? -1 : 1).slice(0, sample).map(([, one]) => one);
  console.log(`${chosen.length} mutations${decisions || chosenPlaces.length > 0 ? '' : `, chosen by the seed ${seed} from ${numbered.length}`}`);

  /** The pieces in which a mutation comes to something else. Those that caught its neighbours come first, then those that reach little. */
  const promising = (number: number, { file }: Mutation): string[] => {
    const scores = new Map<string, number>();
    for (const [other, by] of Object.entries(results.tried)) {
      if (by !== null) scores.set(by.piece, (scores.get(by.piece) ?? 0) + (all[Number(other)]?.file === file ? 10 : 1));
    }
    return pieces.filter(({ differing }) => atLoad?.reached.has(number) === true || differing.has(number))
      .sort((one, other) => Number(isHistory(one.piece)) - Number(isHistory(other.piece)) || (scores.get(other.piece) ?? 0) - (scores.get(one.piece) ?? 0) || one.reached.size - other.reached.size)
      .map(({ piece }) => piece);
  };
  const left = chosen.filter(([number]) => results.tried[number] === undefined).values();
  await Promise.all(workers.map(async (worker) => {
    for (const [number, one] of left) {
      results.tried[number] = await worker.failure(number, promising(number, one), REAL.test(one.file), atLoad?.reached.has(number) === true);
      keep();
      const done = chosen.filter(([each]) => results.tried[each] !== undefined).length;
      if (done % 20 === 0) console.error(`${done} of ${chosen.length}`);
    }
  }));

  const missed = chosen.filter(([number]) => results.tried[number] === null);
  for (const [number, one] of missed) {
    const same = !pieces.some(({ differing }) => differing.has(number));
    console.log(`MISSED ${partOf(one.file)} ${placeOf(one)}  ${one.from} → ${one.to}${same ? '  (comes to the same in every check)' : ''}\n       ${lineOf(one)}`);
  }
  const tried = chosen.map(([number, { file }]) => ({ file, caught: results.tried[number] !== null }));
  const share = shareOf(tried);
  const byHistories = chosen.filter(([number]) => isHistory(results.tried[number]?.piece ?? '')).length;
  console.log(`${chosen.length - missed.length} of ${chosen.length} caught: ${(share * 100).toFixed(0)} %, ${byHistories} of them only by the histories of "cutcheck explore"`);
  for (const line of shareLines(tried)) console.log(line);
  const judged = decisions || chosenPlaces.length > 0 ? tried : tried.filter(({ file }) => partOf(file) === 'clauses');
  process.exitCode = shareOf(judged) >= SHARE ? 0 : 1;
} finally {
  end();
}

/** Runs the suite, in this process, on the reference with some of its decisions made differently. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Adapter from '../../../conformance/adapters/reference/adapter.js';
import type * as Compositions from '../../../conformance/adapters/reference/designs/compositions.js';
import { serve } from '../../../conformance/adapters/serve.js';
import { startsServed } from '../../../conformance/driver/process/in-process.js';
import type { StartAdapter } from '../../../conformance/driver/process/process.js';
import type { Profile } from '../../../conformance/protocol/messages.js';
import { runDefaultHistories } from '../../../conformance/runner/explore/default-histories.js';
import { Player, type Trace } from '../../../conformance/runner/explore/player.js';
import type { Step } from '../../../conformance/suite/scenarios/schema.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import type * as Designs from '../../../src/node/design.js';
import type { Rules } from '../../../src/node/rules.js';
import { editFile } from '../example-project.js';
import { failuresIn } from '../explore.js';
import type { Design } from '../other-designs.js';
import { runReference, suite } from '../reference-run.js';
import { home, type Edit } from '../stores.js';
import { entries } from './histories.js';

export interface Variant {
  readonly rules?: Partial<Rules>;
  /** Of the compiled files below `dist/src`. */
  readonly edits?: readonly Edit[];
  /** Changes requests and replies. Races do not pass through it. */
  readonly wrap?: Design;
}

/**
 * Judges one store that has all these variants.
 *
 * @param run patterns as for `--run`; none for a whole run, with its random histories
 * @returns also the replies to a selection, by which a test sees that a variant has taken effect
 */
export async function runVariants(variants: readonly Variant[], run: readonly string[], profile: Profile = 'repaired') {
  const start = await adapterWith(variants, profile);
  const { library, narrow } = suiteOfRun(suite, { run });
  const ofHistories = { command: ['-', '-'], start, profile, slow: 60, checks: library.invariantChecks };
  const replies: string[] = [];
  const result = await runReference([], {
    start, profile, library, narrow, run,
    onEvent: (event) => {
      // The handshake asks for an unknown operation with a random name.
      if (run.length === 0 || event.type !== 'reply' || event.reply?.['unsupported'] !== undefined) return;
      replies.push(JSON.stringify({ ...event.reply, id: 0 }, withoutBytes));
    },
    ...run.length === 0 && { histories: (emit, signal) => runDefaultHistories(emit, { ...ofHistories, signal }) },
  });
  return { ...result, replies };
}

/** Entries, snapshots and files have nonces and times. */
const withoutBytes = (field: string, value: unknown): unknown => field === 'data' ? undefined : value;

/** Plays steps of `histories.ts` as `explore` does. */
export async function playHistory(
  variants: readonly Variant[], steps: readonly Step[], profile: Profile = 'repaired',
): Promise<Trace> {
  const start = await adapterWith(variants, profile);
  const player = new Player({ command: ['-', '-'], start, profile, seed: '5e1f02', slow: 60 });
  try {
    return await player.play({ level: 'L2', entries, steps });
  } finally {
    await player.end();
  }
}

/** The failures in the first random histories. */
export async function exploreVariants(variants: readonly Variant[], histories: number, profile: Profile = 'repaired') {
  const start = await adapterWith(variants, profile);
  return failuresIn({ command: ['-', '-'], start, profile }, 1, histories);
}

export async function adapterWith(variants: readonly Variant[], profile: Profile): Promise<StartAdapter> {
  const root = editedPackage([...new Set(variants.flatMap(({ edits = [] }) => edits))]);
  const load = <Module>(path: string) => import(pathToFileURL(join(root, path)).href) as Promise<Module>;
  const { aeadByName, referenceAdapter } = await load<typeof Adapter>(`${ADAPTER}/adapter.js`);
  const { compositions } = await load<typeof Compositions>(`${ADAPTER}/designs/compositions.js`);
  const { designOf } = await load<typeof Designs>(`${SOURCES}/node/design.js`);
  const design = designOf(variants.reduce<Rules>((all, { rules }) => ({ ...all, ...rules }), compositions[profile]));
  return startsServed({
    async serveCommand(_args, streams) {
      const reference = referenceAdapter(await aeadByName('node'), design, { virtual: true, profile });
      return serve(variants.reduce((inner, { wrap }) => wrap?.(inner) ?? inner, reference), streams);
    },
  });
}

const SOURCES = 'dist/src';
const ADAPTER = 'dist/conformance/adapters/reference';
const COPIED = [SOURCES, ADAPTER];

function editedPackage(edits: readonly Edit[]): string {
  if (edits.length === 0) return packageRoot();
  const root = mkdtempSync(join(home, 'reference-'));
  mirror(root, '');
  for (const [file, before, after] of edits) editFile(join(root, SOURCES, file), before, after);
  return root;
}

/** Copies the reference and links the rest, so that the copy throws the `Refused` that this process knows. */
function mirror(root: string, path: string): void {
  const [from, to] = [join(packageRoot(), path), join(root, path)];
  if (COPIED.includes(path)) return cpSync(from, to, { recursive: true, filter: (file) => !/\.(map|ts)$/.test(file) });
  if (path !== '' && !COPIED.some((copied) => copied.startsWith(`${path}/`))) return symlinkSync(from, to);
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) mirror(root, join(path, name));
}

/** The options of a run of the suite, and their validation. */
import { z } from 'zod';
import { UsageError } from '../../spec/common/errors.js';
import { printable } from '../../spec/common/text.js';
import { MILESTONES, type Milestone } from '../../spec/milestones.js';
import type { AdapterOfAnyKind, NodeAdapter } from '../adapters/safety/node-adapter.js';
import { profile, type Profile } from '../protocol/messages.js';
import { safetyDeclaration } from '../protocol/safety.js';
import { didYouMean } from '../shared/nearest.js';

/** How far a run is. A case is one test vector, one scenario with all its checks, or one random history. */
export interface Progress {
  /** The cases that have begun. */
  readonly done: number;
  readonly total: number;
  /** The id of the case that began last; empty before the first. */
  readonly current: string;
}

/** What to run, and how. The defaults are those of `cutcheck run`, except that no report is written. */
export interface SuiteOptions {
  /** The adapter: a program and its arguments, started without a shell. Default: the bundled reference. */
  readonly command?: readonly string[] | undefined;
  /** A store in this process, in place of `command`. It runs under the profile `safety`. */
  readonly adapter?: NodeAdapter | undefined;
  /** What the store must conform to. Default: `safety` if the adapter declares only that, and otherwise `repaired`. */
  readonly profile?: Profile | 'safety' | undefined;
  /** For Stage 6E: run what a store must pass once it has shipped this milestone. Default: all checks. */
  readonly milestone?: Milestone | undefined;
  /** Patterns over check ids: run only these. Default: all. */
  readonly run?: readonly string[] | undefined;
  /** Patterns over check ids: leave these out. */
  readonly skip?: readonly string[] | undefined;
  /** A directory with more test vectors. */
  readonly vectors?: string | undefined;
  /** A directory with more scenarios. */
  readonly scenarios?: string | undefined;
  /** For Stage 6E: the cells of the scenario tables to play: a fixed `subset` (default), or `all`. */
  readonly cells?: 'subset' | 'all' | undefined;
  /** Where to crash nodes: `none` (default), `all`, or a crash point that the adapter declares. */
  readonly crash?: string | undefined;
  /** A list of known failures. `baseline` in the report says what differs from it. */
  readonly baseline?: string | undefined;
  /** The directory for the data of the nodes. Default: a temporary one, which is removed. */
  readonly data?: string | undefined;
  /** The directory for report.json, report.html and junit.xml. Default: none is written. */
  readonly out?: string | undefined;
  /** 1 to 64 bytes in hex. Default: random. */
  readonly seed?: string | undefined;
  /** A factor for all time limits, up to 1,000. Default: 1. */
  readonly slow?: number | undefined;
  /** The most adapter processes at a time, up to 64. Default: 2; for the bundled reference, 2 to 4, by the cores. */
  readonly jobs?: number | undefined;
  /** Stop after the first vector group or scenario that fails. */
  readonly failFast?: boolean | undefined;
  /** Under the profile `safety`: `strict_failures` in the report lists what `--strict` does not accept. */
  readonly strict?: boolean | undefined;
  /** Stops the adapter. The run then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
  /** Called when the run is planned, and when each case begins. If it throws, the run stops and rejects. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/** The released type `Profile` has only those of Stage 6E. */
export const PROFILES = [...profile.options, 'safety'] as const;
export const CELL_CHOICES = ['subset', 'all'] as const;
export const MOST_JOBS = 64;
export const MOST_SLOW = 1_000;
export const SEED = /^(?:[0-9a-fA-F]{2}){1,64}$/;

const directory = z.string().min(1).describe('a directory');
const patterns = z.array(z.string()).describe('an array of patterns');

/** The description of each option completes "expected …". */
const shape = {
  command: z.array(z.string()).min(1).describe('an array with a program and its arguments'),
  adapter: z.object({}).describe('a NodeAdapter'),
  profile: z.enum(PROFILES).describe(PROFILES.map((name) => `"${name}"`).join(' or ')),
  milestone: z.enum(MILESTONES).describe(MILESTONES.map((name) => `"${name}"`).join(' or ')),
  run: patterns,
  skip: patterns,
  vectors: directory,
  scenarios: directory,
  cells: z.enum(CELL_CHOICES).describe('"subset" or "all"'),
  crash: z.string().min(1).describe('"all", "none" or a crash point'),
  baseline: z.string().min(1).describe('a file'),
  data: directory,
  out: directory,
  seed: z.string().regex(SEED).describe('1 to 64 bytes in hex'),
  slow: z.number().positive().max(MOST_SLOW).describe(`a number above 0 and up to ${MOST_SLOW}`),
  jobs: z.int().min(1).max(MOST_JOBS).describe(`a number from 1 to ${MOST_JOBS}`),
  failFast: z.boolean().describe('true or false'),
  strict: z.boolean().describe('true or false'),
  signal: z.instanceof(AbortSignal).describe('an AbortSignal'),
  onProgress: z.function().describe('a function'),
} satisfies Record<keyof SuiteOptions, z.ZodType>;

const shown = (value: unknown): string =>
  typeof value === 'string' ? `"${printable(value, 60)}"`
    : Array.isArray(value) ? `an array of ${value.length}`
      : typeof value === 'function' || (typeof value === 'object' && value !== null) ? `another ${typeof value}`
        : String(value);

/** @throws UsageError that names the option */
export function checkOptions(options: unknown): void {
  const known: Readonly<Record<string, z.ZodType>> = shape;
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw new UsageError(`options: expected an object such as { command: ['./adapter'] }, got ${shown(options)}`);
  }
  for (const [name, value] of Object.entries(options)) {
    const schema = Object.hasOwn(known, name) ? known[name] : undefined;
    if (schema === undefined) {
      throw new UsageError(`there is no option ${shown(name)}${didYouMean(name, Object.keys(known))}`);
    }
    if (value !== undefined && !schema.safeParse(value).success) {
      throw new UsageError(`${name}: expected ${schema.description}, got ${shown(value)}`);
    }
  }
  const { strict, adapter, profile: named } = options as SuiteOptions;
  if (strict === true && adapter === undefined && named !== 'safety') {
    throw new UsageError(`strict: expected the profile "safety" too, got ${shown(named)}`);
  }
}

const flag = z.boolean().optional().describe('true or false');

const adapterShape = {
  name: z.string().min(1).describe('the name of the store'),
  proposalsOutliveTerm: z.boolean().describe('true, or false if the store checks the term at the append'),
  encryptsState: flag,
  encryption: safetyDeclaration.shape.encryption.describe('"by-call", "always" or "by-configuration"'),
  encryptsBelowRaft: flag,
  earlierGenerations: z.array(z.object({ name: z.string(), encrypts: flag, open: z.function() })).optional()
    .describe('an array of objects with a name and a function open'),
  lateLeadership: flag,
  dropsProposals: flag,
  forwardsWrites: flag,
  readIndex: flag,
  syncs: flag,
  ownSnapshot: flag,
  open: z.function().describe('a function that starts a node'),
} satisfies Record<keyof NodeAdapter, z.ZodType>;

/** @throws UsageError that names the field */
export function checkAdapter(adapter: AdapterOfAnyKind): void {
  for (const [name, schema] of Object.entries<z.ZodType>(adapterShape)) {
    const value: unknown = (adapter as Partial<NodeAdapter> | undefined)?.[name as keyof NodeAdapter];
    if (schema.safeParse(value).success) continue;
    throw new UsageError(`adapter.${name}: expected ${schema.description}, got ${shown(value)}`);
  }
}

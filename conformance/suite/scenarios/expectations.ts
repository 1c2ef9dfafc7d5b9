/** Shapes of what is expected of a step: patterns over the members of an answer, outcomes, checks. */
import { z } from 'zod';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { reasons, type Reason } from '../../../spec/reasons.js';
import { name, slug } from './payloads.js';

export const clauseId = z.enum(Object.keys(clauses) as ClauseId[]);
const reason = z.enum(Object.keys(reasons) as Reason[]);

/**
 * A pattern over the members of an answer. Objects match by the members that they name; lists item by item; everything else is
 * equal. An object with one member that begins with `$` is looked up or compared by the suite.
 */
export type Pattern = string | number | boolean | null | readonly Pattern[] | { readonly [member: string]: Pattern };
export const pattern: z.ZodType<Pattern> = z.lazy(() => z.union([z.string(), z.number(), z.boolean(), z.null(), z.array(pattern), z.record(z.string(), pattern)]))
  .meta({
    id: 'ScenarioPattern',
    description: 'Objects by the members named; lists item by item; else equal. `{"$index": ENTRY}`: the index of an entry, as a u64, in the log of this node, or where it was made; `{"$before": ENTRY}`: the one before. `{"$entry": ENTRY}`: its index, term, type and data. '
      + '`{"$chain": [ENTRY, …]}`: the chain over their plaintext payloads at their indexes. For an item `{"standing": ENTRY}`, the bytes after the first nine of the entry count as they are. '
      + '`{"$key": NAME}`: the id of a key. `{"$wrapped": NAME}`: the key under the KEK of the run. `{"$node": NODE}`: its full node id. `{"$header": {"ceiling": MS, "cutover": INDEX or ENTRY or "0"}}`: the header bytes. `{"$saved": NAME}`: what a step saved; a path with dots leads into it. '
      + '`{"$not": PATTERN}`, `{"$oneOf": [PATTERN, …]}`, `{"$has": [PATTERN, …]}` (a list with an item of its own for each), `{"$none": PATTERN}` (a list without such an item), `{"$set": [PATTERN, …]}` (a list of as many items, in any order), `{"$count": N}`, `{"$above": U64}`, `{"$absent": true}` (the answer does not have this member; false: it has the member, with any value), `{"$hex": TEXT}`, `{"$times": {"of": VALUE, "count": N}}` (a text N times, or a list with N times the value).',
  });

type Reasons = 'any' | { readonly exactly: readonly Reason[] } | { readonly one_of: readonly Reason[] };
export type Expected =
  | { readonly ok: Pattern }
  | { readonly refused: Reasons }
  | { readonly halted: { readonly at?: Pattern | undefined; readonly reasons: Reasons; readonly results?: Pattern | undefined } }
  | { readonly unknown: true };

/** What an answer may be. */
export const expected: z.ZodType<Expected> = z.union([
  z.strictObject({ ok: pattern }),
  z.strictObject({ refused: z.union([z.literal('any'), z.strictObject({ exactly: z.array(reason).min(1) }), z.strictObject({ one_of: z.array(reason).min(1) })]) })
    .describe('`exactly`: the set of reasons. `one_of`: at least one of these is among them.'),
  z.strictObject({
    halted: z.strictObject({
      at: pattern.optional().describe('The index before which it stopped.'),
      reasons: z.union([z.literal('any'), z.strictObject({ exactly: z.array(reason).min(1) }), z.strictObject({ one_of: z.array(reason).min(1) })]),
      results: pattern.optional(),
    }),
  }),
  z.strictObject({ unknown: z.literal(true) }).describe('The node cannot say whether it happened. Allowed for `propose`, `admit` and `cutover.*`.'),
]).meta({ id: 'ScenarioExpected' });

const profiles = z.enum(['both', 'proposal', 'repaired']);

/** One named expectation at a step. */
export interface ScenarioCheckSpec {
  readonly check: string;
  readonly clause: ClauseId;
  readonly profile?: z.infer<typeof profiles> | undefined;
  readonly says: string;
  readonly since?: string | undefined;
  readonly continues?: true | undefined;
  readonly if?: string | undefined;
  readonly twin?: string | undefined;
  readonly expect?: Expected | undefined;
  readonly any_of?: readonly Expected[] | undefined;
  readonly never?: readonly Expected[] | undefined;
  readonly under_proposal?: Expected | undefined;
}

export const check: z.ZodType<ScenarioCheckSpec> = z.strictObject({
  check: slug.describe('`<scenario id>/<slug>` is the id of the check; permanent.'),
  clause: clauseId,
  profile: profiles.optional().describe('The profiles that require it. Default: `repaired` for a clause of that chapter, else both.'),
  says: z.string().min(1).describe('What must be true, in one line.'),
  since: z.string().regex(/^\d+\.\d+\.\d+$/).optional()
    .describe('The version of cutcheck that added it, if that is later than the version of its scenario.'),
  continues: z.literal(true).optional().describe('It is a further part of the earlier check with this name. '
    + 'The check fails with its first failing part, and is not run only if no part is.'),
  if: name.optional()
    .describe('The check is not run unless the ticket, call, entry, snapshot or saved answer with this name exists.'),
  twin: slug.optional().describe('The name under which a step `open` saves a start with the same history and no damage. '
    + 'If both starts are refused, the check is not run.'),
  expect: expected.optional(),
  any_of: z.array(expected).min(2).optional().describe('Several answers, each of which is correct.'),
  never: z.array(expected).min(1).optional().describe('The answer must be none of these. Alone, or with `expect` or `any_of`.'),
  under_proposal: expected.optional().describe('Replaces `expect` or `any_of` under the profile `proposal`.'),
}).meta({ id: 'ScenarioCheck' });

/** The check as the profile `proposal` judges it. */
export const underProposal = ({ under_proposal: expect, ...spec }: ScenarioCheckSpec): ScenarioCheckSpec =>
  expect === undefined ? spec : { ...spec, expect, any_of: undefined };

/** What a step says beside what it does. */
export const checks = z.array(check).optional();
export const save = slug.optional().describe('Keep the members of `ok` under this name.');
/** What a step without a check must come to: `ok`, unless it says so; otherwise the scenario did not get to its checks. */
export const may = z.array(z.enum(['ok', 'refused', 'halted', 'unknown'])).min(1).optional();

/**
 * Mutation tests for the assumptions of the model `cutover`: the rules of Raft in its environment, and the fairness
 * that a cutover needs. Each test edits one assumption out of the module, and TLC must then find a given property
 * violated. So the model cannot lose a rule unnoticed, and makes no needless assumption.
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { runTlc } from './tlc/run.js';
import { runConfiguration, type RunOptions } from './check.js';
import { moduleOf, type Configuration } from './configuration.js';
import { INVARIANTS, LIVENESS, type Bounds, type InvariantId } from './models.js';

export interface EnvironmentRule {
  readonly rule: string;
  /** The edits that remove the rule: a text that occurs once in the module, and its replacement. */
  readonly lines: readonly (readonly [line: string, without: string])[];
  readonly breaks: InvariantId | 'cuts-over';
  readonly bounds: Partial<Bounds>;
}

/** Bounds without cutover calls or proposals, on which Raft's guarantees do not depend. */
const elections = { nodes: 3, calls: 0, proposals: 0, callers: [], stepdowns: true } as const;

export const ENVIRONMENT: readonly EnvironmentRule[] = [
  {
    rule: 'A node votes only for a log that is as up to date as its own', lines: [['node[v].status = "runs" /\\ UpToDate(n, v)', 'node[v].status = "runs"']],
    breaks: 'leader-completeness', bounds: { ...elections, terms: 3 },
  },
  {
    rule: 'Elections and commits need a quorum', lines: [['Majority == (Cardinality(Node) \\div 2) + 1', 'Majority == Cardinality(Node) \\div 2']],
    breaks: 'leader-completeness', bounds: { ...elections, terms: 3 },
  },
  {
    rule: 'A leader commits only up to an entry of its own term', lines: [['/\\ terms[l][i] = term\n', '\n'], ['terms[m][i] = term}', 'terms[m][i] = terms[l][i]}']],
    breaks: 'leader-completeness', bounds: { ...elections, terms: 4 },
  },
  {
    rule: 'A node votes once in a term', lines: [['MaxOf({node[v].term : v \\in q}) + 1', 'MaxOf({node[v].term : v \\in q} \\union {2})']],
    breaks: 'election-safety', bounds: { ...elections, terms: 2 },
  },
  {
    rule: 'A node accepts no entries from the leader of an earlier term', lines: [['        /\\ node[l].term >= node[m].term\n        /\\ \\E at', '        /\\ \\E at']],
    breaks: 'committed-stays', bounds: { ...elections, terms: 3 },
  },
  {
    rule: 'A node acknowledges an entry only after fsync', lines: [['MaxOf({0, node[n].applied} \\union {i \\in DOMAIN committed : HasSame(terms[n], committed, i)})', '0']],
    breaks: 'committed-stays', bounds: { ...elections, terms: 2, deaths: 1, tails: true },
  },
  {
    rule: 'A follower appends an entry only if the previous entry matches',
    lines: [
      ['{Match(terms[l], terms[m])}', '{Len(log[m])}'],
      ['SubSeq(log[l], 1, at + 1)', 'Append(@, log[l][at + 1])'],
      ['SubSeq(terms[l], 1, at + 1)', 'Append(@, terms[l][at + 1])'],
    ],
    breaks: 'log-matching', bounds: { nodes: 3, calls: 0, proposals: 2 },
  },
  {
    rule: 'A snapshot replaces the log of its receiver',
    lines: [['SubSeq(log[l], 1, node[l].applied)', '@'], ['SubSeq(terms[l], 1, node[l].applied)', '@']],
    breaks: 'type-ok', bounds: { nodes: 3, terms: 1, proposals: 0, snapshots: true },
  },
];

const fair = (rule: string, line: string): EnvironmentRule => ({ rule, lines: [[line, 'TRUE']], breaks: 'cuts-over', bounds: { nodes: 2, rotations: 0 } });

export const FAIRNESS: readonly EnvironmentRule[] = [
  fair('Logs are replicated', 'WF_vars(Replicate)'), fair('A leader commits', 'WF_vars(Commit)'), fair('Nodes apply', 'WF_vars(\\E n \\in Node : Apply(n))'),
  fair('What a leader has accepted is appended', 'WF_vars(\\E n \\in Node, k \\in Caller : Admit(n, k))'),
  fair('The operator repeats the call', 'WF_vars(\\E c \\in Calls : CallAgain(c))'),
  fair('Some call reaches a leader that is ready to begin a cutover',
    'SF_vars(\\E n \\in Node, c \\in Calls : Begin(n, c))'),
  fair('Some call finishes its drain before it is cancelled',
    'SF_vars(\\E n \\in Node, c \\in Calls : DrainStep(n, c))'),
  fair('Some call appends its entry before it is cancelled',
    'SF_vars(\\E n \\in Node, c \\in Calls : ProposeStep(n, c))'),
];

/**
 * Runs TLC on the model without a rule.
 * @returns `breaks` if that property is violated, and otherwise TLC's error or verdict
 * @throws Error if a text to replace does not occur exactly once
 */
export async function withoutEnvironmentRule({ rule, lines, breaks, bounds }: EnvironmentRule, options: RunOptions = {}): Promise<string> {
  const configuration: Configuration = {
    name: 'environment', model: 'cutover', design: 'repaired', dropped: [], bounds, asks: breaks === 'cuts-over' ? { liveness: breaks } : { invariants: [breaks] },
  };
  const module = moduleOf(configuration);
  let text = await readFile(module, 'utf8');
  for (const [line, without] of lines) {
    if (text.split(line).length !== 2) throw new Error(`${basename(module)}: expected once the line of the rule "${rule}"`);
    text = text.replace(line, () => without);
  }
  const directory = await mkdtemp(join(tmpdir(), 'cutcheck-model-'));
  try {
    const changed = join(directory, basename(module));
    await writeFile(changed, text);
    const { verdict, violated, problem } = await runConfiguration(configuration, options, (run) => runTlc({ ...run, module: changed, include: [dirname(module)] }));
    return verdict === 'violated' && violated?.name === { ...INVARIANTS, ...LIVENESS }[breaks] ? breaks : problem ?? verdict;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

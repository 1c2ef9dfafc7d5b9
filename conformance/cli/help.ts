/** `cutcheck --help`: the commands grouped by use, one line each. `cutcheck COMMAND --help` has the full description. */
import { EXIT_CODES } from '../shared/exit.js';
import { pagePath } from '../shared/manual.js';
import type { COMMANDS } from './commands.js';
import type { NODE_COMMANDS } from './node-commands.js';

const [SUITE, MODELS, READING, CLUSTER, SERVER] = [
  'Run the conformance suite:', 'Model-check with TLC:', 'Read the reference:', 'Test a real cluster:',
  'Run the reference as a server:',
];

export type CommandName = keyof typeof COMMANDS | (typeof NODE_COMMANDS)[number];

/** In the order of the help. */
export const SUMMARIES: Readonly<Record<CommandName, readonly [group: string, summary: string]>> = {
  run: [SUITE, 'test your store, or the bundled reference'],
  init: [SUITE, 'create an adapter project for your store'],
  explore: [SUITE, 'test with random histories, and shrink failures'],
  replay: [SUITE, 'replay a failure or a scenario step by step'],
  list: [SUITE, 'list the checks'],
  show: [SUITE, 'print a check, vector or scenario'],
  vectors: [SUITE, 'copy, lint or import test vectors'],
  selftest: [SUITE, 'test the suite against mutants of the reference'],
  model: [MODELS, 'check a TLA+ model of the cutover'],
  check: [MODELS, 'check a TLA+ spec of your own'],
  trace: [MODELS, 'validate the trace of a run against a model'],
  book: [READING, 'open the spec beside its code, in a browser'],
  explain: [READING, 'explain a milestone, clause, check, finding or reason'],
  rehearse: [CLUSTER, 'test a rolling change under injected faults'],
  audit: [CLUSTER, 'check exported logs and client histories'],
  node: [SERVER, 'run one node'],
  group: [SERVER, 'run a three-node cluster on this machine'],
  admin: [SERVER, 'call a node: keys, cutover, membership, put and get'],
  log: [SERVER, "print a node's Raft log"],
};

export const DESCRIPTION = 'A conformance suite, TLA+ models and a literate reference implementation for switching a '
  + "running Raft store's log to encrypted entries (Stage 6E). The profile safety tests stores of any design.";

export const helpFooter = (): string => `
Examples:
  $ cutcheck run                                 test the reference
  $ cutcheck run --profile safety -- ./adapter   test a store of any design
  $ cutcheck run -- ./adapter                    test a store of Stage 6E
  $ cutcheck model barrier                       model-check the barrier
  $ cutcheck book 6E-2                           read milestone 6E-2
${EXIT_CODES}

Learn more:
  These are the exit codes of "run". "cutcheck COMMAND --help" has more.
  The manual: "cutcheck book guides", or ${pagePath('README.md')}`;

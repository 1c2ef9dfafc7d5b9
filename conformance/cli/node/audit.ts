/** `cutcheck audit FILES`: checks exported logs, sidecars and client histories, without a running cluster. */
import type { Command } from 'commander';
import { count } from '../../../spec/common/text.js';
import { printJson, printLines } from '../../shared/print.js';
import type { Audited } from '../../rehearse/audit.js';

const HELP = `
Each file is one of these, in JSON or as lines of JSON. Of a directory, the .json, .jsonl and .ndjson files are read; other files are listed as not read.

  the log of a node      {"index": "7", "term": "2", "form": "cutover"}
                         {"index": "8", "term": "2", "form": "sealed", "keyId": 2, "nonce": "d4c0…"}
                         "form" is "plain", "sealed" or "cutover". A cutover entry that changed nothing is "plain". Leave out what Raft itself appends.
                         "cutcheck log DIR --json" prints this.
                         The order does not matter. Give "term" if your store has it: then entries that a later leader has replaced do not count.
  a store with several   {"index": "7", "term": "2", "form": "cutover", "group": "b"}
  Raft groups            "group" names the group of an entry, and also that of a sidecar. Each group is checked separately: it has its own indexes, cutover and keys.
                         One file may have the entries of all groups of a node.
  a client history       {"key": "k1", "does": "write", "value": "a", "start": 12, "end": 15}
                         "does" is "write" or "read". Each write must have a unique value. "end" is null when the result of the write is indeterminate;
                         "value" is null when a read found nothing. Leave out calls that were refused, and all calls of keys that were deleted. All files must use the same clock.
  the sidecar of a node  {"raft_envelope_cutover_index": 7}

Letter case, "_" and "-" in the name of a field do not matter. A "term", "keyId" or "nonce" that is null or "" is absent.

A file may be of any size. All files together may have 2.5 million entries and calls for each GB of memory that Node may use, and at most 16 million.
Values may be long: only a hash is kept. Keys and other texts of more than 40 characters lower the limit.

Exit codes:
  0    conformant: all that could be tested has passed
  1    nonconformant: a check has failed
  2    usage or input error
  3    undecided: the files lack the cutover entry, any entry after it, or the key id of a repeated nonce
  5    there was nothing to check
  70   an internal error of cutcheck`;

export function register(program: Command): void {
  program.command('audit').argument('<files...>', 'files, or directories with them')
    .description('check exported logs, sidecars and client histories, without a running cluster')
    .option('--json', 'print it as JSON')
    .addHelpText('after', HELP)
    .action(async (files: readonly string[], { json = false }: { json?: boolean }) => {
      const { audit } = await import('../../rehearse/audit.js');
      const { exitCodeOf, verdictOfChecks } = await import('../../rehearse/report/report.js');
      const { judged, checks } = audit(files);
      const verdict = verdictOfChecks(checks);
      if (json) printJson({ verdict, judged, checks });
      else printLines([judgedText(judged), ...checks.map(({ check, verdict: each, what }) => `${each.padEnd(11)}${check}: ${what}`), verdict]);
      process.exitCode = exitCodeOf(verdict);
    });
}

const judgedText = ({ logs, sidecars, calls }: Audited['judged']): string =>
  `judged: ${[count(logs, 'log'), ...sidecars === 0 ? [] : [count(sidecars, 'sidecar')], ...calls === 0 ? [] : [count(calls, 'client call')]].join(', ')}`;

/** The text on the console, made from the events of a run: a block for each cause of failures, then the summary. Pure. */
import type { Palette } from '../../shared/print.js';
import { causesOf, printedFailures, type Cause } from '../report/causes.js';
import { causeBlocks } from './failure-text.js';
import { answersOf, looksLike, type KnownFault } from '../report/likeness.js';
import type { Report } from '../../driver/report-schema.js';
import { summaryLines } from './summary.js';
import type { Tally } from '../report/tally.js';
import { labelled } from './wrap.js';
import { count } from '../../../spec/common/text.js';

export interface ConsoleOptions {
  /** Asked for when there are failures. */
  readonly known?: () => readonly KnownFault[];
  /** The list of known failures is being written. */
  readonly records?: boolean;
  /** Also what only those need who work on an adapter or on the suite. */
  readonly figures?: boolean;
}

/** The text for stdout. `out`: where the reports lie; null when none were written. */
export function consoleOf(tallied: Tally, report: Report, out: string | null, colors: Palette, { known = () => [], records = false, figures = false }: ConsoleOptions = {}): string {
  const failing = printedFailures(tallied);
  const { absent = [] } = tallied.end;
  const causes = causesOf(failing, tallied);
  const like = causes.length === 0 ? null : looksLike(answersOf(failing.filter(({ verdict }) => verdict === 'failed')), known());
  const hint = like === null ? []
    : labelled('     looks like: ', `${like.wrong} (a guess, under ${like.clause}; see "cutcheck explain ${like.id}")`);
  const blocks = [...causeBlocks(causes, tallied, colors, hint), ...absentParts(causes, absent)];
  const summary = summaryLines(tallied, report, colors, { out, records, figures, causes: causes.length });
  return [...blocks, summary.join('\n')].join('\n\n') + '\n';
}

/** Says which failures come from a part of the design that the store lacks, and not from a bug. */
function absentParts(causes: readonly Cause[], absent: readonly string[]): string[] {
  const checks = causes.filter((one) => one.isOfAbsent).reduce((sum, one) => sum + one.checks.length, 0);
  // A store may report a gate that it never closes.
  const parts = absent.map((field) => field === 'gate' ? 'closed "gate"' : `"${field}"`);
  const order = causes.every((one) => one.isOfAbsent) ? '' : ', listed last';
  return checks === 0 ? [] : [[
    `The store shows no ${parts.join(', ')} in its state. `
      + `That probably fails ${count(checks, 'check')}${order}.`,
    'Stage 6E requires what is missing. If your store has another design, use the profile safety.',
  ].join('\n')];
}

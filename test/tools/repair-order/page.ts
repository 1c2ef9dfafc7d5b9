/** Writes the stages of spec/repair/README.md from their table. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { pagePath } from '../../../conformance/shared/manual.js';
import { anchorOf } from '../../../docs/book/pages/anchors.js';
import { clauses } from '../../../spec/clauses.js';
import { halfWords, ORDER_PAGE, REPAIR_STAGES, type Repair, type RepairStage } from '../../../spec/repair-order.js';
import { wrapped } from '../publish/type-text.js';

export const orderPage = (): string => readFileSync(pagePath(ORDER_PAGE), 'utf8')
  .replace(/(?<=<!-- generated: stages -->)[^]*?(?=<!-- end -->)/, `\n\n${REPAIR_STAGES.map(section).join('')}`);

function section({ title, repairs, ends, endsEvery, needs, risk, format, rollout }: RepairStage, at: number): string {
  const measuredEnd = endsEvery === undefined ? '' : ` The harm "${endsEvery}" no longer occurs (measured).`;
  const items = [
    `Repairs: ${repairs.map(link).join(', ')}.`,
    `Prevents: ${ends}.${measuredEnd}`,
    ...needs === undefined ? [] : [`Needs: ${needs}.`],
    ...repairs.flatMap(measuredNeeds),
    ...risk === undefined ? [] : [`Risk: ${risk}.`],
    `Formats: ${format}.`,
    `Running cluster: ${rollout}.`,
  ];
  return `## ${at + 1}. ${title}\n\n${items.flatMap((item) => wrapped(item, '- ', '  ')).join('\n')}\n\n`;
}

const name = (clause: string): string => `\`${basename(clause)}\``;

const link = (repair: Repair): string =>
  `[${name(repair.clause)}](${basename(clauses[repair.clause].page)}#${anchorOf(repair.clause)})${halfWords(repair)}`;

const measuredNeeds = ({ clause, needs = {} }: Repair): string[] => Object.entries(needs)
  .map(([needed, otherwise]) => `${name(clause)} needs ${name(needed)}, or ${otherwise} (measured).`);

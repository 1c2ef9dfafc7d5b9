/** The table of spec/findings/README.md that leads from a case of the profile `safety` to a finding and its repair. */
import { FINDING_SYMPTOMS, REPAIRS } from '../../../spec/finding-symptoms.js';
import type { Finding } from './catalogue.js';

/** @throws Error for a row whose finding has no page */
export function symptomTable(findings: readonly Finding[]): string[] {
  const rows = FINDING_SYMPTOMS.map(({ case: id, property, symptom, finding, seenOn }) => {
    const page = findings.find((one) => one.id === finding);
    if (page === undefined) throw new Error(`spec/finding-symptoms.ts: ${finding} has no page in spec/findings`);
    const rule = page.fix === null ? '' : ` (\`${page.fix}\`)`;
    const cells = [
      `\`${id}\``, `**${property}**: ${symptom}`, `[${finding}](${page.file})`, `${REPAIRS[finding]}${rule}`,
      seenOn.join('; '),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return ['| case | symptom | finding | repair | seen on |', '|---|---|---|---|---|', ...rows];
}

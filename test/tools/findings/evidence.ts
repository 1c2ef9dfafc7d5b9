/** Checks that the generated steps of a finding's page show the damage that its heading names. */
import { findingOf, type Finding } from './catalogue.js';

const STOPS = /^\d+\. .*(halts? at|refuses? to start)/m;

/** What the steps, or the invariants that they break, say of each damage. */
const EVIDENCE: Readonly<Record<Finding['damage'], RegExp>> = {
  'The cluster stops for good': STOPS,
  'One node fails': STOPS,
  'Writes are lost silently': /^- I13 |^\d+\. .*but skipped/m,
  'Plaintext leaks': /^\d+\. .*with the key and nonce of/m,
  'A client gets a wrong answer': /Got: .* as acknowledged/,
  'Writes are refused': /^\d+\. .*(write|lease renewal)[^.]*, and refuses it/m,
};

/** Some scenarios end at the wrong decision, such as a start that had to be refused. Their page says what follows. */
const DISCLAIMER = 'The steps end before';

/** @throws Error if the steps show another damage, or show none and the page does not say so */
export function checkSteps(path: string, page: string): void {
  const steps = page.match(/^<!-- steps of [^]*?^<!-- end -->/gm)?.join('\n');
  const { damage } = findingOf(path, page);
  if (steps === undefined || EVIDENCE[damage].test(steps)) return;
  const expected = `${path}: expected steps that show "${damage}"`;
  const last = steps.match(/^\d+\. .*/gm)?.at(-1) ?? '';
  if (STOPS.test(last)) throw new Error(`${expected}, got a node that stops; play another scenario or composition`);
  if (!page.includes(DISCLAIMER)) throw new Error(`${expected}, or a paragraph that begins "${DISCLAIMER}"`);
}

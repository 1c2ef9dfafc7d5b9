/** The picture at the top of the README: how finding H2 ends in the player, for light and dark. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { startsInProcess } from '../../../conformance/driver/process/in-process.js';
import { servedInProcess } from '../../../conformance/driver/process/bundled.js';
import { framesOf } from '../../../docs/book/player/frames.js';
import { picture } from '../../../docs/book/player/picture.js';
import { runsOf } from '../../../docs/book/player/play.js';

const SHOWN = 'holes/h2';

/** Path from the root to text. @throws Error if a node has not halted at the end: the README says that all have */
export async function pictures(root: string, scenarios: Suite['scenarios']): Promise<ReadonlyMap<string, string>> {
  const run = (await runsOf('proposal', scenarios.filter(({ scenario }) => scenario.id === SHOWN), startsInProcess(servedInProcess))).get(SHOWN);
  const last = run === undefined ? undefined : framesOf(run).at(-1);
  if (last?.lanes.every(({ is }) => is === 'halted') !== true) throw new Error(`${SHOWN}: expected that all nodes have halted at its end`);
  const style = readFileSync(join(root, 'docs/book/player/style.css'), 'utf8');
  return new Map((['light', 'dark'] as const).map((scheme) => [`docs/halted-${scheme}.svg`, picture(last, style, scheme)]));
}

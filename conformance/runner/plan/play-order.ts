/** The order in which a run plays its scenarios: those that most often find a mistake come first. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';
import type { ScenarioBatch } from './plan.js';

/** Ids of scenarios. The build derives it from kills.json, with `test/tools/play-order.ts`. */
const PLAY_ORDER_FILE = join(packageRoot(), 'conformance/suite/tables/play-order.json');

export const playOrder = (): string[] => z.array(z.string()).parse(JSON.parse(readFileSync(PLAY_ORDER_FILE, 'utf8')));

/** The user's own scenarios come first, and unlisted ones last. The order follows from the plan, so a run repeats. */
export function inPlayOrder(scenarios: readonly ScenarioBatch[]): ScenarioBatch[] {
  const ranks = new Map(playOrder().map((id, rank) => [id, rank]));
  const rankOf = ({ loaded: { scenario: { id } } }: ScenarioBatch): number =>
    id.startsWith('extra/') ? -1 : ranks.get(id) ?? ranks.size;
  return scenarios.toSorted((one, other) => rankOf(one) - rankOf(other));
}

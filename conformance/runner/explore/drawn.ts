/** A history that was drawn, and the scenario that it is. */
import type { Scenario, Step } from '../../suite/scenarios/schema.js';
import { KEYS } from './story.js';

export interface Drawn {
  readonly level: 'L1' | 'L2';
  readonly steps: readonly Step[];
  /** What the suite writes into the logs, where no node leads. */
  readonly entries?: Scenario['entries'];
}

/** In reports it goes by this name. */
export const FOLDER = 'explored';

export const scenarioOf = ({ steps, level, entries = {} }: Drawn, id = `${FOLDER}/history`): Scenario => ({
  $schema: 'urn:cutcheck:schema:scenario:1', id, title: 'A random history', level, since: '0.1.0', needs: [], sync: false, crashable: false, hole: [], verification: [],
  suspends: [], keys: { ...KEYS }, entries, steps: [...steps],
});

/** A test for each state graph. Two files share them, so that both cores have something to do. */
import { withTlc } from '../../support/with-tlc.js';
import { DESIGNS, told, walkDesign, type WalkedDesign } from './designs.js';
import { cacheGraphs } from './graph-batch.js';

export function walkTests(mine: (design: WalkedDesign) => boolean): void {
  const designs = DESIGNS.filter(mine);
  let cached: Promise<void> | undefined;
  for (const design of designs) {
    withTlc(`model and reference are the same machine: ${design.name}`, async (t) => {
      Error.stackTraceLimit = 0;
      cached ??= cacheGraphs(designs);
      await cached;
      const walked = await walkDesign(design);
      t.is(told(walked), '');
      t.true(walked.edges > 0);
      t.log(`${walked.states} states, ${walked.edges} edges, ${walked.steps} steps of the reference`);
    });
  }
}

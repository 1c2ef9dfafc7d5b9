/** The six steps of a cutover. A leader reports each one, so that a test can end a node at any of them. */
import type { Phase } from '../../../src/6E-2/cutover-call.js';
import type { Design } from '../../../src/node/design.js';
import { showing } from '../../support/shown-parts.js';

/** The phase after each step, from the first to the sixth. */
export const STEPS = ['gated', 'drained', 'proposed', 'applied', 'switched', 'idle'] as const satisfies readonly Phase[];

/** The same design, of which a leader tells each step of a cutover that it has taken. */
export const tellingSteps = (design: Design, taken: (phase: Phase) => void): Design => showing(design, {
  leader: (leader) => {
    const [begin, step] = [leader.begin.bind(leader), leader.step.bind(leader)];
    leader.begin = async (terms) => {
      const report = await begin(terms);
      taken(report.phase);
      return report;
    };
    leader.step = async (call) => {
      const report = await step(call);
      if (report.waits === null) taken(report.phase);
      return report;
    };
  },
});

/** A design of which each node tells a payload before its state machine gets it. */
import type { Give } from '../../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import { designOf, type Design } from '../../../src/node/design.js';
import { ownLayout } from '../../support/own-layout.js';
import { showing } from '../../support/shown-parts.js';

export const composed = (give: Give, own: boolean): Design => showing(designOf(undefined, own ? { formats: ownLayout } : {}), { machine: (machine) => {
  const apply = machine.apply.bind(machine);
  machine.apply = (payload) => {
    give(payload);
    return apply(payload);
  };
} });

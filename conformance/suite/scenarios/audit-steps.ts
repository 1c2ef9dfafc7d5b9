/**
 * Shapes of the steps that audit a node: they compare it with fresh nodes, which get its log as it really is.
 *
 * They only read the node, so they can stand anywhere in a scenario. Both answer `ok` with a list `differences`.
 */
import { z } from 'zod';
import { checks } from './expectations.js';
import { onlyIf } from './leader-steps.js';
import { node } from './payloads.js';

/** The suite starts these nodes for the audit, so a scenario with such a step cannot use them. */
export const AUDIT_NODES = { twin: 'n7', peer: 'n8', secondPeer: 'n9' } as const;

export const auditStepShapes = {
  'compare': z.strictObject({ on: node, op: z.literal('compare'), if: onlyIf, checks })
    .describe('A fresh node applies the log of this one up to the same index. Their states and snapshots are '
      + 'compared. Answers ok `{differences}`.'),
  'relay': z.strictObject({ on: node, op: z.literal('relay'), checks })
    .describe('A lagging peer installs the snapshot of this node, relays it to a second peer, and gets it again. '
      + 'Answers ok `{differences}`. It is skipped if no peer with all keys can lag, or if an earlier one has run.'),
} as const;
export type AuditOp = keyof typeof auditStepShapes;

export const isAuditOp = (op: string): op is AuditOp => Object.hasOwn(auditStepShapes, op);

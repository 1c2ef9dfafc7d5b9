/** `cutcheck/node/rules` as released: two decisions had another name, and took the record of operations first. */
import type { RowLookup } from '../parts.js';
import { proposalRules as proposalRulesNow, upstreamRules as upstreamRulesNow } from '../../adapters/reference/designs/proposal.js';
import * as now from '../../../src/node/rules.js';

export interface Rules extends Omit<now.Rules, 'checkMembers' | 'checkNewWriter'> {
  readonly checkVoters: (ops: RowLookup, ...of: Parameters<now.Rules['checkMembers']>) => void;
  readonly checkWriter: (ops: Pick<RowLookup, 'narrowNodeId'>, ...of: Parameters<now.Rules['checkNewWriter']>) => void;
}

/** Decisions by their names of then. */
export function asReleased<Of extends Partial<now.Rules>>({ checkMembers, checkNewWriter, ...others }: Of): Omit<Of, 'checkMembers' | 'checkNewWriter'> & Pick<Rules, 'checkVoters' | 'checkWriter'> {
  return {
    ...others,
    ...checkMembers !== undefined && { checkVoters: (_ops: unknown, ...of: Parameters<typeof checkMembers>) => checkMembers(...of) },
    ...checkNewWriter !== undefined && { checkWriter: (_ops: unknown, ...of: Parameters<typeof checkNewWriter>) => checkNewWriter(...of) },
  } as ReturnType<typeof asReleased<Of>>;
}

export const proposalRules: Rules = asReleased(proposalRulesNow);
export const upstreamRules: Rules = asReleased(upstreamRulesNow);
export const repairedRules: Rules = asReleased(now.repairedRules);

/** `cutcheck/node/dropped-as-proposed` as released. */
import type { RuleRow } from '../../../spec/rules.js';
import * as now from '../../adapters/reference/designs/dropped-as-proposed.js';
import { droppedAsReleased, type Dropped } from './dropped-leader-rules.js';

export const asProposed = <Id extends string>(rows: Readonly<Record<Id, RuleRow>>): Readonly<Record<Id, Dropped>> => droppedAsReleased(now.asProposed(rows));

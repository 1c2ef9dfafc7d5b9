/** `cutcheck/node/compositions` as released. */
import type { Composition } from '../../../spec/rules.js';
import * as now from '../../adapters/reference/designs/compositions.js';
import { asReleased, type Rules } from './rules.js';

export const compositions = Object.fromEntries(Object.entries(now.compositions).map(([name, rules]) => [name, asReleased(rules)])) as Readonly<Record<Composition, Rules>>;

/** The errors of the reference by their names, which are those of the published table. */
import { reasons } from '../../../spec/reasons.js';

export const REASONS: Readonly<Record<string, string>> = Object.fromEntries(Object.keys(reasons).map((name) => [name, name]));

/** Formats a line of the node's diagnostic log: time, level, node and event. */
import { printable } from '../../spec/common/text.js';
import type { LogLevel } from '../group/group-node.js';

const LONGEST = 1_000;

/** @param name the node's id, since several nodes may write to one terminal */
export const logLine = (at: Date, level: LogLevel, name: string, line: string): string =>
  `${at.toISOString()} ${level} ${printable(name)}: ${printable(line, LONGEST)}\n`;

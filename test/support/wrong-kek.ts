/** A member of a local group whose KEK file is that of another cluster. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { LocalGroup } from '../tools/operate/local-group.js';

/** Swaps the group's KEK file during a step. A node reads it only at its start, so running members keep theirs. */
export async function withWrongKek(group: LocalGroup, step: () => Promise<unknown>): Promise<void> {
  const right = readFileSync(group.kek);
  writeFileSync(group.kek, randomBytes(32));
  await step().finally(() => writeFileSync(group.kek, right));
}

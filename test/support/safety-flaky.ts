/** Stores for lists of known failures: with leaks, with halts, and with a race. */
import { randomBytes, randomInt } from 'node:crypto';
import { copyFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAdapter } from '../../conformance/index.js';
import { byTag } from './safety-designs.js';

const letters = () => [...randomBytes(12)].map((byte) => String.fromCharCode(0x67 + byte % 16)).join('');

/** A correct design with the named bugs. */
export const withBugs = (...bugs: string[]): NodeAdapter => ({
  ...byTag(), name: 'with bugs',
  async open(context) {
    const node = await byTag().open(context);
    const marker = join(context.directory, 'installing');
    if (existsSync(marker)) throw new Error('an install has begun');
    const values: string[] = [];
    let [isRunning, leaderships] = [false, 0];
    return {
      ...node,
      onLeadership(leads, term) {
        isRunning = true;
        leaderships += Number(leads);
        return node.onLeadership(leads, term);
      },
      write(key, value, signal) {
        values.push(value);
        return node.write(key, value, signal);
      },
      async snapshot() {
        if (bugs.includes('plaintext file')) writeFileSync(join(context.directory, 'values'), values.join());
        return await node.snapshot!();
      },
      restore(snapshot) {
        if (bugs.includes('defers') && isRunning && !existsSync(marker)) {
          writeFileSync(marker, '');
          return 'later';
        }
        rmSync(marker, { force: true });
        return node.restore!(snapshot);
      },
      async apply(index, data) {
        await node.apply(index, data);
        isRunning = true;
        if (bugs.includes('later leak') && existsSync(join(context.directory, 'values'))) {
          copyFileSync(join(context.directory, 'values'), join(context.directory, 'trace'));
        }
        const long = `${context.directory}/db: ${'long '.repeat(90)}`;
        if (index === 5 && bugs.includes('halts')) throw new Error(`${long}one`);
        if (index === 5 && bugs.includes('halts otherwise')) throw new Error(`${long}two`);
        if (index === 5 && bugs.includes('quotes noise')) throw new Error(`cannot parse ${letters()}`);
        // Only schedules get so far.
        if (leaderships < 3) return;
        if (bugs.includes('second bug')) throw new Error('the term is stale');
        // Two timers race, and either may fire first.
        const delays = [randomInt(3), randomInt(3)];
        const first = bugs.includes('race') && await Promise.race(delays.map((ms, nth) =>
          new Promise((resolve) => { setTimeout(resolve, ms, nth); })));
        if (first === 1) throw new Error(`the lease of term ${index} was renewed twice`);
      },
    };
  },
});

/**
 * For tests that run TLC: a folder of their own, and a model to put there.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { findJava } from '../../conformance/models/tlc/java.js';
import { hasNamespaces } from './only-loopback.js';
import { testNeeding } from './with-program.js';

// Without Java, the jar is not downloaded.
const missing = await findJava().then(() => findJar()).then(() => null, (error: Error) => error.message);

/** A test that runs TLC, in a folder of its own. */
export const withTlc = (title: string, work: (t: ExecutionContext, folder: string) => Promise<void>): void => {
  // One after the other: each takes a core.
  testNeeding(`TLC (${missing})`, missing === null)(title, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'cutcheck-test-tlc-'));
    try {
      await work(t, folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
};

/** A test of distributed TLC, which listens on all interfaces. It has to start TLC through only-loopback.ts. */
export const withNamespace: typeof withTlc = (title, work) => {
  if (hasNamespaces()) withTlc(title, work);
  else test.skip(`${title} (not run: unshare and ip cannot make a network namespace here)`, () => undefined);
};

export const write = (folder: string, files: Readonly<Record<string, string>>): void => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder, name, '..'), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
};

/** Two nodes that count to `Limit`; the counting lies in a module of another folder. */
export const COUNTERS = {
  'lib/Counting.tla': `---- MODULE Counting ----
EXTENDS Naturals
CONSTANTS Node, Limit
VARIABLES count, last
vars == <<count, last>>
Init == count = [n \\in Node |-> 0] /\\ last = {}
Up(n) == count[n] < Limit /\\ count' = [count EXCEPT ![n] = @ + 1] /\\ last' = {n}
Never(n) == count[n] > Limit /\\ UNCHANGED vars
====
`,
  'model/Counters.tla': `---- MODULE Counters ----
EXTENDS Counting
Next == \\/ \\E n \\in Node : Up(n)
        \\/ \\E n \\in Node : Never(n)
Spec == Init /\\ [][Next]_vars
Small == \\A n \\in Node : count[n] < 2
Done == <>(\\A n \\in Node : count[n] = Limit)
====
`,
};
export const config = (rest: string): string => `SPECIFICATION Spec\nCONSTANTS\n  Node = {a, b}\n  Limit = 3\n${rest}\n`;

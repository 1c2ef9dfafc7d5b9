/** The probes after a forced schedule, on edited copies of the TypeScript example. */
import test from 'ava';
import { failuresOf, judge } from '../support/judge.js';
import { example, type Edit } from '../support/stores.js';

/** Its cutover has succeeded before the writes that race. */
const RACE = ['race/write-x-write/*'];
const EXPIRE = "throw new DOMException('the deadline has passed', 'TimeoutError');";

/** So many attempts of the probe expire on each node. */
const lastWriteExpires = (attempts: number): Edit => ['6E-2/wrap-on-propose.js', 'engine.checkLeads();',
  `if (Buffer.from(payload).includes('racing write 16') && (this.tries = (this.tries ?? 0) + 1) <= ${attempts}) ${EXPIRE}
  engine.checkLeads();`];
const lastCutoverExpires = (attempts: number): Edit => ['6E-1/enable-raft-envelope.js', 'if (!this.needsCutover()) {',
  `if (!this.needsCutover()) { if ((this.tries = (this.tries ?? 0) + 1) <= ${attempts}) ${EXPIRE}`];

test.serial('a store whose probes each expire once passes', async (t) => {
  const report = await judge(example, [lastWriteExpires(1), lastCutoverExpires(1)], RACE);
  t.like(report, { verdict: 'conformant', not_run: undefined, summary: { passed: 1 } });
});

test.serial('a store whose last write expires twice fails', async (t) => {
  t.regex(failuresOf(await judge(example, [lastWriteExpires(2)], RACE)).join(), /the last write expires/);
});

test.serial('a store whose last cutover call expires twice fails', async (t) => {
  t.regex(failuresOf(await judge(example, [lastCutoverExpires(2)], RACE)).join(), /the last cutover call expires/);
});

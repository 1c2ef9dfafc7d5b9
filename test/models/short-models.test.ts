/** The committed configurations of the short models have the results that their table and their guide state. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { SHORT_CONFIGURATIONS } from '../../conformance/models/short-models.js';
import { wordsOfResult } from '../../conformance/models/tlc/expected.js';
import { runOwnModel } from '../../conformance/models/tlc/run.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck } from '../support/command.js';
import { withTlc } from '../support/with-tlc.js';

const root = packageRoot();
const guide = readFileSync(join(root, 'tla/README.md'), 'utf8');

for (const { name, model, file, breaks } of SHORT_CONFIGURATIONS) {
  const expected = breaks === null ? 'holds' : `breaks ${breaks}`;
  withTlc(`${name} ${expected}`, async (t) => {
    const run = { module: join(root, model.module), config: join(root, file), small: model.large !== true };
    const result = await runOwnModel(run);
    t.is(wordsOfResult(result), expected);
    const repair = name.split('RepairedBarrier/')[1];
    if (repair !== undefined) t.regex(guide, new RegExp(`^\\| \`${repair}\` \\| .* \\| \`${breaks}\` \\|$`, 'm'));
  });
}

withTlc('half of the append rule admits a write that waits while the leader applies the cutover entry', async (t) => {
  const { code, stdout } = await cutcheck(['model', 'QuiescenceBarrier/HalfAppendRule']);
  t.is(code, 1);
  t.regex(stdout, /ChangeLeader[^]*AcceptWrite[^]*\. Apply[^]*FinishWrite/);
});

test('the three configurations of H2 differ only in the check at the append', (t) => {
  const [before, ...others] = ['LeaderChange', 'AppendRule', 'HalfAppendRule']
    .map((name) => readFileSync(join(root, `tla/${name}.cfg`), 'utf8').replace(/^(\\\*| +MayAppend <-).*\n/gm, ''));
  t.deepEqual(others, [before, before]);
});

withTlc('a recorded configuration prints its counterexample, as a short model does', async (t) => {
  const { code, stdout } = await cutcheck(['model', 'barrier/proposal-refines-repaired']);
  t.is(code, 0);
  t.regex(stdout, /^ +1\. [^]*breaks [^]*\n1 configuration: 1 as expected/);
});

withTlc('a short model holds under the assumptions that it prints, and deadlocks without the exemption', async (t) => {
  const holding = await cutcheck(['model', 'QuiescenceBarrier']);
  t.is(holding.code, 0);
  t.regex(holding.stdout, /holds.*\nchecked: .*GateReopens.*\nsearched: Client = \{c1, c2\}, [^]*no node crashes/);
  const deadlock = await cutcheck(['model', 'NoExemption.cfg', '--property', 'GateReopens']);
  t.is(deadlock.code, 1);
  t.regex(deadlock.stdout, /Step2Drain[^]*GateReopens requires: /);
});

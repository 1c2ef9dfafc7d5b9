/** `--milestone 6E-1` catches the mistakes of 6E-1. The self-test confirms the record of kills that this relies on. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { libraryUpTo } from '../../conformance/runner/plan/plan.js';
import { parseRecord } from '../../conformance/selftest/kills.js';
import { mutants } from '../../conformance/selftest/mutants/index.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { packageRoot } from '../../spec/common/package-root.js';

/** The mutants of 6E-1 clauses that only a later milestone or the repairs kill, each with the reason. */
const NEEDS_6E_2: Readonly<Record<string, string>> = {
  'node-stale-key-cuts-over': "only the apply hook's vectors judge it; cutover-stale-key-recorded is the same edit",
  'boundary-only-when-applied': 'the sidecar is right; only the boundary of the apply hook is wrong, during a replay',
  'recorded-cutover-registers-again': 'it needs a registration above the cutover, which 6E-2 wraps',
  'recorded-cutover-raises-row-back': 'it needs a registration above the cutover, which 6E-2 wraps',
  'overtaken-call-is-final': 'it needs the refusal form-not-due, which only a leader that wraps can give',
  'capable-without-a-kek': 'only the profile repaired requires that such a node says that it is not capable',
  'wide-epoch-with-one-reason': 'only the profile repaired requires both reasons',
  'switched-when-appended': '6E-1 has no wrap switch',
  'hold-stays-without-effect': '6E-1 has no gate',
};

const { checks, scenarioChecks = [] } = libraryUpTo(loadSuite(), '6E-1', 'proposal');
const required = new Set([...checks, ...scenarioChecks].flatMap(({ id, profile }) => profile === 'repaired' ? [] : id));

test('each mutant of a 6E-1 clause is killed within that milestone, or has a reason', (t) => {
  const { kills } = parseRecord(readFileSync(join(packageRoot(), 'conformance/selftest/mutants/kills.json'), 'utf8'));
  const killed = new Set(kills.filter(({ check }) => required.has(check)).map(({ mutant }) => mutant));
  const survivors = mutants.filter(({ id, clause }) => clause.startsWith('6E-1/') && !killed.has(id));
  t.deepEqual(survivors.map(({ id }) => id).sort(), Object.keys(NEEDS_6E_2).sort());
});

test('a wrapped entry needs 6E-2 only from the step that may read it', (t) => {
  t.true(required.has('cutover/recorded/index-recorded'));
  t.false(required.has('cutover/recorded/recorded-across-a-restart'));
});

/**
 * Turns the cells of the three tables into scenarios, and adds them to the suite.
 *
 * `loadSuite` has only the hand-written scenarios, so a command that needs no cell does not pay for them.
 */
import { invariantChecks, isCell, scenarioChecks, type Suite } from '../scenarios/library.js';
import { leads } from '../scenarios/made-names.js';
import { INVARIANTS, type Scenario, type WrittenStep } from '../scenarios/schema.js';
import { KEY_IDS } from './entries.js';
import { readFlaws, type Flaws } from './flaws.js';
import { keyEntryCells } from './key-entries.js';
import { lastEntryCells } from './last-entry.js';
import { Script, type Cell } from './script.js';
import { waitCells } from './waits.js';

/** A halt, a lost write and a repeated nonce fail a cell under `proposal` too. */
const HARMS = ['I2', 'I13', 'I14'] as const;

export const allCells = (): Cell[] => [...waitCells(), ...lastEntryCells(), ...keyEntryCells()];

export const idOf = ({ path }: Cell): string => `tables/${path.join('/')}`;

export function scenarioOf(cell: Cell, flaws: Flaws): Scenario {
  const id = idOf(cell);
  const { steps, entries, suspends, specifiedSteps } = cell.write(new Script());
  const flawedStep = flaws[id]?.step ?? Infinity;
  const sound = Math.min(steps.length, specifiedSteps, flawedStep - 1);
  const level = leads(steps) ? 'L2' : 'L1';
  const requires = HARMS.filter((invariant) => !suspends.includes(invariant) && INVARIANTS[invariant].level <= level);
  const payloads = JSON.stringify([entries, steps.filter((step) => 'payload' in step || 'request' in step)]);
  return {
    $schema: 'urn:cutcheck:schema:scenario:1', id, title: cell.title, level, since: '0.9.0',
    needs: [], sync: false, crashable: false, hole: [], verification: [], suspends, requires, requires_through: sound,
    keys: Object.fromEntries(Object.entries(KEY_IDS).filter(([name]) => payloads.includes(`"${name}"`))),
    entries,
    steps: steps.map((step, at) => at < sound ? step : requiredIfRepaired(step)),
  };
}

/** A check that names its profile keeps it. */
function requiredIfRepaired(step: WrittenStep): WrittenStep {
  if (!('checks' in step) || step.checks === undefined) return step;
  return { ...step, checks: step.checks.map((check) => ({ profile: 'repaired', ...check })) };
}

/** The suite with these cells after its other scenarios. */
export function withCells(suite: Suite, cells = allCells(), flaws = readFlaws()): Suite {
  const added = cells.map((cell) => ({ scenario: scenarioOf(cell, flaws), file: idOf(cell) }));
  const scenarios = [...suite.scenarios, ...added];
  return {
    ...suite, scenarios,
    scenarioChecks: [...suite.scenarioChecks, ...added.flatMap(({ scenario }) => scenarioChecks(scenario))],
    invariantChecks: invariantChecks(scenarios.map(({ scenario }) => scenario)),
  };
}

/** The suite in which to look up an id. It has the cells only if the id may need them. */
export const withCellsFor = (id: string, suite: Suite): Suite =>
  isCell(id) || id.startsWith('invariants/required-') ? withCells(suite) : suite;

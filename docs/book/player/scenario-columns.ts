/**
 * The scenarios as the player's script stores them. Gzip finds repetitions only within 32 kB, so similar values stand
 * together: each field is a column, and the steps are indexes into a dictionary that is sorted by operation.
 */
import type { Scenario } from '../../../conformance/suite/scenarios/schema.js';

type Step = Scenario['steps'][number];

export interface ScenarioColumns {
  /** By field, its value in each scenario; null where a scenario omits the field. */
  readonly fields: Readonly<Record<string, readonly unknown[]>>;
  readonly dictionary: readonly Step[];
  readonly steps: readonly (readonly number[])[];
}

export function toColumns(scenarios: readonly Scenario[]): ScenarioColumns {
  const names = new Set(scenarios.flatMap((scenario) => Object.keys(scenario) as (keyof Scenario)[]));
  names.delete('steps');
  const texts = scenarios.map(({ steps }) => steps.map((step) => JSON.stringify(step)));
  const distinct = [...new Set(texts.flat())].sort((one, other) => kindOf(one).localeCompare(kindOf(other), 'en'));
  return {
    fields: Object.fromEntries([...names].map((name) => [name, scenarios.map((scenario) => scenario[name] ?? null)])),
    dictionary: distinct.map((text) => JSON.parse(text) as Step),
    steps: texts.map((steps) => steps.map((text) => distinct.indexOf(text))),
  };
}

export function fromColumns({ fields, dictionary, steps }: ScenarioColumns): Scenario[] {
  return steps.map((indexes, row) => {
    const values = Object.entries(fields).map(([name, column]) => [name, column[row]] as const);
    const present = Object.fromEntries(values.filter(([, value]) => value !== null));
    // Equal steps stay distinct objects, as in a scenario that is read from a file.
    return { ...present, steps: indexes.map((index) => ({ ...dictionary[index] })) } as Scenario;
  });
}

function kindOf(text: string): string {
  const step = JSON.parse(text) as Step;
  return `${'checks' in step} ${'op' in step ? step.op : ''}`;
}

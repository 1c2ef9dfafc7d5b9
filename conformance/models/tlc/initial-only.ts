/**
 * TLC checks a state predicate under PROPERTY in the initial states only, and does not say so. SANY knows which it is.
 */
import { overridesIn, type Config } from './config.js';
import type { TlcResult } from './result.js';
import { LEVEL, parseModule, SanyError, type Tools } from './sany.js';

interface Spec extends Tools {
  readonly module: string;
  readonly include?: readonly string[];
}

/** Adds `initialOnly`, and a warning with the remedy for each of those properties. */
export async function withInitialOnly(result: TlcResult, config: Config, spec: Spec): Promise<TlcResult> {
  const properties = config.get('PROPERTY') ?? [];
  if (properties.length === 0 || result.verdict === 'broken') return result;
  try {
    const definitions = await parseModule(spec.module, spec.include, spec);
    const overrides = overridesIn(config);
    const initialOnly = properties
      .filter((name) => definitions.get(overrides.get(name) ?? name)?.body()?.level === LEVEL.state);
    return { ...result, initialOnly, warnings: [...result.warnings, ...initialOnly.map(remedy)] };
  } catch (error) {
    if (!(error instanceof SanyError)) throw error;
    const doubt = 'if a PROPERTY is a state predicate, TLC has checked it in the initial states only. '
      + `cutcheck could not find out whether one is: ${error.message}`;
    return { ...result, warnings: [...result.warnings, doubt] };
  }
}

const remedy = (name: string): string => `PROPERTY ${name} is a state predicate, so TLC has checked it in the initial `
  + 'states only. To check it in every state, list it under INVARIANT';

/**
 * `node crash-memory.js SCENARIOS STATES [VARIANT]` checks crash states of a store with files of 64 MiB. It is a
 * process of its own, so that its peak memory is the runner's. It prints the numbers of scenarios, of states found and
 * of states checked, and the megabytes.
 */
import { checkStates, pythonStore } from '../../safety/crash-states/check.js';

const [scenarios, states, ...variants] = process.argv.slice(2);
const { counts, failures } = await checkStates(pythonStore('preallocated', '64-mib', ...variants),
  Array.from({ length: Number(scenarios) }, () => 'rotation/no-faults'), { states: Number(states) });
if (failures.length > 0 || counts.checked === 0) throw new Error(`expected states that pass, got: ${failures.join()}`);
console.log(counts.scenarios, counts.found, counts.checked, Math.round(process.resourceUsage().maxRSS * 1_024 / 1e6));

/** Judges the restarts after the schedules of one race, and applies their excuses. */
import type { StateMessage } from '../../protocol/operations.js';
import type { PreemptPair, PreemptReply } from '../../protocol/preempt-operations.js';
import { cutoverIn, type Standing } from '../../suite/scenarios/standing.js';
import type { Nodes } from '../cluster/nodes.js';
import type { NoVerdict } from '../cluster/no-verdict.js';
import { noVerdict } from '../excuses/no-verdict.js';
import { hasLaggingSidecar } from '../excuses/lagging-sidecar.js';
import { findingOfRefusedRestart } from '../excuses/published-design.js';
import { isAppliedAsWritten, problemsOfRestart, stateOf, wrongRowsOrKeys } from './preempt-state.js';
import type { RaceProblem } from './race-problems.js';

export class Restarts {
  /** Undefined once a restart has been judged. */
  noPass: NoVerdict<'pass'> | undefined = noVerdict('no-restart', 'no schedule left a node that could restart');
  readonly #nodes: Nodes;
  readonly #pair: PreemptPair;
  #hasExcused = false;
  /** An answer has had a registry, so one without it means an empty one. */
  #reportsRegistry = false;

  constructor(nodes: Nodes, pair: PreemptPair) {
    this.#nodes = nodes;
    this.#pair = pair;
  }

  judge(reply: PreemptReply, log: readonly Standing[]): RaceProblem[] {
    const { restart } = reply;
    if (restart === undefined || !isAppliedAsWritten(reply, log)) return [];
    const { hello, profile } = this.#nodes;
    const reported = this.#withRegistry(stateOf(restart.before));
    const lags = hasLaggingSidecar(reported, log, this.#pair, profile);
    const excusedFields = lags && { keys: undefined, sidecar: undefined };
    const before = { ...reported, ...excusedFields };
    const after = restart.after && { ...stateOf(restart.after), ...excusedFields };

    const ownNames = new Map(Object.entries(hello.reasons));
    const refused = restart.refused?.map((name) => ownNames.get(name) ?? name);
    const finding = findingOfRefusedRestart({ ...restart, refused }, cutoverIn(log), profile);
    if (finding === null) {
      this.noPass = undefined;
      if (lags) this.#excuse('an install has left the sidecar behind the log, as in the published design');
      return [...wrongRowsOrKeys(before, log), ...problemsOfRestart({ ...restart, before, after }, log)];
    }
    const got = `the node refuses to restart with a compacted log, as the published design does (finding ${finding})`;
    if (this.noPass !== undefined) this.noPass = noVerdict('no-restart', got);
    this.#excuse(got);
    return wrongRowsOrKeys(before, log);
  }

  #withRegistry(state: StateMessage): StateMessage {
    this.#reportsRegistry ||= state.registry !== undefined;
    return this.#reportsRegistry ? { ...state, registry: state.registry ?? [] } : state;
  }

  #excuse(got: string): void {
    if (!this.#hasExcused) this.#nodes.noteExcused({ kind: 'setup', got }, 'published-design');
    this.#hasExcused = true;
  }
}

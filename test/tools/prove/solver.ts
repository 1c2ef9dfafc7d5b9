/** Z3, as WebAssembly. */
import { setFlagsFromString } from 'node:v8';
import { init, killThreads, Z3_error_code, Z3_lbool } from 'z3-solver';

export type Answer = 'sat' | 'unsat' | 'unknown';
/** If the answer is `sat`, `onModel` gets the values that Z3 found, in lines of the form `name -> value`. */
export type Solve = (script: string, onModel?: (model: string) => void) => Promise<Answer>;

/** Z3's units of work for one query. Unlike a time limit, it gives the same answer on a busy machine. */
const WORK = 3_000_000;

const ANSWERS: Readonly<Record<Z3_lbool, Answer>> = {
  [Z3_lbool.Z3_L_TRUE]: 'sat', [Z3_lbool.Z3_L_FALSE]: 'unsat', [Z3_lbool.Z3_L_UNDEF]: 'unknown',
};

/** Lends a solver for one query at a time, and ends its threads afterwards. */
export async function withSolver<T>(use: (solve: Solve) => Promise<T>, work = WORK): Promise<T> {
  // A proof calls a small part of Z3, and Node 20 would compile all of it at each start.
  setFlagsFromString('--wasm-lazy-compilation');
  const api = await init();
  const { Z3 } = api;
  Z3.global_param_set('rlimit', String(work));
  try {
    return await use(async (script, onModel) => {
      const config = Z3.mk_config();
      const context = Z3.mk_context(config);
      Z3.del_config(config);
      const solver = Z3.mk_solver(context);
      Z3.solver_inc_ref(context, solver);
      try {
        // Not eval_smtlib2_string, which in z3-solver 5.2.0 may report a syntax error in a valid script.
        Z3.solver_from_string(context, solver, script);
        const error = Z3.get_error_code(context);
        if (error !== Z3_error_code.Z3_OK) throw new Error(`Z3 refused a script: ${Z3.get_error_msg(context, error)}`);
        const answer = ANSWERS[await Z3.solver_check(context, solver)];
        if (answer === 'sat') onModel?.(Z3.model_to_string(context, Z3.solver_get_model(context, solver)));
        return answer;
      } finally {
        Z3.solver_dec_ref(context, solver);
        Z3.del_context(context);
      }
    });
  } finally {
    await killThreads(api.em);
  }
}

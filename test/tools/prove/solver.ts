/** Z3, as WebAssembly. */
import { init, killThreads, Z3_error_code, Z3_lbool } from 'z3-solver';

export type Answer = 'sat' | 'unsat' | 'unknown';
export type Solve = (script: string) => Promise<Answer>;

/** Z3's units of work for one query. Unlike a time limit, it gives the same answer on a busy machine. */
const WORK = 3_000_000;

const ANSWERS: Readonly<Record<Z3_lbool, Answer>> = {
  [Z3_lbool.Z3_L_TRUE]: 'sat', [Z3_lbool.Z3_L_FALSE]: 'unsat', [Z3_lbool.Z3_L_UNDEF]: 'unknown',
};

/** Lends a solver for one query at a time, and ends its threads afterwards. */
export async function withSolver<T>(use: (solve: Solve) => Promise<T>, work = WORK): Promise<T> {
  const api = await init();
  const { Z3 } = api;
  Z3.global_param_set('rlimit', String(work));
  try {
    return await use(async (script) => {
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
        return ANSWERS[await Z3.solver_check(context, solver)];
      } finally {
        Z3.solver_dec_ref(context, solver);
        Z3.del_context(context);
      }
    });
  } finally {
    await killThreads(api.em);
  }
}

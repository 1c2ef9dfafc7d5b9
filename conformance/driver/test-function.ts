/** Declares tests in the same way in node:test, ava and vitest. */

/** `test` of node:test, ava or vitest. */
export interface TestFunction {
  (name: string, body: (...context: unknown[]) => Promise<void>): unknown;
  skip(name: string, body: () => void): unknown;
}

/** What one or another of them passes to a test. */
interface TestContext {
  pass?(): void;
  log?(message: string): void;
  skip?(reason: string): void;
  timeout?(ms: number): void;
}

/** The suite limits each request and the shrinking itself. A runner's own limit would only cost the counterexample. */
const TIMEOUT_MS = 3_600_000;

/** @param judge throws to fail the test, and returns a reason to skip it */
export function declareTest(test: TestFunction, name: string, judge: () => Promise<string | undefined>): void {
  const body = async (...[given]: unknown[]): Promise<void> => {
    const context = given as TestContext | undefined;
    if (typeof context?.timeout === 'function') context.timeout(TIMEOUT_MS);
    const reasonToSkip = await judge();
    // ava fails a test that asserts nothing, and cannot skip one that has begun.
    context?.pass?.();
    if (reasonToSkip !== undefined) (context?.skip ?? context?.log)?.call(context, reasonToSkip);
  };
  // vitest takes the timeout as a third argument, and the others ignore it.
  const declare: (title: string, run: typeof body, timeoutMs: number) => unknown = test;
  declare(name, body, TIMEOUT_MS);
}

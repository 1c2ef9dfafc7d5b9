/**
 * Refusals: the one kind of error that the operations of `src/` throw.
 *
 * Implements base/typed-refusal. A refusal carries a reason of the published table, the clause that demands it, and
 * what was expected and what came, in words that hold no key and no plaintext.
 */
import type { ClauseId } from '../../spec/clauses.js';
import type { Reason } from '../../spec/reasons.js';

/** What a refusal says beyond its reason. `got` never holds a key, a plaintext or a body. */
export interface RefusalDetail {
  readonly clause: ClauseId;
  /** The field or argument that is at fault, by the spec's name. */
  readonly field: string;
  readonly expected: string;
  readonly got: string;
  /** What the reader of the message can do about it. */
  readonly remedy?: string;
}

/**
 * A refusal of the spec.
 *
 * @main base/typed-refusal
 */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  /** The cause. */
  readonly reason: Reason;
  /** Outer reasons that hold as well, innermost first. */
  readonly marks: readonly Reason[];
  readonly clause: ClauseId;
  readonly field: string;
  readonly expected: string;
  readonly got: string;
  readonly remedy?: string;

  constructor(reason: Reason, detail: RefusalDetail, marks: readonly Reason[] = []) {
    super(`${reason}: ${detail.field}: expected ${detail.expected}, got ${detail.got} (${detail.clause})${detail.remedy === undefined ? '' : `. ${detail.remedy}`}`);
    this.reason = reason;
    this.marks = marks;
    ({ clause: this.clause, field: this.field, expected: this.expected, got: this.got } = detail);
    if (detail.remedy !== undefined) this.remedy = detail.remedy;
  }

  /** The cause and its outer marks, the cause first. */
  get reasons(): readonly Reason[] {
    return [this.reason, ...this.marks];
  }

  /** The same refusal under one more outer mark. */
  marked(mark: Reason): Refusal {
    return new Refusal(this.reason, this, [...this.marks, mark]);
  }

  /** The same refusal, with what to do about it. */
  remediedBy(remedy: string): Refusal {
    const { clause, field, expected, got } = this;
    return new Refusal(this.reason, { clause, field, expected, got, remedy }, this.marks);
  }
}

/**
 * Throws a refusal.
 *
 * @clause base/typed-refusal
 * @throws Refusal always
 */
export function refuse(reason: Reason, detail: RefusalDetail): never {
  throw new Refusal(reason, detail);
}

/**
 * Returns an error that is a refusal. Every other error is a mistake in the program, and is thrown again.
 *
 * @clause base/typed-refusal
 */
export function refusalIn(error: unknown): Refusal {
  if (!(error instanceof Refusal)) throw error;
  return error;
}

/**
 * The result of a step; null if it refuses.
 *
 * @clause base/typed-refusal
 */
export function unlessRefused<T>(step: () => T): T | null {
  try {
    return step();
  } catch (error) {
    refusalIn(error);
    return null;
  }
}

/**
 * The code of an error of the system. A refusal names only this code, because the message has paths. Null for every other error,
 * also for the codes of Node for a wrong call. Such errors do not become refusals.
 *
 * @clause base/typed-refusal
 */
export function systemCode(error: unknown): string | null {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  return typeof code === 'string' && !code.startsWith('ERR_') ? code : null;
}

/**
 * The reasons for a failed read or write. They say nothing about the operation, which may succeed on another node.
 *
 * @clause base/typed-refusal
 */
export const IO_FAILURES: ReadonlySet<Reason> = new Set<Reason>([
  'unreadable', 'sidecar-unreadable', 'log-unreadable', 'open-failed', 'source-failure', 'scan-failure',
  'write-failed', 'unsupported-filesystem', 'store-failure',
]);

/** The refusal for an error of the system. Every other error stays as it is. */
function asRefused(error: unknown, refusalOf: (code: string) => Refusal): unknown {
  const code = systemCode(error);
  return code === null ? error : refusalOf(code);
}

/**
 * Does a step. If the system fails, throws a refusal instead. Every other error stays as it is.
 *
 * @clause base/typed-refusal
 * @param refusalOf the refusal, from the code of the failure
 */
export function refusingSystem<T>(step: () => T, refusalOf: (code: string) => Refusal): T {
  try {
    return step();
  } catch (error) {
    throw asRefused(error, refusalOf);
  }
}

/**
 * The same for a step that returns a promise.
 *
 * @clause base/typed-refusal
 */
export async function refusingSystemLater<T>(step: () => Promise<T>, refusalOf: (code: string) => Refusal): Promise<T> {
  try {
    return await step();
  } catch (error) {
    throw asRefused(error, refusalOf);
  }
}

/**
 * Does a step and ignores its error. For cleaning up after an earlier error, which the caller reports, and for steps that may fail.
 *
 * @clause base/typed-refusal
 */
export function quietly(step: () => void): void {
  try {
    step();
  } catch {
    // Ignored, as the comment above says.
  }
}

/** The store's errors. Each has one of the spec's reasons, which is what the suite compares. */
import { Unknown } from '#kit/invocation';
import type { ErrorCode } from '#kit/leader';
import { Refusal } from 'cutcheck/base/errors';
import type { Reason } from 'cutcheck/spec/reasons';

export class StoreError extends Error {
  constructor(readonly reason: Reason, message: string, options?: ErrorOptions) {
    super(`${reason}: ${message}`, options);
  }
}

/** `Refusal` is the error of the formats in `cutcheck/base`. */
export function reasonsOf(error: Error): readonly string[] {
  if (error instanceof StoreError) return [error.reason];
  return error instanceof Refusal ? error.reasons : [];
}

const GRPC_CODES: Partial<Record<Reason, ErrorCode>> = {
  'proposer-absent': 'INVALID_ARGUMENT',
  'local-epoch-out-of-range': 'INVALID_ARGUMENT',
  'cutover-in-progress': 'UNAVAILABLE',
};

export function grpcCodeOf(error: unknown): ErrorCode {
  if (error instanceof StoreError) return GRPC_CODES[error.reason] ?? 'FAILED_PRECONDITION';
  if (error instanceof Unknown) return 'UNKNOWN';
  if (error instanceof DOMException && error.name === 'AbortError') return 'CANCELLED';
  return error instanceof Refusal ? 'INTERNAL' : 'FAILED_PRECONDITION';
}

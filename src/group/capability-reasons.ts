/**
 * Explains why a member failed the capability check. The check answers only yes or no, and an operator needs the cause.
 * Only the text of the refusal changes, never its reason or status code.
 *
 * Uses the conditions of repair/bound-evidence (spec/repair/bound-evidence.md).
 */
import type { AdminAnswer } from '../6E-1/admin-answers.js';
import type { AdminMessage } from '../6E-1/admin-messages.js';
import { Refusal } from '../base/errors.js';

type Report = AdminMessage<'CapabilityReport'>;

/**
 * Adds the failed condition to a `member-not-capable` refusal. Any other answer is returned unchanged.
 *
 * @clause repair/bound-evidence
 * @param reports the members' GetCapability replies during this call, by raft id
 */
export function withCapabilityReason(answer: AdminAnswer, reports: ReadonlyMap<string, Report | null>): AdminAnswer {
  if (answer.is !== 'refusal' || answer.refusal?.reason !== 'member-not-capable') return answer;
  const { reason, clause, field, expected, marks, message } = answer.refusal;
  const report = reports.get(field.replace(/^member /, ''));
  if (!report) return answer;
  const refusal = new Refusal(reason, { clause, field, expected, got: failedCondition(report) }, marks);
  return { ...answer, refusal, message: answer.message.replace(message, () => refusal.message) };
}

function failedCondition(report: Report): string {
  if (!report.encryptionCapable || !report.kekOpened) return 'one without a KEK';
  if (report.protocolVersion === 0) return 'one of a version without the cutover protocol';
  if (report.groupCount !== 1) return `one whose sidecar serves ${report.groupCount} groups`;
  const lacks = report.raftDekLoaded ? 'the last key change' : 'the raft key';
  return `one that lags: it has applied the log up to ${report.appliedIndex}, and lacks ${lacks}`;
}

/** `cutcheck/6E-2/quiescence-barrier` as released. */
import { CutoverCall, type Answer, type CallEnd, type HoldEvent } from '../../../src/6E-2/cutover-call.js';
import type { BarrierDesign } from '../../../src/6E-2/quiescence-barrier.js';
import type { Refusal } from '../../../src/base/errors.js';
import type { BarrierCall } from './barrier-step.js';

export * from './barrier-step.js';
export * from '../../../src/6E-2/cutover-call.js';
export * from '../../../src/6E-2/quiescence-barrier.js';
export { keyOfTheCall, setsSwitch } from '../../adapters/reference/designs/as-proposed.js';
export { holdStops as holdStopsUsers } from '../../../src/6E-2/quiescence-barrier.js';
export {
  cutoverForm, cutoverKey, cutoverKey as keyAtAppend, switchAtStep5, switchAtStep5 as confirmsSwitch,
} from '../constant-rules.js';

export const over = (call: BarrierCall, answer: Answer): BarrierCall =>
  ({ ...call, phase: 'idle', answer: call.answer ?? answer });

export function endCall(
  design: Pick<BarrierDesign, 'fateOfCall'>, call: BarrierCall, end: CallEnd, refusal: Refusal,
): { readonly call: BarrierCall; readonly event: HoldEvent } {
  const copy = new CutoverCall(call.name, call.keyAtBegin, call.terms);
  Object.assign(copy, { phase: call.phase, entry: call.entry, answer: call.answer });
  const event = copy.interrupt(design, end, refusal);
  return { call: { ...call, phase: copy.phase, answer: copy.answer }, event };
}

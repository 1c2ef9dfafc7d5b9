/**
 * The parts of the Stage 6E design that a store may lack, and what follows for the report.
 *
 * A finding is a flaw in that design. A store without the flawed part fails the check of the finding, and still does
 * not have the flaw. The adapter declares no parts, so the run infers them from the answers to `state`.
 */
import { z } from 'zod';
import { isReason, type Reason } from '../../../spec/reasons.js';
import { compiled } from '../../protocol/compiled.js';
import { stateFieldsWith } from '../../protocol/state-fields.js';
import type { Failure, PlannedCheck, RunEvent } from '../../driver/events.js';

interface Part {
  /** Fields of answers that belong to it. */
  readonly fields: readonly string[];
  /** The findings that cannot occur without it. */
  readonly findings: readonly string[];
  /** Matches the ids and clauses of checks that are probably about it. This decides only the order of failures. */
  readonly topic?: RegExp;
}

/** By the field of `state` that shows the part. */
const PARTS: Readonly<Record<string, Part>> = {
  sidecar: {
    fields: stateFieldsWith('part', 'sidecar'), topic: /sidecar|log-identity/,
    findings: ['H11', 'H13a', 'H13b', 'H13c', 'H13e', 'H13f', 'H25'],
  },
  keys: { fields: stateFieldsWith('part', 'keys'), findings: [] },
  registry: { fields: stateFieldsWith('part', 'registry'), topic: /regist|writer/, findings: ['H9', 'H14', 'H24', 'N2'] },
  epochs: {
    fields: [...stateFieldsWith('part', 'epochs'), 'epoch', 'counter'], topic: /epoch/,
    findings: ['H14', 'H24', 'N1', 'N2', 'N6'],
  },
  lease_ms: { fields: stateFieldsWith('part', 'lease_ms'), topic: /\blease/, findings: ['H17'] },
  gate: {
    fields: stateFieldsWith('part', 'gate'), topic: /barrier-\d|\bgate|\bhold/,
    findings: ['H2', 'H5', 'H6', 'H7', 'H8', 'H12', 'H17', 'H21'],
  },
};

const stateReply = z.object({
  ok: z.looseObject({
    applied: z.string(), cutover: z.string().optional(), gate: z.object({ users: z.string() }).optional(),
  }),
});

const refusal = z.object({ refused: z.object({ reasons: z.array(z.string()) }) });

/** Follows the requests and replies of a run. */
export class PartWatch {
  /** By process, the operation that it was last asked for. */
  readonly #asked = new Map<number, string>();
  readonly #reported = new Set<string>();
  readonly #filled = new Set<string>();
  /** The published reasons with which a start was refused. They show which guards the store has. */
  readonly startRefusals = new Set<Reason>();
  #reasons: Readonly<Record<string, string>> = {};
  #applied = false;
  #cutOver = false;
  #stepped = false;

  see(event: RunEvent): void {
    if (event.type === 'request') {
      this.#asked.set(event.process, event.op);
      this.#stepped ||= event.op === 'cutover.step';
    }
    if (event.type === 'hello') this.#reasons = event.declared.reasons;
    if (event.type === 'reply' && event.reply?.['refused'] !== undefined && this.#asked.get(event.process) === 'open') {
      const names = refusal.safeParse(event.reply).data?.refused.reasons ?? [];
      for (const reason of names.map((name) => this.#reasons[name] ?? name).filter(isReason)) {
        this.startRefusals.add(reason);
      }
    }
    if (event.type !== 'reply' || this.#asked.get(event.process) !== 'state') return;
    const state = compiled(stateReply).safeParse(event.reply).data?.ok;
    if (state === undefined) return;
    this.#applied ||= state.applied !== '0';
    this.#cutOver ||= (state.cutover ?? '0') !== '0';
    for (const name of Object.keys(PARTS)) {
      const value = state[name];
      if (value === undefined) continue;
      this.#reported.add(name);
      const isEmpty = value === null || (Array.isArray(value) && value.length === 0);
      if (name === 'gate' ? state.gate?.users === 'closed' : !isEmpty) this.#filled.add(name);
    }
  }

  /** The parts that no state had, or that were empty even after a cutover. A gate counts once it has closed. */
  get absent(): string[] {
    return !this.#applied ? [] : Object.keys(PARTS).filter((name) => !this.#filled.has(name)
      && (name === 'gate' ? this.#stepped : this.#cutOver || !this.#reported.has(name)));
  }
}

const partsOf = (absent: readonly string[]): Part[] => absent.flatMap((name) => PARTS[name] ?? []);

/** Does the failure compare a field of an absent part? */
export function comparesAbsent({ member = '' }: Failure, absent: readonly string[]): boolean {
  const path = member.split(/[.[]/);
  return partsOf(absent).some(({ fields }) => fields.some((field) => path.includes(field)));
}

/** Is an absent part the likely reason why this check of a scenario fails? */
export const isAboutAbsent = (check: PlannedCheck, failure: Failure, absent: readonly string[]): boolean =>
  check.kind === 'scenario' && failure.answer !== undefined && (comparesAbsent(failure, absent)
    || (failure.kind === 'setup' && absent.some((name) => failure.got.includes(name)))
    || partsOf(absent).some(({ topic }) => topic?.test(`${check.id} ${check.clause}`) === true));

/** The suite reads epoch and counter from the nonce. Without epochs they are arbitrary bytes, and the text says so. */
export function withAbsentEpochs(failure: Failure, absent: readonly string[]): Failure {
  const field = /(?:^|\.)(epoch|counter)$/.exec(failure.member ?? '')?.[1];
  if (field === undefined || failure.step?.op === 'state' || !absent.includes('epochs')) return failure;
  const why = `bytes of the nonce: the store reports no epochs, so this is no ${field}`;
  const wording = failure.wording && { ...failure.wording, got: `${failure.wording.got} (${why})` };
  return { ...failure, got: `${failure.got} (${why})`, ...wording && { wording } };
}

/** These expect a refusal. A store whose snapshots carry the keys installs them safely, so only a halt shows H16. */
const REFUSALS_OF_H16: ReadonlySet<string> = new Set([
  'holes/h16/no-snapshot-without-its-key', 'snapshot/keys-missing/refused-without-keys',
]);

/** I8 breaks wherever a store is paused between the apply and its switch, whether or not its gate then opens. */
const isPauseInH12 = (finding: string, id: string): boolean => finding === 'H12' && id.startsWith('invariants/i8-');

/** Can the failure of this check show the finding in a store that lacks these parts? */
export const canExpose = (finding: string, { id }: PlannedCheck, absent: readonly string[]): boolean =>
  !REFUSALS_OF_H16.has(id) && !isPauseInH12(finding, id)
  && !partsOf(absent).some(({ findings }) => findings.includes(finding));

/** Typical mistakes as edits of the Go store, and what its tests need to build it. */
import type { Edit } from './go-store-build.js';

export { buildGoStore, buildPreemptible, GO_ENV, GO_STORE, type Edit } from './go-store-build.js';
export { withGo } from './with-go.js';

export interface Mistake {
  readonly title: string;
  readonly edits: readonly Edit[];
  /** Checks that fail under the profile `repaired`. */
  readonly fails: readonly string[];
  /** The clause of the first cause in a run of those checks. */
  readonly cause?: string;
}

const DECODE_THEN_UNWRAP = `	_, payload, ok = decodeProposal(e)
	if !ok || !n.aboveCutover(uint64(e.Index)) {
		return payload, ok, nil
	}
	if payload, err = n.keys.unwrap(payload); err != nil {
		return nil, false, because(errUnwrapFailed, err)
	}
	return payload, true, nil
`;
const UNWRAP_THEN_DECODE = `	if e.Type == "normal" && len(e.Data) > 0 && n.aboveCutover(uint64(e.Index)) {
		if e.Data, err = n.keys.unwrap(e.Data); err != nil {
			return nil, false, because(errUnwrapFailed, err)
		}
	}
	_, payload, ok = decodeProposal(e)
	return payload, ok, nil
`;
const UNWRAP = '	payload, ok, err := n.plaintext(e)\n';
const AWAIT = 'n.awaitResult(l.ctx, p); err != nil {\n		return ';
const HALT = '	if err != nil {\n		return n.halt(err)\n	}\n';

export const MISTAKES = {
  1: {
    title: 'the dispatch rule is not strict',
    edits: [['6e2_apply_hook.go', 'index > n.sidecar.Cutover', 'index >= n.sidecar.Cutover']],
    fails: ['replay/from-below-the-cutover/cutover-entry-plain-again'],
    cause: 'repair/no-halt',
  },
  2: {
    title: 'the unwrap comes before the proposal is decoded',
    edits: [['6e2_apply_hook.go', DECODE_THEN_UNWRAP, UNWRAP_THEN_DECODE]],
    fails: ['dispatch/around-the-cutover/decoded-before-unwrapped'],
    cause: '6E-2/decode-first',
  },
  3: {
    title: 'the gate does not exempt the source tag of the admin',
    edits: [['6e2_intake.go', '(!blocked || from == sourceEncryptionAdmin)', '!blocked']],
    fails: ['barrier/six-steps/step-3-passes-the-hold'],
  },
  4: {
    title: 'a start does not set the wrap switch',
    edits: [['6e3_guards.go', '		n.restoreWrapSwitch,\n', '']],
    fails: ['barrier/restart-when-applied/switch-on-at-the-start'],
    cause: '6E-2/start-up-sets-switch',
  },
  5: {
    title: 'the barrier does not drain',
    edits: [['6e2_barrier.go', 'return n.inFlight() == 0', 'return true']],
    fails: ['barrier/waits-one-by-one/drain-waits-again'],
    cause: '6E-2/barrier-2-drain',
  },
  6: {
    title: 'an entry that does not unwrap is skipped',
    edits: [['6e2_apply_hook.go', UNWRAP + HALT, UNWRAP]],
    fails: ['halt/what-does-not-open/flipped-tag'],
    cause: '6E-2/unwrap-failure-halts',
  },
  7: {
    title: 'the guard against cutover divergence is missing',
    edits: [['6e3_guards.go', '		n.guardCutoverDivergence, // 1, 13\n', '']],
    fails: ['guards/order-of-the-sidecar/snapshot-before-flag'],
    cause: '6E-3/cutover-divergence',
  },
  8: {
    title: 'the cutover reports success after losing its term',
    edits: [['6e2_barrier.go', `${AWAIT}0, err`, `${AWAIT}p.index, nil`]],
    fails: ['holes/h6-answer/unknown', 'barrier/term-lost-at-each-phase/lost-when-proposed'],
  },
} as const satisfies Readonly<Record<number, Mistake>>;

/** Builds the Go store of conformance/adapters/go-store, as it is or with a planted mistake. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { GO_SETTINGS } from './go.js';

export { withGo } from './with-go.js';

export const GO_STORE = join(packageRoot(), 'conformance/adapters/go-store');
export const GO_ENV = { ...process.env, ...GO_SETTINGS };

/** Replaces a text that occurs once in a file. The path is relative to the store. */
export type Edit = readonly [file: string, right: string, wrong: string];

export interface Mistake {
  readonly title: string;
  readonly edits: readonly Edit[];
  /** Checks that fail under the profile `repaired`. */
  readonly fails: readonly string[];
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
  },
  2: {
    title: 'the unwrap comes before the proposal is decoded',
    edits: [['6e2_apply_hook.go', DECODE_THEN_UNWRAP, UNWRAP_THEN_DECODE]],
    fails: ['dispatch/around-the-cutover/decoded-before-unwrapped'],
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
  },
  5: {
    title: 'the barrier does not drain',
    edits: [['6e2_barrier.go', 'return n.inFlight() == 0', 'return true']],
    fails: ['barrier/waits-one-by-one/drain-waits-again'],
  },
  6: {
    title: 'an entry that does not unwrap is skipped',
    edits: [['6e2_apply_hook.go', UNWRAP + HALT, UNWRAP]],
    fails: ['halt/what-does-not-open/flipped-tag'],
  },
  7: {
    title: 'the guard against cutover divergence is missing',
    edits: [['6e3_guards.go', '		n.guardCutoverDivergence, // 1, 13\n', '']],
    fails: ['guards/order-of-the-sidecar/snapshot-before-flag'],
  },
  8: {
    title: 'the cutover reports success after losing its term',
    edits: [['6e2_barrier.go', `${AWAIT}0, err`, `${AWAIT}p.index, nil`]],
    fails: ['holes/h6-answer/unknown', 'barrier/term-lost-at-each-phase/lost-when-proposed'],
  },
} as const satisfies Readonly<Record<number, Mistake>>;

/** Builds the store with these edits into a new folder below `home`, and returns the path of the program. */
export function buildGoStore(home: string, edits: readonly Edit[] = [], flags: readonly string[] = []): string {
  const folder = mkdtempSync(join(home, 'go-store-'));
  const replaced: Record<string, string> = {};
  for (const [file, right, wrong] of edits) {
    const source = join(GO_STORE, file);
    const text = readFileSync(replaced[source] ?? source, 'utf8');
    if (text.split(right).length !== 2) throw new Error(`${file}: expected "${right}" once`);
    replaced[source] = join(folder, basename(file));
    writeFileSync(replaced[source], text.replace(right, () => wrong));
  }
  const overlay = join(folder, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: replaced }));
  const program = join(folder, 'adapter');
  execFileSync('go', ['build', ...flags, '-overlay', overlay, '-o', program, '.'], { cwd: GO_STORE, env: GO_ENV });
  return program;
}

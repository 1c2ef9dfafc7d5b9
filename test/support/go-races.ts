/** Races as edits of the Go store. They show under `proposal`, which has no second defence at the append. */
import type { Edit } from './go-store-build.js';

/** What a store does between two steps that should be one. */
export const WINDOWS = { sleep: 'time.Sleep(200 * time.Microsecond)', yield: 'runtime.Gosched()', none: '' } as const;

const COUNT = 'l.pending[p.id] = p';
const GATE = 'if !n.gateOpen(from) {';
const SWITCH = 'n.wrap = true';
const WRAP = 'body, key, err := n.wrapIfDue(payload)';
const NONCE = 'nonce, err := n.nextNonce()';

export const RACES = {
  'counts a write late': [['6e2_intake.go', COUNT, `if from == sourceUser { n.window() }\n${COUNT}`]],
  'opens the gate before it switches': [['6e2_barrier.go', SWITCH, `l.blockedBy = nil\nn.window()\n${SWITCH}`]],
  'switches in another goroutine': [
    ['6e2_barrier.go', SWITCH, `go func() { n.mu.Lock(); defer n.mu.Unlock(); n.window(); ${SWITCH} }()`],
  ],
  'reads the switch before the gate': [
    ['6e2_intake.go', GATE, `wraps := n.wrap\nif from == sourceUser { n.window() }\n${GATE}`],
    ['6e2_intake.go', WRAP, `${WRAP}\nif !wraps { body, key = payload, 0 }`],
  ],
  'raises the nonce counter late': [
    ['6e2_wrap.go', NONCE, `count := n.writeCount\nn.window()\nn.writeCount = count\n${NONCE}`],
  ],
} as const satisfies Record<string, readonly Edit[]>;

/** Adds the method `window`, which releases the node's lock for a statement. */
export const withWindow = (statement: string, edits: readonly Edit[]): Edit[] => [
  ['repair_gate.go', '"time"\n)', `"runtime"\n"time"\n)\nvar _ = runtime.Gosched
    func (n *node) window() { n.unlocked(func() { ${statement} }) }`],
  ...edits,
];

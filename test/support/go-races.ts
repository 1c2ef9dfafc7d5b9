/** Races as edits of the Go store. They show under `proposal`, which has no second defence at the append. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import type { Edit } from './go-store-build.js';

export const before = (file: string, text: string, code: string): Edit => [file, text, `${code}\n${text}`];

export const ACCEPT = 'p, err := n.accept(l, sourceOf(caller), payload)';
export const DRAIN = 'if err := n.await(ctx, func() bool { return n.inFlight() == 0 }); err != nil {';
export const CUTOVER = 'if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 {\n\t\treturn n.sidecar';
const COUNT = 'l.pending[p.id] = p';
const GATE = 'if !n.gateOpen(from) {';
const SWITCH = 'n.wrap = true';
const WRAP = 'body, key, err := n.wrapIfDue(payload)';
const NONCE = 'nonce, err := n.nextNonce()';

/** Each releases the node's lock, with `n.window()`, between two steps that should be one. */
export const RACES = {
  'counts a write late': [before('6e2_intake.go', COUNT, 'if from == sourceUser { n.window() }')],
  'opens the gate before it switches': [before('6e2_barrier.go', SWITCH, 'l.blockedBy = nil\nn.window()')],
  'switches in another goroutine': [
    ['6e2_barrier.go', SWITCH, `go func() { n.mu.Lock(); defer n.mu.Unlock(); n.window(); ${SWITCH} }()`],
  ],
  'reads the switch before the gate': [
    before('6e2_intake.go', GATE, 'wraps := n.wrap\nif from == sourceUser { n.window() }'),
    ['6e2_intake.go', WRAP, `${WRAP}\nif !wraps { body, key = payload, 0 }`],
  ],
  'raises the nonce counter late': [
    before('6e2_wrap.go', NONCE, 'count := n.writeCount\nn.window()\nn.writeCount = count'),
  ],
} as const satisfies Record<string, readonly Edit[]>;

export const SLEEP = 'time.Sleep(200 * time.Microsecond)';

/** Adds the method `window`, which releases the node's lock for a statement. */
export const withWindow = (statement: string, edits: readonly Edit[]): Edit[] => [
  ['window.go', null, `package main\nimport "time"\nvar _ = time.Sleep
    func (n *node) window() { n.unlocked(func() { ${statement} }) }`],
  ...edits,
];

/** Moves the block and the count of writes out of the node's mutex, into a gate of test/adapters/go-kit/gates. */
export const withGate = (gate: 'atomics' | 'channels'): Edit[] => [
  ['gate.go', null, readFileSync(join(packageRoot(), `test/adapters/go-kit/gates/${gate}.go`), 'utf8')],
  before('base_leader.go', 'epochClaimed bool', 'gate *gate'),
  ['base_leader.go', 'end: end,', 'end: end, gate: newGate(),'],
  ['6e2_intake.go', '"context"', '"context"\n"sync"'],
  before('6e2_intake.go', 'if caller == cutcheck.CallerRegistration &&', `leave := func() {}
    if sourceOf(caller) == sourceUser {
      var entered bool
      if n.unlocked(func() { entered = l.gate.enter() }); !entered { return errCutoverInProgress }
      leave = sync.OnceFunc(l.gate.leave)
      defer leave()
    }`),
  before('6e2_intake.go', 'return n.awaitResult(ctx, p)', 'leave()'),
  ['6e2_intake.go', GATE, 'if n.closedByLog() {'],
  ['6e2_barrier.go', 'l.blockedBy = call\n', 'l.blockedBy = call\nn.unlocked(func() { l.gate.set(true) })\n'],
  before('6e2_barrier.go', 'l.blockedBy = nil', 'l.gate.set(false)'),
  ['6e2_barrier.go', DRAIN, 'n.unlocked(func() { l.gate.drain(ctx) })\nif err := context.Cause(ctx); err != nil {'],
];

export interface ForcedRace {
  readonly edits: readonly Edit[];
  /** The scenario below `preempt/` that finds it, and what its failure says. */
  readonly pair: string;
  readonly says: RegExp;
}

const split = (...edits: readonly Edit[]): Edit[] => withWindow('', edits);
const PLAINTEXT = /preempted before the return from n\.mu\.Unlock .*window\.go:4.* is plaintext/;

/** None of these sleeps or yields in its window. */
export const FORCED_RACES: Readonly<Record<string, ForcedRace>> = {
  'opens the gate before it switches': {
    edits: split(...RACES['opens the gate before it switches']), pair: 'cutover-x-write', says: PLAINTEXT,
  },
  'raises the nonce counter late': {
    edits: split(...RACES['raises the nonce counter late']), pair: 'write-x-write', says: /both use the nonce/,
  },
  'tests an atomic gate before it counts': {
    edits: [
      ...withGate('atomics'), ['gate.go', '\tg.count.Add(1)\n', ''], ['gate.go', '\t\tg.leave()\n', ''],
      before('gate.go', 'return true', 'g.count.Add(1)'),
    ],
    pair: 'write-x-cutover', says: /before g\.count\.Add at go-store\/gate\.go:\d+.*plaintext.*\(6E-2\/intake\)/,
  },
  'loads and stores its count': {
    edits: [...withGate('atomics'), ['gate.go', 'g.count.Add(1)', 'g.count.Store(max(0, g.count.Load()+1))']],
    pair: 'plain-write-x-write', says: /before g\.count\.Store.*a cutover call never returns/,
  },
  'signals its drain without a buffer': {
    edits: [...withGate('atomics'), ['gate.go', 'make(chan struct{}, 1)', 'make(chan struct{})']],
    pair: 'drain-x-write', says: /before select.*a cutover call never returns/,
  },
  'lets select choose between a slot and the closed gate': {
    edits: [...withGate('channels'), ['gate.go', 'if _, closed = g.isClosed(); closed {', 'if closed {']],
    pair: 'write-x-cutover', says: /before (select|the return from) .*gate\.go.*plaintext/,
  },
  'takes two locks in both orders': {
    edits: [
      before('base_node.go', '// As on disk.', 'stats sync.Mutex'),
      before('6e2_intake.go', ACCEPT,
        'n.unlocked(func() { n.stats.Lock(); n.mu.Lock(); n.mu.Unlock(); n.stats.Unlock() })'),
      before('6e2_barrier.go', '// 2. Drain.', 'n.stats.Lock(); n.stats.Unlock()'),
    ],
    pair: 'write-x-cutover', says: /preempted before .*n\.mu\.(Lock|Unlock).*State never returns/,
  },
  'forgets to uncount a write whose caller has just left': {
    edits: [before('6e2_intake.go', 'defer delete(l.pending, p.id)', 'if ctx.Err() != nil { return ctx.Err() }')],
    pair: 'write-x-cancel', says: /the caller leaves.*still counts 1 in flight/,
  },
  'releases the block of the next term': {
    edits: [['6e2_barrier.go', 'if err != nil {\n\t\tl.unblock(call)', `if err != nil {
      if n.leader != nil { n.leader.blockedBy = nil }`]],
    pair: 'cutover-x-step-down', says: /steps down.*a cutover call starts.*is plaintext/,
  },
  'answers a second call before it knows the index': {
    edits: split(
      before('6e1_enable.go', CUTOVER, 'index := n.sidecar.Cutover\nn.window()\nif n.wrap { return index, nil }'),
    ),
    pair: 'cutover-x-cutover', says: /succeeded with the index 0, but the cutover entry is at 3/,
  },
  'sets its switch after it has begun to lead': {
    edits: split(['base_leader.go', 'map[uint64]*proposal{}}',
      'map[uint64]*proposal{}}\nn.wrap = false\nn.window()\nn.wrap = n.sidecar.Cutover != 0']),
    pair: 'election-x-write', says: PLAINTEXT,
  },
  'closes a channel after a test in another section': {
    edits: split(
      before('base_leader.go', 'epochClaimed bool', 'used bool\nfirst chan int'),
      ['base_leader.go', 'end: end,', 'end: end, first: make(chan int),'],
      before('6e2_intake.go', ACCEPT, 'if len(payload) < 20 && !l.used { n.window(); l.used = true; close(l.first) }'),
    ),
    pair: 'plain-write-x-write',
    says: /close of closed channel.*after a preemption before the return from n\.mu\.Unlock/,
  },
};

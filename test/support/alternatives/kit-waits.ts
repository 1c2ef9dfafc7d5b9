/** The permitted waits of a leader, on both kits. */
import { GO, TS } from './kit-stores.js';
import { ALL_CALLS, CUTOVER_CALLS, type KitVariant } from './kit-variant.js';

const goWaits = (path: string, condition: string, results: string): string =>
  `if err := n.waitUntil(ctx, "${path}", ${condition}); err != nil { return ${results} }`;
const goCallsWait = (condition: string) => [
  GO.cutover(goWaits('cutover.begin', condition, '0, err')),
  GO.beforeAsking(goWaits('admin', condition, 'response, err')),
];
const tsCallsWait = (condition: string) => [TS.beforeAsking, TS.cutover]
  .map((place) => place(`while (${condition}) await nextChange(this.node, call.signal, pathOf(call));`));
const WAKES_AT_THE_END = GO.barrier('defer n.notify()');

const BEFORE_THE_NO_OP = ['holes/h2*/*', 'tables/waits/call-before-the-no-op/{cancel,cancelled-rpc}/*'];

export const READY_AT_ONCE: KitVariant = {
  run: BEFORE_THE_NO_OP, paths: ['propose'],
  go: [GO.accept('if !n.leaderReady() { taken("propose") }')],
  typescript: [TS.accept("if (!isReady(this.node)) taken('propose');")],
};

export const WAITS_FOR_ITS_NO_OP: KitVariant = {
  run: BEFORE_THE_NO_OP, paths: ALL_CALLS,
  go: [GO.accept(goWaits('propose', 'n.leaderReady', 'err')), ...goCallsWait('n.leaderReady')],
  typescript: [
    TS.accept("while (!isReady(this.node)) await nextChange(this.node, signal, 'propose');"),
    ...tsCallsWait('!isReady(this.node)'),
  ],
};

export const NO_OP_IN_BARRIER: KitVariant = {
  run: ['holes/h2*/*'], cell: 'tables/waits/call-before-the-no-op/snapshot', paths: CUTOVER_CALLS,
  go: [GO.drained('if !n.leaderReady() { taken(call.path()) }')],
  typescript: [TS.drained('while (!isReady(node)) await nextChange(node, signal, pathOf(call));')],
};

const SECOND_CALLS = [
  'admin/{caller-goes,enable-codes,cutover-while-asking,order-of-the-cutover,waiting-*}/*', 'gate/waiting-*/*',
  'barrier/second-call/*', 'tables/waits/{call-gated,rpc-asking-the-members}/{cancelled-rpc,call}/*',
];

export const WAITS_AT_GATE = {
  run: SECOND_CALLS, paths: ALL_CALLS,
  go: [
    WAKES_AT_THE_END, ...goCallsWait('n.isOpen'), GO.afterAsking(goWaits('admin', 'n.isOpen', 'response, err')),
    GO.accept(`if sourceOf(caller) == sourceUser { ${goWaits('propose', 'n.isOpen', 'err')} }`),
  ],
  typescript: [
    ...tsCallsWait('this.node.coordinator.gate.isClosed'),
    TS.accept("while (!this.gate.admits(sourceTagOf(caller))) await nextChange(this.node, signal, 'propose');"),
  ],
} satisfies KitVariant;

const goLocks = (path: string, results: string): string => `
  ${goWaits(path, 'func() bool { return !n.isInRPC }', results)}
  n.isInRPC = true
  defer func() { n.isInRPC = false; n.notify() }()`;

const tsLocks = (signal: string) => TS.store(`
  let isLocked = false;
  const locked = async (run, ...args) => {
    const call = args.at(-1);
    while (isLocked) await nextChange(node, ${signal}, pathOf(call));
    isLocked = true;
    try { return await run(); } finally { isLocked = false; wake(); }
  };
  around(store, 'cutover', locked);
  around(admin, 'enableRaftEnvelope', locked);`);

export const WAITS_AT_LOCK: KitVariant = {
  run: SECOND_CALLS, paths: CUTOVER_CALLS, notRun: 'admin/cutover-while-asking/held-by-the-other',
  go: [GO.cutover(goLocks('cutover.begin', '0, err')), GO.rpc(goLocks('admin', 'response, err'))],
  typescript: [tsLocks('call.signal')],
};

const goLocksMutex = (path: string): string =>
  `if !n.rpcMutex.TryLock() { taken("${path}"); n.unlocked(n.rpcMutex.Lock) }\ndefer n.rpcMutex.Unlock()`;

/** A cancellation does not end this wait. */
export const WAITS_AT_MUTEX: KitVariant = {
  ...WAITS_AT_LOCK,
  go: [GO.cutover(goLocksMutex('cutover.begin')), GO.rpc(goLocksMutex('admin'))],
  typescript: [tsLocks('undefined')],
};

const DRAINS = ['barrier/drain*/*'];

export const POLLS_ITS_DRAIN: KitVariant = {
  run: DRAINS, cell: 'tables/waits/call-draining/snapshot', paths: CUTOVER_CALLS,
  go: [GO.drain(`for n.inFlight() > 0 && ctx.Err() == nil {
    taken(call.path())
    n.unlocked(func() { poll, stop := n.clock.Timeout(ctx, maxWait/20); <-poll.Done(); stop() }) }`)],
  typescript: [TS.drain('while (gate.inFlightCount > 0) { taken(pathOf(call)); await sleep(node, signal); }')],
};

const GO_HAS_NO_WRITE = `func() bool {
  for _, p := range l.pending { if p.source == sourceUser && !p.applied { return false } }
  return true }`;

export const DRAINS_UNTIL_APPENDED: KitVariant = {
  run: DRAINS, cell: 'tables/waits/call-behind-a-write/snapshot', paths: CUTOVER_CALLS,
  go: [GO.drained(`if !(${GO_HAS_NO_WRITE})() { taken(call.path()) }`)],
  typescript: [
    TS.accept(`const append = async () => engine.propose(this.wrapOnPropose ? this.wrap(payload) : payload, signal);
      return (await this.gate.pass(sourceTagOf(caller), append)).applied(signal);`),
    TS.drained('if (node.fsm.applied < node.log.last) taken(pathOf(call));'),
  ],
};

export const DRAINS_UNTIL_APPLIED: KitVariant = {
  run: DRAINS, cell: 'tables/waits/call-behind-a-write/snapshot', paths: CUTOVER_CALLS,
  go: [GO.drained(`if err := n.waitUntil(ctx, call.path(), ${GO_HAS_NO_WRITE}); err != nil { return nil, err }`)],
  typescript: [TS.drain('if (gate.inFlightCount > 0 && node.fsm.applied < node.log.last) taken(pathOf(call));')],
};

export const ADMINS_IN_THE_BARRIER =
  '{intake/callers-at-a-hold,intake/keeps-its-form,barrier/rotation-inside-the-call,append/form-not-due}/*';

const adminsAtTheBlock = (go: string, typescript: string) => ({
  run: [ADMINS_IN_THE_BARRIER], paths: ['propose'],
  go: [GO.accept(`if sourceOf(caller) != sourceUser && l.blockedBy != nil { taken("propose"); ${go} }`)],
  typescript: [
    TS.accept(`if (sourceTagOf(caller) !== 'user' && this.gate.isClosed) { taken('propose'); ${typescript} }`),
  ],
});

export const ACCEPTS_ADMINS: KitVariant = adminsAtTheBlock('', '');

const withOneGate = ({ go, typescript, ...variant }: ReturnType<typeof adminsAtTheBlock>): KitVariant => ({
  ...variant, profile: 'repaired',
  go: [...go, WAKES_AT_THE_END, GO.stateReport('s.Gate.Admins = s.Gate.Users')],
  typescript: [...typescript, ['6E-2/wrap-on-propose.js', "gateFor('encryption_admin')", "gateFor('user')"]],
});

export const DELAYS_ADMINS = withOneGate(adminsAtTheBlock(
  goWaits('propose', 'n.isOpen', 'err'), "while (this.gate.isClosed) await nextChange(this.node, signal, 'propose');"));

export const REFUSES_ADMINS = withOneGate(adminsAtTheBlock(
  'return errCutoverInProgress', "throw new StoreError('cutover-in-progress', 'retry');"));

const BEHIND_A_ROTATION = [
  '{barrier/stale-key,keys/rotation-before-the-cutover}/*', 'tables/waits/rotation-*/{call,cancelled-rpc}/*',
];
const GO_HAS_NO_KEY_CHANGE = `func() bool {
  if n.leader == nil { return true }
  for _, p := range n.leader.pending { if !p.applied && !isCutoverEntry(p.payload) && isKeyChange(p.payload) {
    return false } }
  return true }`;
const COUNTS_ROTATIONS = TS.store(`node.rotations = 0;
  around(store, 'propose', async (run, caller) => {
    if (caller !== 'rotation') return run();
    node.rotations += 1;
    try { return await run(); } finally { node.rotations -= 1; wake(); }
  });`);

export const DRAINS_ADMINS: KitVariant = {
  run: [], cell: 'tables/waits/rotation-appended/call', paths: CUTOVER_CALLS, profile: 'repaired',
  go: [GO.drain(`if err := n.waitUntil(ctx, call.path(), ${GO_HAS_NO_KEY_CHANGE}); err != nil { return nil, err }`)],
  typescript: [COUNTS_ROTATIONS, TS.drain('while (node.rotations > 0) await nextChange(node, signal, pathOf(call));')],
};

export const BEGINS_BEHIND_KEYS: KitVariant = {
  run: BEHIND_A_ROTATION, paths: CUTOVER_CALLS,
  go: [
    GO.cutover(`if !(${GO_HAS_NO_KEY_CHANGE})() { taken("cutover.begin") }`),
    GO.beforeAsking(`if !(${GO_HAS_NO_KEY_CHANGE})() { taken("admin") }`),
  ],
  typescript: [
    COUNTS_ROTATIONS,
    ...[TS.beforeAsking, TS.cutover].map((place) => place('if (this.node.rotations > 0) taken(pathOf(call));')),
  ],
};

export const WAITS_FOR_KEYS: KitVariant = {
  run: BEHIND_A_ROTATION, paths: CUTOVER_CALLS,
  go: goCallsWait(GO_HAS_NO_KEY_CHANGE),
  typescript: [COUNTS_ROTATIONS, ...tsCallsWait('this.node.rotations > 0')],
};

/** The permitted answers to a leader's callers, on both kits. */
import { GO, TS } from './kit-stores.js';
import { CUTOVER_CALLS, type KitVariant } from './kit-variant.js';

export const REFUSES_ON_A_FOLLOWER: KitVariant = {
  run: ['admin/enable-on-a-follower/*'], paths: ['admin'],
  go: [GO.rpc('if n.leader == nil { taken("admin") }')],
  typescript: [TS.store(`around(admin, 'enableRaftEnvelope', (run) => {
    if (node.engine.leadership === null) taken('admin');
    return run(); });`)],
};

export const FORWARDS: KitVariant = {
  ...REFUSES_ON_A_FOLLOWER,
  go: [GO.rpc(`if n.leader == nil && request.Leader != "" && !request.Forwarded {
    taken("admin"); return response, cutcheck.Forward(request.Leader) }`)],
  typescript: [TS.store(`around(admin, 'enableRaftEnvelope', (run, request, { forwarded }) => {
    if (node.engine.leadership !== null || node.engine.leader === null || forwarded) return run();
    taken('admin');
    throw new Forward(node.engine.leader); });`)],
};

export const LIMITS_WRITES: KitVariant = {
  run: ['tables/last-entry/own-large-write/encrypted/restart/*'], paths: ['propose'],
  go: [GO.accept('if len(payload) > 4096 { taken("propose"); return errRequestInvalid }')],
  typescript: [
    TS.accept("if (payload.length > 4096) { taken('propose'); throw new StoreError('request-invalid', 'too large'); }"),
  ],
};

export const VALIDATES_WRITES: KitVariant = {
  run: ['tables/payloads/client-write/*'], paths: ['propose'],
  go: [GO.accept('if len(payload) == 0 || payload[0] >= 8 { taken("propose"); return errRequestInvalid }')],
  typescript: [TS.accept(`if (payload.length === 0 || payload[0] >= 8) {
    taken('propose');
    throw new StoreError('request-invalid', 'empty or untagged'); }`)],
};

/** @param handler the body of a function of `error`, of the call's `signal`, and of `run`, which proposes again */
const whenRaftFails = (handler: string) =>
  TS.store(`around(node.engine, 'propose', (run, payload, signal) => run().catch(async (error) => {
    ${handler}
    throw error; }));`);

export const LOST_WITH_TERM: KitVariant = {
  run: ['intake/what-callers-are-told/*'], paths: ['propose'],
  go: [GO.raftReturned('if err != nil && !n.raft.(*cutcheck.Raft).Leads() { taken("propose") }')],
  typescript: [whenRaftFails("if (error.reasons?.includes('not-leader')) taken('propose');")],
};

export const BACKS_OFF: KitVariant = {
  run: ['barrier/dropped-write/*', 'tables/waits/write-accepted/drop/*'],
  cell: 'tables/waits/call-drained/drop', paths: ['drop'],
  go: [GO.raftReturned(`if errors.Is(err, cutcheck.ErrProposalDropped) {
    taken("drop")
    n.unlocked(func() { pause, stop := n.clock.Timeout(ctx, maxWait/20); <-pause.Done(); stop() })
    return n.submit(ctx, p) }`)],
  typescript: [whenRaftFails(`if (error.reasons?.includes('proposal-dropped')) {
    taken('drop');
    await sleep(node, signal);
    return run(); }`)],
};

/** @param isLost an expression in both languages, of the applied entry's `index` and `term`, and of `own…` */
const keepsWaitingUntil = (isLost: string): Pick<KitVariant, 'go' | 'typescript'> => ({
  go: [
    GO.propose('ctx = context.WithValue(ctx, n, ctx)'),
    GO.appended(`if n.deposed == nil { n.deposed = map[*proposal]uint64{} }
      n.deposed[p] = l.term
      defer delete(n.deposed, p)
      ofCaller := ctx.Value(n).(context.Context)
      _ = n.await(ofCaller, func() bool { return p.applied || n.halted || n.state.Applied >= p.index })
      if !p.applied { return unknown(errNotLeader) }
      if p.result == errNotLeader { return errNotLeader }
      return ordinary(p.result)`),
    GO.applied(`for p, ownTerm := range n.deposed {
      ownIndex, term := p.index, uint64(e.Term)
      if p.applied { continue }
      if index == ownIndex && term == ownTerm { p.applied, p.result = true, result }
      if ${isLost} { taken("lost"); p.applied, p.result = true, errNotLeader } }`),
  ],
  typescript: [
    TS.store('node.callers = new Set();'),
    TS.appended(`return new Promise((resolve, reject) => {
      const { log, callers } = this.node;
      callers.add({ ownIndex: log.last, ownTerm: log.termAt(log.last), resolve, reject });
      signal.addEventListener('abort', () => reject(new Unknown('cancelled'))); });`),
    TS.applied(`for (const { ownIndex, ownTerm, resolve, reject } of node.callers) {
      const { index, term } = entry;
      if (index === ownIndex && term === ownTerm) resolve(response);
      if (${isLost}) { taken('lost'); reject(new StoreError('not-leader', 'overwritten')); } }`),
  ],
});

export const KEEPS_WAITING: KitVariant = {
  run: ['intake/{own-entry*,what-callers-are-told}/*', 'tables/waits/write-appended/{truncation,new-leader}/*'],
  paths: ['lost'], ...keepsWaitingUntil('index == ownIndex && term != ownTerm'),
};

export const LOST_BY_TERM: KitVariant = {
  run: ['tables/last-entry/truncation-of-own-writes/*/election/*'],
  paths: ['lost'], ...keepsWaitingUntil('index <= ownIndex && term > ownTerm'),
};

export const UNKNOWN_WHEN_CANCELLED = {
  run: [
    '{intake/what-callers-are-told,gate/bounded-wait}/*',
    'tables/waits/{write,rotation}-accepted/{cancel,retry,timeout,timeout-and-retry}/*',
  ],
  paths: ['cancel', 'tick'],
  go: [GO.submit(`err := n.submit(wait, p)
    if err == context.Canceled { taken("cancel"); return unknown(err) }
    if err == context.DeadlineExceeded { taken("tick"); return unknown(err) }
    if err != nil { return err }
    return (n.awaitResult(ctx, p))`)],
  typescript: [TS.submit(`const deadline = AbortSignal.any([signal, this.node.place.timeout(2000)]);
    return engine.propose(body, deadline).then(({ applied }) => applied(signal), (error) => {
      if (!deadline.aborted) throw error;
      taken(signal.aborted ? 'cancel' : 'tick');
      throw new Unknown('the caller has left'); });`)],
} satisfies KitVariant;

export const OUTLIVES_CALLER: KitVariant = {
  run: ['intake/appended-proposals/*', 'tables/waits/rotation-appended/{cancel,retry}/*'], paths: ['cancel'],
  go: [GO.appended(`if p.source != sourceUser {
    defer func() { if p.applied && ctx.Err() != nil { taken("cancel") } }()
    return n.awaitResult(l.ctx, p) }`)],
  typescript: [TS.appended(`if (sourceTagOf(caller) !== 'user') {
    return proposal.applied().finally(() => signal.aborted && taken('cancel')); }`)],
};

export const UNANSWERED: KitVariant = {
  run: ['barrier/term-lost-*/*'], cell: 'tables/waits/call-proposed/re-election', paths: CUTOVER_CALLS,
  go: ([[GO.cutover, 'cutover.begin'], [GO.rpc, 'admin']] as const).map(([place, path]) => place(`
    l, ofCaller := n.leader, ctx
    defer func() { if n.leader != l { taken("${path}"); n.unlocked(func() { <-ofCaller.Done() }) } }()`)),
  typescript: [
    ['adapter.js', "'admin.enable',", "'admin.enable', 'call.outlives-term',"],
    TS.store(`const unanswered = (run, ...args) => {
      const [call, { leadership }] = [args.at(-1), node.engine];
      return run().finally(() => {
        if (node.engine.leadership === leadership || call.signal.aborted) return;
        taken(pathOf(call));
        return new Promise((resolve) => call.signal.addEventListener('abort', resolve)); });
    };
    around(store, 'cutover', unanswered);
    around(admin, 'enableRaftEnvelope', unanswered);`),
  ],
};

const CANCELLED_CUTOVERS = [
  '{barrier/caller-goes-*,admin/caller-goes,holes/h12,holes/h6-*}/*', 'tables/waits/call-proposed/{cancel,retry}/*',
];

export const FINISHES_IN_BACKGROUND: KitVariant = {
  run: CANCELLED_CUTOVERS, paths: CUTOVER_CALLS,
  go: [GO.callerLeft('taken(call.path())')],
  typescript: [TS.switched('if (signal.aborted) taken(pathOf(call));')],
};

export const FINISHES_BY_APPLY = {
  run: CANCELLED_CUTOVERS, paths: CUTOVER_CALLS,
  go: [GO.cutoverAppended(`if err := n.awaitResult(ctx, p); !p.applied {
    taken(call.path())
    delete(l.pending, p.id); return 0, err }`)],
  typescript: [
    TS.cutoverAppended(`const own = node.log.last;
      await proposal.applied(signal).catch((error) => {
        if (signal.aborted) { taken(pathOf(call)); node.opensAt = own; }
        throw error; });`),
    ['6E-2/barrier.js', 'gate.open();', 'if (node.opensAt === undefined) gate.open();'],
    TS.applied(`if (entry.index >= node.opensAt) {
      node.opensAt = undefined;
      node.coordinator.wrapOnPropose = node.encryption.raftEnvelopeCutoverIndex !== 0n;
      node.coordinator.gate.open(); }`),
  ],
} satisfies KitVariant;

const afterTheDrain = (go: string, typescript: string): KitVariant => ({
  run: ['{barrier/caller-goes-*,barrier/cancelled-*,barrier/term-lost-*,gate/bounded-hold,admin/caller-goes}/*'],
  cell: 'tables/waits/call-drained/cancel', paths: CUTOVER_CALLS,
  go: [GO.cutoverNotAppended(`if ctx.Err() != nil { taken(call.path()); ${go} }`)],
  typescript: [['6E-2/barrier.js', 'engine.propose(entry, signal)', `engine.propose(entry, signal).catch((error) => {
    if (signal.aborted) { taken(pathOf(call)); ${typescript} }
    throw error; })`]],
});

export const KNOWN_AFTER_THE_DRAIN = afterTheDrain('', '');
export const UNKNOWN_AFTER_THE_DRAIN = afterTheDrain('err = unknown(err)', "throw new Unknown('cancelled');");

export const UNKNOWN_AFTER_APPLY: KitVariant = {
  run: ['barrier/*-when-applied/*'], cell: 'tables/waits/call-applied/cancel', paths: CUTOVER_CALLS,
  go: [GO.callerLeft('if p.applied { taken(call.path()) }')],
  typescript: [TS.switched("if (signal.aborted) { taken(pathOf(call)); throw new Unknown('cancelled'); }")],
};

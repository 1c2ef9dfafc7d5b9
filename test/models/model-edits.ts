/** Design mistakes as edits of the models' actions. Each violates a property, or has a reason why it is harmless. */

export interface Edit {
  /** The action that the mistake changes. */
  readonly action: string;
  readonly mistake: string;
  /** A text that occurs once in the action's definition, or in that of `within`, and what replaces it. */
  readonly change: readonly [text: string, replacement: string];
  readonly within?: string;
  /** The `.cfg` file, if it is not named after the module, or a recorded configuration such as `keys/exhaustive`. */
  readonly config?: string;
  /** The mistake shows only with a second call. */
  readonly retries?: true;
  readonly result: { readonly breaks: string } | { readonly harmless: string };
}

const tla = String.raw;
type Details = Pick<Edit, 'within' | 'config' | 'retries'>;

const breaks = (property: string, action: string, mistake: string, change: Edit['change'], details?: Details): Edit =>
  ({ action, mistake, change, result: { breaks: property }, ...details });
const harmless = (action: string, mistake: string, change: Edit['change'], reason: string): Edit =>
  ({ action, mistake, change, result: { harmless: reason } });

/** Adds a condition to a definition. */
const onlyIf = (condition: string): Edit['change'] => [') ==', tla`) == (${condition}) /\ `];
/** Gives an operator another value in one case. */
const except = (condition: string, value: string): Edit['change'] =>
  [') ==', `) == IF ${condition} THEN ${value} ELSE `];

const QUIESCENCE_BARRIER = [
  breaks('WritesResume', 'AcceptWrite', 'accepts no write after the switch', onlyIf('~wrap')),
  breaks('WritesResume', 'FinishWrite', 'drops every write', ['{Append(log, inFlight[c]), log}', '{log}']),
  breaks('CallerAnswered', 'FinishWrite', 'never finishes an encrypted write', onlyIf('~wrap')),
  breaks('CatchesUp', 'Apply', 'stops after the cutover entry',
    ['applied < Len(log)', tla`applied < Len(log) /\ ~wrap`]),
  breaks('AppliedInOrder', 'Apply', 'jumps to the end of the log', ['applied + 1', 'Len(log)']),
  breaks('CallCompletes', 'Step1Block', 'waits for a moment without writes',
    ['phase = "idle"', tla`phase = "idle" /\ inFlight = NoWrites`]),
  breaks('NoPlaintextAfterCutover', 'Step2Drain', 'waits for one client only',
    ['inFlight = NoWrites', tla`\E c \in Client : inFlight[c] = "none"`]),
  breaks('NoWriteDiscarded', 'Step2Drain', 'discards the writes in flight', [
    tla`inFlight = NoWrites
    /\ UNCHANGED <<log, applied, gate, wrap, inFlight>>`,
    tla`inFlight' = NoWrites /\ UNCHANGED <<log, applied, gate, wrap>>`,
  ]),
  breaks('NoEncryptedBeforeCutover', 'Step3Propose', 'encrypts the cutover entry', ['"cutover"', '"encrypted"']),
  breaks('DoneMeansApplied', 'Step4Wait', 'waits only for the append', ['(applied)', '(Len(log))']),
  breaks('NoPlaintextAfterCutover', 'Step5Switch', 'leaves the switch off', ['TRUE', 'wrap']),
  breaks('GateReopens', 'Step6Open', 'leaves the gate closed', ['"open"', 'gate']),
  breaks('GateReopens', 'ChangeLeader', 'keeps the closed gate of the old leader', ['"open"', 'gate'],
    { config: 'RepairedLateChange' }),
  breaks('WritesResume', 'FinishWrite', 'refuses encrypted writes too', ['== ', tla`== ~wrap /\ `],
    { within: 'AppendRule', config: 'AppendRule' }),
  breaks('NoPlaintextAfterCutover', 'FinishWrite', 'ignores an unapplied cutover entry',
    ['NoUnappliedCutover(form)', 'TRUE'], { within: 'AppendRule', config: 'AppendRule' }),
  breaks('SwitchFollowsLog', 'Apply', 'leaves the switch of a new leader off', ['THEN TRUE', 'THEN wrap'],
    { config: 'AppendRule' }),
];

const DISPATCH_SAFETY = [
  breaks('Inv', 'Replicate', 'truncates applied entries', ['applied[n] <= k', 'TRUE'], { within: 'Receives' }),
  breaks('Inv', 'Commit', 'replaces committed entries', ['Holds(n, Len(committed))', 'TRUE']),
  breaks('WritesResume', 'Propose', 'appends no encrypted write', onlyIf('form # "sealed"')),
  breaks('PayloadsApplied', 'Apply', 'stops at an encrypted entry', onlyIf('log[n][i] # "sealed"')),
  breaks('AppliedInOrder', 'Apply', 'passes over entries', ['i = applied[n] + 1', 'i > applied[n]']),
  breaks('Inv', 'Replay', 'loses the sidecar', [
    'UNCHANGED <<log, committed, recorded, failed>>',
    tla`recorded' = [recorded EXCEPT ![n] = 0] /\ UNCHANGED <<log, committed, failed>>`,
  ]),
  breaks('Inv', 'Install', 'does not adopt the cutover index', [tla`recorded[m] \in 1..k`, 'FALSE']),
];

const REPAIRED_BARRIER = [
  breaks('WritesResume', 'AcceptWrite', 'accepts no write on a later leader', onlyIf(tla`~wrap \/ faults = 0`)),
  breaks('AcceptedWritesAppended', 'FinishWrite', 'refuses encrypted writes',
    ['IF MayAppend(inFlight[p])', tla`IF MayAppend(inFlight[p]) /\ ~wrap`]),
  breaks('CallerAnswered', 'FinishWrite', 'never answers an overtaken admin proposal',
    onlyIf('MayAppend(inFlight[p])')),
  breaks('CatchesUp', 'Commit', 'commits nothing after the cutover',
    ['committed < Len(log)', tla`committed < Len(log) /\ ~wrap`]),
  breaks('SwitchFollowsLog', 'Apply', 'switches at a stale entry', ['= "cutover"', tla`\in {"cutover", "stale"}`]),
  breaks('CallerAnswered', 'Step1Block', 'waits for a moment without writes',
    onlyIf(tla`\A p \in Client : inFlight[p] = "none"`)),
  breaks('AcceptedWritesAppended', 'Step2Drain', 'does not wait', ['inFlight[p] = "none"', 'TRUE']),
  breaks('NoWriteDiscarded', 'Step2Drain', 'discards the writes in flight', [
    tla`\A p \in Client : inFlight[p] = "none"
    /\ UNCHANGED <<log, committed, applied, blocked, wrap, inFlight, faults>>`,
    tla`inFlight' = [p \in Caller |-> "none"] /\ UNCHANGED <<log, committed, applied, blocked, wrap, faults>>`,
  ]),
  breaks('GateReopens', 'Step3Propose', 'keeps the block', [tla`blocked' = FALSE`, tla`blocked' = blocked`]),
  breaks('CallSucceeds', 'Step3Propose', 'always refuses', ['MayAppend("plaintext")', 'FALSE']),
  breaks('AnswersAreTrue', 'Step4Wait', 'takes a stale entry for a cutover', ['CutoverUpTo(applied)', 'TRUE']),
  breaks('SwitchFollowsLog', 'Step5Switch', 'toggles the switch', ['TRUE', '~wrap']),
  harmless('Step5Switch', 'leaves the switch alone', ['TRUE', 'wrap'], 'applying the cutover entry has turned it on'),
  breaks('CallSucceeds', 'Step6Open', 'answers "unknown"', ['"applied"', '"unknown"']),
  breaks('AnswersAreTrue', 'Timeout', 'answers "applied"', ['Answered(c, Fate(c))', 'Answered(c, "applied")']),
  breaks('AnswersAreTrue', 'ChangeLeader', 'answers "applied"', ['(Fate)', '(LAMBDA c : "applied")']),
  breaks('SwitchFollowsLog', 'Restart', 'starts with the switch off', ['CutoverUpTo(applied)', 'FALSE']),
];

const BARRIER = [
  breaks('WritesResume', 'Take', 'accepts no write on a later leader', onlyIf(tla`~node[n].wraps \/ node[n].term = 1`)),
  breaks('WritesResume', 'Take', 'accepts no write when it is elected again',
    onlyIf(tla`~node[n].wraps \/ node[n].term < 3`), { config: 'Reelection' }),
  breaks('AcceptedWritesAppended', 'Take', 'ignores the gate', ['~GateStops(n, SourceTag(k))', 'TRUE']),
  breaks('CallerAnswered', 'Admit', 'never answers an overtaken admin proposal',
    onlyIf(tla`\A v \in node[n].waiting : v.by = k => FormIsDue(v.form, node[n].recorded)`)),
  breaks('AcceptedWritesAppended', 'Admit', 'refuses encrypted proposals',
    ['FormIsDue(w.form, node[n].recorded)', tla`FormIsDue(w.form, node[n].recorded) /\ w.form = "plain"`]),
  breaks('LeaderServes', 'Cancel', 'leaves the write counted', [tla`@ \ {w}`, tla`@ \ {w}, ![n].counted = 9`]),
  harmless('Cancel', 'ignores the cancellation', onlyIf('FALSE'), 'Admit still answers the caller'),
  breaks('LeaderServes', 'Begin', 'waits for a moment without writes', onlyIf('~InFlight(n)')),
  breaks('AnswersAreTrue', 'Begin', 'takes a stale entry for a cutover',
    ['AlreadyActive(node[n].recorded)', tla`AlreadyActive(node[n].recorded) \/ Has(n, 1, "stale")`], { retries: true }),
  breaks('AcceptedWritesAppended', 'DrainStep', 'does not wait', ['Drained(InFlight(n))', 'TRUE']),
  breaks('CallSucceeds', 'ProposeStep', 'always refuses', ['MayAppendCutover(node[n].recorded)', 'FALSE']),
  breaks('AnswersAreTrue', 'WaitStep', 'takes a stale entry for a cutover', ['node[n].recorded = None', 'FALSE']),
  breaks('CallerAnswered', 'SwitchStep', 'waits for a switch that is off', onlyIf('~node[n].wraps')),
  breaks('CallSucceeds', 'OpenStep', 'answers "unknown"', ['"applied"', '"unknown"']),
  breaks('AnswersAreTrue', 'Expire', 'answers "applied" after the append', ['"unknown"', '"applied"']),
  breaks('GateOpens', 'Expire', 'keeps the gate closed', ['HoldAfter(@, c, "expired")', '@']),
  breaks('PayloadsApplied', 'Apply', 'applies uncommitted entries', except('TRUE', 'node[n].applied < Len(log[n])'),
    { within: 'MayApply' }),
  breaks('AnswersAreTrue', 'Restart', 'answers "applied"', ['"unknown"', '"applied"'], { within: 'StartedCalls' }),
  breaks('CatchesUp', 'Commit', 'commits nothing after the cutover', onlyIf('node[n].recorded = None')),
  breaks('AnswersAreTrue', 'Depose', 'answers "applied" after losing the term',
    except(tla`appended /\ end = "term-lost"`, '"applied"'), { within: 'FateOfCall' }),
  breaks('AnswersAreTrue', 'Depose', 'lets the calls go on', ['EndCalls({n}, "term-lost")', 'call']),
  breaks('I8_AppliedMeansSealing', 'Elect', 'turns the switch off', ['@ + 1]', '@ + 1, ![n].wraps = FALSE]']),
];

const DISPATCH = [
  breaks('I2_NoHalt', 'Deliver', 'delivers plaintext after the cutover', ['"damaged"', '"damaged", "plain"']),
  breaks('PayloadsApplied', 'Apply', 'skips every encrypted entry', except('form = "sealed"', '"skip"'),
    { within: 'Dispatch' }),
  breaks('PayloadsApplied', 'Apply', 'passes over a damaged entry', ['Halted(n)', '[@ EXCEPT !.applied = i]']),
  breaks('CatchesUp', 'Apply', 'retries a damaged entry forever', ['Halted(n)', '@']),
  breaks('AppliedInOrder', 'Apply', 'skips the entry after a no-op',
    ['"skip" -> [@ EXCEPT !.applied = i]', '"skip" -> [@ EXCEPT !.applied = Len(log[n])]']),
  breaks('OnlyLeasesReplayed', 'Restart', 'applies everything again',
    ['!.counted = 0', '!.counted = 0, !.applied = r.base'],
    { within: 'Started' }),
  breaks('I7_SnapshotCarriesCutover', 'CrashInApply', 'writes the store first, and starts',
    ['Started([@ EXCEPT !.recorded = RecordedAfter("cutover", i, @)]', 'Started([@ EXCEPT !.applied = i]']),
  breaks('AppliedInOrder', 'Install', 'keeps the log that the snapshot covers', ['!.base = s', '!.base = @']),
];

const KEYS = [
  breaks('NonceOnce', 'Write', 'never advances the nonce counter', ['@ + 1', '@'],
    { config: 'keys/repaired-leads-twice' }),
  breaks('NonceOnce', 'Elect', 'resets the nonce counter', ['leads = TRUE', 'leads = TRUE, ![n].counted = 0'],
    { config: 'keys/repaired-leads-twice' }),
  breaks('NonceOnce', 'Install', 'resets the nonce counter, and keeps the epoch',
    ['ELSE done', 'ELSE [done EXCEPT !.counted = 0]'],
    { within: 'WithMemory', config: 'keys/repaired-installs-between-terms' }),
  breaks('EpochNotReused', 'Restart', 'keeps the epoch',
    ['RaisedAbove(r.held[r.active], r.row[r.active])', 'r.held[r.active]'], { within: 'StartedFrom' }),
];

const INSTALL = [
  breaks('AppliedInOrder', 'InstallStep', 'keeps the copy of the snapshot', [', !.copy = FALSE', ''],
    { within: 'Done' }),
  breaks('I13_NoSealedBytes', 'InstallStep', 'does not load the cutover index', ['|-> N', '|-> memory.recorded']),
  breaks('I2_NoHalt', 'Restart', 'ignores the copy of the snapshot', [tla`~disk.copy /\ `, '']),
  breaks('PayloadsApplied', 'Apply', 'stops after the cutover entry',
    ['disk.applied < disk.last', tla`disk.applied < disk.last /\ memory.recorded = None`]),
];

const MEMBERS = [
  breaks('PayloadsApplied', 'Apply', 'stops after the cutover entry', onlyIf('node[n].applied = 0')),
  breaks('AppliedInOrder', 'Apply', 'jumps to the end of the log', ['@ + 1', 'Len(log)']),
  breaks('WritesResume', 'Write', 'accepts no write during a join', ['log # <<>>', tla`log # <<>> /\ joining = {}`]),
];

const GROUPS = [
  breaks('I2_NoHalt', 'Write', 'never encrypts', ['Recorded(n, g) # None', 'FALSE']),
  breaks('I13_NoSealedBytes', 'Write', 'encrypts after the cutover of another group',
    ['Recorded(n, g)', 'Recorded(n, "a")']),
  breaks('WritesResume', 'Write', 'accepts no write after the cutover', onlyIf('Recorded(n, g) = None')),
  breaks('PayloadsApplied', 'Apply', 'stops after the cutover entry', onlyIf('Recorded(n, g) = None')),
  breaks('AppliedInOrder', 'Apply', 'jumps to the end of the log', ['i, !.recorded', 'Len(log[g]), !.recorded']),
  breaks('I3_SameMode', 'Restart', 'loses the cutover index of one group',
    ['![n].status', '![n].recorded["b"] = None, ![n].status']),
];

/** These modules have an edit for each action. */
export const EDITS_BY_ACTION = {
  QuiescenceBarrier: QUIESCENCE_BARRIER, DispatchSafety: DISPATCH_SAFETY, RepairedBarrier: REPAIRED_BARRIER,
  Barrier: BARRIER, Dispatch: DISPATCH,
};

/** These have an edit for each safety property that no dropped rule breaks. */
export const EDITS_BY_PROPERTY = { Keys: KEYS, Install: INSTALL, Members: MEMBERS, Groups: GROUPS };

/** By the name of the module. */
export const EDITS: Readonly<Record<string, readonly Edit[]>> = { ...EDITS_BY_ACTION, ...EDITS_BY_PROPERTY };

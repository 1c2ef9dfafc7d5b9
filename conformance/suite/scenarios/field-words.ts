/** What the fields of a node's answers mean, by their paths in the protocol. answer-words.ts makes sentences of it. */
import { stateColumn } from '../../protocol/state-fields.js';

type Table<Value> = ReadonlyMap<string, Value>;
const table = <Value>(rows: Readonly<Record<string, Value>>): Table<Value> => new Map(Object.entries(rows));

/** What it means that an operation succeeds. */
export const SUCCESSES = table({
  'open': 'the node starts',
  'state': 'the node is running',
  'append': 'the node stores the entries',
  'replicate': 'the node accepts the entries',
  'commit': 'the node accepts the commit index',
  'apply': 'the node applies the entries',
  'compact': 'the node compacts its log',
  'role': 'the node takes the role',
  'propose': 'the node accepts the proposal',
  'admit': 'the node appends the proposal',
  'transfer': 'the node agrees to transfer the leadership',
  'cutover.begin': 'the node accepts the cutover call',
  'cutover.step': 'the cutover goes on',
  'snapshot.take': 'the node takes the snapshot',
  'snapshot.install': 'the node installs the snapshot',
  'sidecar.resync': 'the node copies the keys',
});

/** The subject of "… is VALUE". */
export const SUBJECTS = table({
  ...stateColumn('subject'),
  'epochs.raft': 'the nonce epoch of the raft key',
  'epochs.storage': 'the nonce epoch of the storage key',
  'log.first': "the log's first index",
  'log.last': "the log's last index",
  'log.commit': 'the commit index',
  'last': "the log's last index",
  'failed': 'the number of failed writes',
  'through': 'the last compacted index',
  'sidecar.index': "the sidecar's applied index",
  'sidecar.cutover': "the sidecar's cutover index",
  'sidecar.storage_cutover': "the sidecar's storage cutover index",
  'role.is': "the node's role",
  'role.term': "the node's term",
  'header': 'the snapshot header',
  'key': "the entry's key",
  'nonce': "the entry's nonce",
  'epoch': "the epoch in the entry's nonce",
  'answer.index': 'the reported cutover index',
  'next.to': 'the target',
  'next.for': 'the awaited step',
  'next.proposer.full_node_id': 'the reported proposer',
  'next.proposer.local_epoch': "the proposer's reported epoch",
});

const gate = (callers: string): Table<string> =>
  table({ open: `the gate is open for ${callers}`, closed: `the gate is closed for ${callers}` });

const FORMS = table({
  plain: 'the entry is appended in plaintext',
  sealed: 'the entry is appended wrapped',
  cutover: 'the cutover entry is appended in plaintext',
  empty: 'a no-op is appended',
  other: 'the appended entry does not decode to the proposed payload',
});

export const PHASE_WORDS = {
  idle: 'the barrier is not running',
  gated: 'the gate is closed, and the drain has not ended',
  drained: 'the drain has ended',
  proposed: 'the cutover entry is proposed',
  applied: 'the wait for the cutover entry has ended',
  switched: 'the barrier has set the wrap switch',
} as const;

/** Whole sentences, by the value of the field. `absent` and `present` say whether the answer has the field. */
export const SENTENCES = table({
  'halted': table({ null: 'the node has not halted', present: 'the node has halted' }),
  'wrap': table({ true: 'the wrap switch is on', false: 'the wrap switch is off' }),
  'cutover': table({ 0: 'no cutover is recorded' }),
  'log.first': table({ 0: 'the log is empty' }),
  'log.last': table({ 0: 'the log is empty' }),
  'sidecar': table({ null: 'the node has no sidecar', present: 'the node has a sidecar' }),
  'sidecar.cutover': table({ 0: 'the sidecar records no cutover' }),
  'sidecar.storage': table({ true: 'storage encryption is on', false: 'storage encryption is off' }),
  'found': table({ true: "the text is in the node's files", false: "the text is not in the node's files" }),
  'gate.users': gate('client writes'),
  'gate.admins': gate('admin proposals'),
  'form': FORMS,
  'entry.form': FORMS,
  'entry': table({ absent: 'nothing is appended', present: 'an entry is appended' }),
  'phase': table<string>(PHASE_WORDS),
  'waits': table({ absent: 'the call does not wait', present: 'the call waits' }),
  'answer': table({ absent: 'the call has not returned', present: 'the call has returned' }),
  'answer.is': table({
    'applied': 'the call reports success',
    'not-appended': 'the call reports "not appended"',
    'unknown': 'the call reports an unknown outcome',
  }),
  'answer.already': table({
    true: 'the cutover is reported as already active',
    false: 'the cutover is reported as made by this call',
  }),
  'next.is': table({
    answer: 'the call returns',
    waits: 'the call keeps running',
    probes: 'the call goes on to the capability check',
    ticket: 'the call proposes its entry',
    forward: 'the call is forwarded',
  }),
  'next.cutover': table({ absent: 'the call has not entered the barrier', present: 'the call is in the barrier' }),
  'next.reasons': table({ absent: 'without a reason' }),
  'answer.reasons': table({ absent: 'without a reason' }),
  'next.outcome': table({
    'applied': 'it reports its entry as applied',
    'not-appended': 'it reports that nothing was appended',
    'unknown': 'it reports an unknown outcome',
  }),
  'results.outcome': table({ apply: 'applied', skip: 'skipped', drop: 'ignored', reapply: 'applied again' }),
  'results.refused': table({ absent: 'not rejected', present: 'rejected' }),
  'keys.active': table({ true: 'active', false: 'not active' }),
  'keys.loaded': table({ true: 'loaded', false: 'not loaded' }),
  'keys.purpose': table({ raft: 'a raft key', storage: 'a storage key' }),
  'tickets.refused': table({ absent: 'without an error', present: 'with an error' }),
  'tickets.index': table({ absent: 'not in the log' }),
  'tickets.state': table({
    accepted: 'accepted but not appended',
    admitted: 'appended but not acknowledged',
    done: 'acknowledged',
    refused: 'refused',
    cancelled: 'cancelled',
    lost: 'failed without effect',
    unknown: 'of unknown outcome',
  }),
});

export interface ListWords {
  /** These precede an item. */
  readonly has: string;
  readonly lacks: string;
  readonly noun: string;
}

const list = (has: string, lacks: string, noun: string): ListWords => ({ has, lacks, noun });
const REASONS = list('with the reason', 'without the reason', 'reason');

export const LISTS = table({
  'keys': list('the sidecar has', 'the sidecar does not have', 'key'),
  'registry': list('the writer registry has', 'the writer registry does not have', 'row'),
  'results': list('the node reports', 'the node does not report', 'entry'),
  'tickets': list('the node reports', 'the node does not report', 'proposal'),
  'halted': list('the node has halted with', 'the node has not halted with', 'reason'),
  'results.refused': list('rejected with', 'not rejected with', 'reason'),
  'tickets.refused': list('with the error', 'without the error', 'reason'),
  'answer.reasons': REASONS,
  'next.reasons': REASONS,
  'next.members': list('it asks', 'it does not ask', 'member'),
  'next.response.capability_summary': list('the response lists', 'the response does not list', 'member'),
});

/** The fields by which an item of a list is recognised when its other fields differ. */
export const IDENTIFIERS = ['ticket', 'index', 'id', 'dek_id', 'full_node_id'];

/** What precedes the value of an item's field, if not the field's name. */
export const ATTRIBUTES = table({ first_seen: 'first epoch', last_seen: 'last epoch', index: 'at index' });

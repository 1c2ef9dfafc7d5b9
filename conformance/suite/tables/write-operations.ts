/** The rows of the table in `writes.ts`: the operations in which a node writes to its disk. */
import type { ClauseId } from '../../../spec/clauses.js';
import type { FileRole, WRITTEN } from '../../protocol/operations.js';
import type { Edit, Payload } from '../scenarios/schema.js';
import { bootstrap, cutover, registration, rotation, rotationBack, write } from './entries.js';
import { MAY_REFUSE, sameAs, type Action, type Script } from './script.js';

export interface Operation {
  /** Completes "While a node …". */
  readonly title: string;
  /** It says what the node does if a write fails. */
  readonly clause: ClauseId;
  /** The files whose writes fail, by default all, and how many writes of each, by default two. */
  readonly files?: readonly typeof WRITTEN[number][];
  readonly writes?: number;
  /** The cells of a default run, such as `log-1` or `log-1/restarts`. They reach each sidecar write of our stores. */
  readonly byDefault: readonly string[];

  readonly prepare: Action;
  /** The operation itself. Its last step saves a success as `done`. */
  readonly attempt: Action;
  /** What the node is asked after the healing. It saves `runs` if the node has proved that it has not halted. */
  readonly goOn: Action;
  /** What the node gets again after its restart. */
  readonly resend?: Action;
  /** Replaces all checks after the restart, for a node with damaged files. */
  readonly ending?: Action;

  /** The writes that every store must make, so that the operation fails whatever the adapter counts. */
  readonly prescribed?: readonly string[];
  /** Checks that the operation has failed, if it answers `ok` even then. */
  readonly checkFailure?: (cell: Script, check: Parameters<Script['check']>[0]) => Script;
  /** None of its writes is optional. */
  readonly failsWithAnyWrite?: boolean;
  /** The node must halt if it fails. */
  readonly halts?: boolean;
  /** Another request that a halted node refuses, if one that runs could also refuse to repeat the operation. */
  readonly probe?: Action;
  readonly cutsLog?: boolean;
  /** The node has refused a start, unless this name exists. */
  readonly mayBeDown?: string;
}

type Kind = Omit<Operation, 'title' | 'byDefault'>;

const MAY_HALT: { may: ('ok' | 'refused' | 'halted')[] } = { may: ['ok', 'refused', 'halted'] };
const ATTEMPT = { ...MAY_REFUSE, save: 'done' };

/** n3 sends these payloads, and a write. */
export function send(cell: Script, payloads: readonly Payload[], on: 'n1' | 'n2' = 'n1'): Script {
  const entries = [...payloads, write(cell.name('write'))].map((payload) => {
    const entry = cell.entryOf(payload);
    cell.isEncrypted ||= 'cutover' in payload;
    return [cell.name('sent'), entry] as const;
  });
  return cell.receive(Object.fromEntries(entries), on);
}

function edit(cell: Script, file: FileRole, change: Edit): Script {
  cell.steps.push({ on: 'n1', file, edit: change });
  return cell;
}

const withKeys: Action = (cell) => cell.start().apply();
const encrypted: Action = (cell) => send(cell.start(), [cutover('raft')]).apply();
const applyIfDone: Action = (cell) =>
  cell.do('commit', { to: 'last', if: 'done' }).do('apply', { if: 'done', save: 'runs' });

/** A committed write waits, so that `tryApply` reaches the store even if its kit knows of no halt. */
const withPendingWrite: Action = (cell) => send(cell, []).commit();
const tryApply: Action = (cell) => cell.do('apply', { ...MAY_HALT, save: 'runs' });

// ── Entries ─────────────────────────────────────────────────────────────────────────────────────────────────

/** The attempt applies one entry, so that the failure of a later one cannot hide an ignored error. */
const applyOf = (payload: Payload, prescribed: readonly string[] = []): Kind => ({
  clause: 'base/applied-index', prescribed, failsWithAnyWrite: true, halts: true,
  prepare: (cell) => send('bootstrap' in payload ? cell.start([]).apply() : withKeys(cell), [payload]).commit(),
  attempt: (cell) => cell.do('apply', { to: 'sent-1', ...MAY_HALT, save: 'done' }),
  goOn: applyIfDone,
});

const keyChange = (payload: Payload): Kind => applyOf(payload, ['sidecar-1']);

/** @param stale the uncommitted entries that the append replaces */
function appendOver(stale: readonly Payload[]): Kind {
  const append = { entries: ['appended'], at: '3', term: stale.length === 0 ? '1' : '3' };
  return {
    clause: 'base/log-append', files: ['log'], prescribed: ['log-1'], failsWithAnyWrite: true, halts: true,
    prepare: (cell) => {
      cell.entries['appended'] = { plain: write('appended') };
      return stale.length === 0 ? withKeys(cell) : send(withKeys(cell), stale);
    },
    attempt: (cell) => cell.do('append', { ...append, ...ATTEMPT }),
    goOn: applyIfDone,
    resend: (cell) => cell.do('append', { ...append, unless: 'done' }),
  };
}

// ── Starts ──────────────────────────────────────────────────────────────────────────────────────────────────

/** Only an open node takes `disk.fail`, so a store that writes while it closes meets the fault there. */
const startAfter = (prepare: Action, whileDown: Action = (cell) => cell): Kind => ({
  clause: 'repair/fresh-epoch-at-start', prescribed: ['sidecar-1'], writes: 3, mayBeDown: 'done',
  prepare,
  attempt: (cell) => whileDown(cell.do('close', MAY_REFUSE)).do('open', ATTEMPT),
  // A store that replays its log while it starts may have halted there.
  goOn: (cell) => tryApply(cell.do('commit', { to: 'last', if: 'done', ...MAY_REFUSE })).amend({ if: 'done' }),
});

/** A state machine in memory has no file to remove, so the cell restores the copy from before the first start. */
function removeLog(cell: Script): Script {
  for (const file of ['log', 'identity'] as const) edit(cell, file, { remove: true });
  return edit(cell, 'fsm', { restore: 'no-state' });
}

/** repair/log-identity: the start lowers the sidecar's index to the end of the new log. */
const ADOPTION: Kind = {
  ...startAfter((cell) => withKeys(edit(cell, 'fsm', { keep: 'no-state' })).unspecified(), removeLog),
  goOn: (cell) => cell,
  ending: (cell) => cell.do('state').check({
    check: 'restarted', clause: 'repair/log-identity', expect: { ok: { sidecar: { index: '0' } } },
    says: "Whether or not a write has failed, the next start lowers the sidecar's applied index to the end of a new "
      + 'log.',
  }),
};

/** With a damaged sidecar, a store may also refuse to start, or halt. */
const stopsOrActivates = (key: string): Action => (cell) => cell.amend({ ...MAY_REFUSE, save: 'restart' })
  .do('commit', { to: 'last', if: 'restart', ...MAY_REFUSE }).do('apply', { if: 'restart', ...MAY_HALT })
  .do('state').check({
    check: 'restarted', clause: 'repair/log-decides',
    says: 'Whether or not the repair of its sidecar has failed, a node refuses to start, halts, or has the active key '
      + 'of its log.',
    any_of: [
      { refused: 'any' }, { ok: { halted: { $not: null } } },
      { ok: { keys: { $has: [{ id: { $key: key }, active: true }] } } },
    ],
  });

function compactAfterCopy(cell: Script): Script {
  edit(withKeys(cell).unspecified().mayHalt().do('close'), 'sidecar', { keep: 'copy' });
  return cell.do('open').apply().do('compact');
}

/** repair/watermark: a start may raise the index of a sidecar from before the compaction. */
const OLDER_SIDECAR: Kind = {
  ...startAfter(compactAfterCopy, (cell) => edit(cell, 'sidecar', { restore: 'copy' })),
  files: ['sidecar'], ending: stopsOrActivates('storage-1'),
};

/** repair/log-decides: a store may lower a damaged index that hides a rotation. */
const HIDDEN_ROTATION: Kind = {
  clause: 'repair/log-decides', files: ['sidecar'], mayBeDown: 'start',
  prepare: (cell) => {
    cell.start([bootstrap(), rotation('storage')]).commit().do('apply', { to: 'earlier-1' }).unspecified().mayHalt();
    edit(cell.do('close'), 'sidecar', { replace: { this: '"raft_applied_index": 1', by: '"raft_applied_index": 3' } });
    cell.do('open', { ...MAY_REFUSE, save: 'start' }).onlyIf = 'start';
    return cell.do('commit', { to: 'last', ...MAY_REFUSE });
  },
  attempt: (cell) => cell.do('apply', MAY_HALT),
  goOn: tryApply,
  ending: stopsOrActivates('storage-2'),
};

// ── Leaders and reports ─────────────────────────────────────────────────────────────────────────────────────

/** The row has exactly the epoch of n1. With a higher one, the node would try the raise again when it registers. */
const RAISED_EPOCH: Kind = {
  clause: 'repair/fresh-epoch', files: ['sidecar'],
  prepare: (cell) => {
    send(withKeys(cell).restart(), [cutover('raft'), registration('raft', { node: 'n1', epoch: 1 })]);
    return cell.unspecified().apply().elect().commit();
  },
  attempt: (cell) => cell.do('apply', MAY_HALT).tryAccept('registration'),
  goOn: (cell) => cell.admit().amend({ save: 'runs' }).check({
    check: 'writes', clause: 'repair/fresh-epoch',
    says: 'A leader that has failed to raise its epoch wraps nothing in the old one.',
    any_of: [{ refused: 'any' }, { ok: { epoch: { $above: 1 } } }],
  }),
};

const askForReport = (cell: Script): Script =>
  cell.do('admin', { rpc: 'GetCapability', call: cell.name('report'), ...MAY_REFUSE });

/** A store may have written its sidecar earlier. The second report shows one that exists only in memory. */
const REPORT: Kind = {
  clause: 'repair/kept-yes', files: ['sidecar'], prescribed: ['sidecar-1'],
  prepare: (cell) => cell.start([]).commit().unspecified(),
  attempt: (cell) => askForReport(cell).amend({ save: 'first' }),
  checkFailure: (cell, check) => {
    const no = [
      { refused: 'any' }, { ok: { next: { code: { $not: 'OK' } } } },
      { ok: { next: { response: { encryption_capable: false } } } },
    ] as const;
    cell.check({ ...check, any_of: [...no, { ok: { next: { response: { sidecar_present: true } } } }] });
    askForReport(cell).amend({ unless: 'first' }).check({ ...check, any_of: no });
    return askForReport(cell).amend({ if: 'first' })
      .check({ ...check, any_of: [...no, { ok: sameAs('first', 'next') }] });
  },
  goOn: tryApply,
};

// ── Snapshots ───────────────────────────────────────────────────────────────────────────────────────────────

const COMPACTION: Kind = {
  clause: 'base/compaction', failsWithAnyWrite: true, cutsLog: true,
  prepare: (cell) => withPendingWrite(encrypted(cell)),
  attempt: (cell) => cell.do('compact', ATTEMPT),
  goOn: (cell) => tryApply(cell.do('compact', MAY_REFUSE)),
};

/** n2 applies these payloads without n1, and takes a snapshot. */
const miss = (cell: Script, payloads: readonly Payload[]): Script => send(cell.replicate(), payloads, 'n2')
  .apply('n2').do('snapshot.take', { on: 'n2', snapshot: 'snapshot', save: 'taken' });

const tryInstall = (cell: Script, save: string): Script =>
  cell.do('snapshot.install', { snapshot: 'snapshot', ...MAY_REFUSE, save });

/** A start may have finished the install, and then the node refuses the snapshot as an old one. */
const reinstall = (cell: Script, unless?: string): Script => cell
  .do('snapshot.install', { snapshot: 'snapshot', ...MAY_REFUSE, ...unless !== undefined && { unless } })
  .do('state').check({
    check: 'same-state', clause: 'repair/snapshot-adoption', expect: { ok: { applied: { $saved: 'taken.index' } } },
    says: 'After a restart, the node has a snapshot that it has acknowledged, and can install one that it has not.',
  });

const installOf = (prepare: Action, missed: readonly Payload[]): Kind => ({
  clause: 'repair/snapshot-adoption', writes: 3, prescribed: ['sidecar-1'],
  failsWithAnyWrite: true, halts: true, cutsLog: true,
  prepare: (cell) => miss(prepare(cell), missed).do('close', { on: 'n2' }),
  attempt: (cell) => tryInstall(cell, 'done'),
  probe: (cell) => cell.do('snapshot.take', { snapshot: 'probe', ...MAY_REFUSE }),
  goOn: applyIfDone,
  resend: (cell) => reinstall(cell, 'done'),
});

/** The first keys are inactive, two epochs behind. The published design takes no key change from a snapshot. */
const rotated: Action = (cell) =>
  cell.start([bootstrap(), rotation('storage'), rotation('raft')]).apply().restart().restart().apply().unspecified();

function interruptInstall(cell: Script): Script {
  miss(withKeys(cell), [cutover('raft')]).do('close', { on: 'n2' }).unspecified();
  return tryInstall(cell.do('disk.fail', { what: 'sidecar' }), 'installed').do('disk.heal');
}

const tryResync: Action = (cell) => cell.do('sidecar.resync', { from: 'keys', ...ATTEMPT });

const resyncOf = (...missed: Payload[]): Kind => ({
  clause: 'repair/keys-first', files: ['sidecar', 'fsm'], prescribed: ['sidecar-1'], failsWithAnyWrite: true,
  prepare: (cell) => miss(withKeys(cell), missed).unspecified()
    .elect('n2').apply('n2').do('members', { on: 'n2', voters: ['n1', 'n2'] })
    .do('admin', { on: 'n2', rpc: 'ResyncSidecar', request: { caller_full_node_id: { $node: 'n1' } }, call: 'keys' })
    .stepDown().do('close', { on: 'n2' }),
  attempt: tryResync,
  // Keys that are only in memory would let the first install pass, or the second resync skip its write.
  goOn: (cell) => {
    tryInstall(cell, 'runs').do('sidecar.resync', { from: 'keys', unless: 'runs', ...MAY_REFUSE });
    return tryInstall(cell, 'runs').amend({ unless: 'runs' });
  },
  // I16 and I17 have by now seen whether the start has loaded the keys that the node had acknowledged.
  resend: (cell) => reinstall(cell.do('sidecar.resync', { from: 'keys', unless: 'done' })),
});

export const OPERATIONS: Readonly<Record<string, Operation>> = {
  'bootstrap': { title: 'applies the bootstrap', ...keyChange(bootstrap()), byDefault: ['sidecar-1'] },
  'raft-rotation': {
    title: 'applies a Raft key rotation', ...keyChange(rotation('raft')), byDefault: ['sidecar-1', 'fsm-1'],
  },
  'storage-rotation': {
    title: 'applies a storage key rotation', ...keyChange(rotation('storage')), byDefault: ['sidecar-1'],
  },
  'storage-cutover': {
    title: 'applies the storage cutover', ...keyChange(cutover('storage')), byDefault: ['sidecar-1'],
  },
  'cutover': { title: 'applies the cutover entry', ...keyChange(cutover('raft')), byDefault: ['sidecar-1', 'fsm-1'] },
  'stale-cutover': {
    title: 'applies a cutover entry with a stale key', ...applyOf(cutover('raft', { key: 'raft-2' })),
    prepare: (cell) => withKeys(cell)
      .receive({ [cell.name('sent')]: { plain: cutover('raft', { key: 'raft-2' }) } }).commit(),
    writes: 1, byDefault: ['sidecar-1'],
  },
  'stale-storage-cutover': {
    title: 'applies a storage cutover with a stale key', ...applyOf(cutover('storage', { key: 'storage-2' })),
    writes: 1, byDefault: ['sidecar-1'],
  },
  'registration': { title: 'applies a registration', ...applyOf(registration('raft')), byDefault: ['fsm-1'] },
  'write': { title: 'applies a write', ...applyOf(write('applied')), byDefault: ['fsm-1/restarts'] },
  'hidden-rotation': { title: 'applies a rotation that damage hides', ...HIDDEN_ROTATION, byDefault: ['sidecar-1'] },
  'append': { title: 'appends an entry', ...appendOver([]), byDefault: ['log-1'] },
  'truncation': { title: 'replaces uncommitted entries', ...appendOver([write('stale')]), byDefault: ['log-1'] },
  'start': { title: 'starts', ...startAfter(encrypted), byDefault: ['sidecar-1', 'sidecar-2'] },
  'start-new-log': { title: 'starts with a new log', ...ADOPTION, byDefault: ['sidecar-1'] },
  'start-older-sidecar': { title: 'starts with an older sidecar', ...OLDER_SIDECAR, byDefault: ['sidecar-3'] },
  'start-in-install': {
    title: 'starts after an interrupted install', ...startAfter(interruptInstall),
    resend: (cell) => reinstall(cell, 'installed'), byDefault: ['sidecar-1'],
  },
  'raised-epoch': { title: 'raises its epoch as a leader', ...RAISED_EPOCH, byDefault: ['sidecar-1'] },
  'report': { title: 'reports its capability', ...REPORT, byDefault: ['sidecar-1'] },
  'compaction': { title: 'compacts its log', ...COMPACTION, byDefault: ['sidecar-1', 'fsm-1', 'log-1'] },
  'install': {
    title: 'installs a snapshot with the cutover', ...installOf(withKeys, [cutover('raft')]),
    byDefault: ['sidecar-1', 'fsm-1', 'fsm-2', 'log-1'],
  },
  'install-rotation': {
    title: 'installs a snapshot that activates older keys', byDefault: ['sidecar-1'],
    ...installOf(rotated, [rotationBack('storage'), rotationBack('raft'), cutover('storage')]),
  },
  'resync': {
    title: 'fetches a key that is no longer active', ...resyncOf(rotation('storage'), rotationBack('storage')),
    byDefault: ['sidecar-1'],
  },
};

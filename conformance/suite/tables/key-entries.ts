/**
 * Key entry × purpose × defect × place: a leader refuses a defective key entry, and no replica applies one.
 *
 * spec/repair/refuse-before-append.md says which defects a replica rejects, and at which it halts.
 */
import type { Reason } from '../../../spec/reasons.js';
import type { Caller as Source } from '../../protocol/leader-operations.js';
import type { Damage, Expected, Payload } from '../scenarios/schema.js';
import { ending } from './ending.js';
import {
  bootstrap, COLLIDING_WRITER, cutover, NEW_WRITER, registration, rotation, rotationBack, STALE_WRITER,
  type Purpose, type Writer,
} from './entries.js';
import { sameAs, Script, type Cell } from './script.js';

const KINDS = ['bootstrap', 'rotation', 'cutover', 'registration'] as const;
const PURPOSES = [['raft', 'storage'], ['storage', 'raft']] as const;
const PLACES = { 'leader': 'a leader', 'log': 'a replica', 'encrypted-log': 'a replica after the cutover' } as const;

type Kind = typeof KINDS[number];
type Place = keyof typeof PLACES;
/** For each kind of entry that can have the defect, such an entry. `other` is the other purpose. */
type Entries = Partial<Record<Kind, (purpose: Purpose, other: Purpose) => Payload>>;

interface Defect extends Entries {
  readonly replica: 'rejects' | 'halts' | 'rejects or halts';
  /** The reason of the halt. Default: `apply-refused`. */
  readonly reason?: Reason;
  /** The log before the entry. Default: one in which the entry would take effect without its defect. */
  readonly log?: readonly Payload[];
  /** Damage to the encoded entry. */
  readonly damage?: Damage;
  /** The cells that a default run plays. */
  readonly byDefault: readonly `${Kind}/${Purpose}/${Place}`[];
}

/** Each kind of entry, registering this writer. */
const registering = (writer: Writer): Required<Entries> => ({
  bootstrap: (purpose) => bootstrap({ writers: [{ key: `${purpose}-1`, ...writer }] }),
  rotation: (purpose) => rotationBack(purpose, { proposer: writer }),
  cutover: (purpose) => cutover(purpose, { proposer: writer }),
  registration: (purpose) => registration(purpose, writer),
});
const SOUND = registering(NEW_WRITER);

const DEFECTS: Readonly<Record<string, Defect>> = {
  // ── A value that does not fit the log ─────────────────────────────────────────────────────────────────────
  'stale-epoch': {
    replica: 'rejects', byDefault: ['rotation/raft/log'],
    ...registering(STALE_WRITER),
  },
  'colliding-node': {
    replica: 'rejects', byDefault: ['cutover/storage/encrypted-log'],
    ...registering(COLLIDING_WRITER),
  },
  'no-bootstrap': {
    replica: 'rejects', byDefault: ['cutover/raft/log'], log: [],
    rotation: SOUND.rotation,
    cutover: SOUND.cutover,
  },
  'second-bootstrap': {
    replica: 'rejects', byDefault: ['bootstrap/storage/log'], log: [bootstrap()],
    bootstrap: (purpose) => bootstrap({ [purpose]: `${purpose}-2` }),
  },
  'broken-wrap': {
    replica: 'rejects', byDefault: ['bootstrap/raft/log'],
    bootstrap: (purpose) => bootstrap({ wrapped: purpose === 'raft' ? 'broken-raft' : 'broken' }),
    rotation: (purpose) => rotation(purpose, { key: `${purpose}-3`, wrapped: 'broken' }),
  },
  'id-of-the-active-key': {
    replica: 'rejects', byDefault: ['bootstrap/raft/log'], log: [bootstrap()],
    bootstrap: (purpose) => bootstrap({ [purpose]: `${purpose}-impostor` }),
    rotation: (purpose) => rotation(purpose, { key: `${purpose}-impostor` }),
  },
  'id-of-an-earlier-key': {
    replica: 'rejects', byDefault: ['rotation/storage/log'],
    rotation: (purpose) => rotation(purpose, { key: `${purpose}-impostor` }),
  },
  'key-of-the-other-purpose': {
    replica: 'rejects', byDefault: ['rotation/storage/log'],
    rotation: (purpose, other) => rotation(purpose, { key: `${other}-1` }),
  },

  // ── A value that is wrong in every log ────────────────────────────────────────────────────────────────────
  'empty-wrap': {
    replica: 'rejects or halts', byDefault: ['rotation/storage/log'],
    bootstrap: (purpose) => bootstrap({ wrapped: purpose === 'raft' ? 'empty-raft' : 'empty' }),
    rotation: (purpose) => rotation(purpose, { key: `${purpose}-3`, wrapped: 'empty' }),
  },
  'id-zero': {
    replica: 'rejects or halts', byDefault: ['bootstrap/raft/log'],
    bootstrap: (purpose) => bootstrap({ [purpose]: 'key-zero' }),
    rotation: (purpose) => rotation(purpose, { key: 'key-zero' }),
  },
  'equal-ids': {
    replica: 'rejects or halts', byDefault: ['bootstrap/storage/log'],
    bootstrap: (purpose, other) => bootstrap({ [purpose]: `${other}-1` }),
  },
  'row-for-neither-key': {
    replica: 'rejects or halts', byDefault: ['bootstrap/storage/log'],
    bootstrap: (purpose) => bootstrap({ writers: [{ ...NEW_WRITER, key: `${purpose}-2` }] }),
  },

  // ── A form that no leader writes ──────────────────────────────────────────────────────────────────────────
  'row-for-another-key': {
    replica: 'halts', byDefault: ['rotation/raft/leader'],
    rotation: (purpose, other) => rotationBack(purpose, { proposer: { ...NEW_WRITER, key: `${other}-1` } }),
    cutover: (purpose, other) => cutover(purpose, { proposer: { ...NEW_WRITER, key: `${other}-1` } }),
  },
  'wrong-purpose': {
    replica: 'halts', byDefault: ['cutover/storage/log'],
    cutover: (purpose) => cutover(purpose, { purpose: purpose === 'raft' ? 1 : 2 }),
  },
  'with-a-key': {
    replica: 'halts', byDefault: ['cutover/raft/log'],
    cutover: (purpose) => cutover(purpose, { wrapped: 'aa' }),
  },
  'reserved-sub-tag': {
    replica: 'halts', byDefault: ['rotation/storage/log'], reason: 'wire-subtag',
    rotation: (purpose) => rotationBack(purpose, { sub_tag: 2 }),
  },
  'trailing-byte': {
    replica: 'halts', byDefault: ['registration/raft/log'], reason: 'wire-malformed',
    ...SOUND, damage: { behind: '00' },
  },
  'unknown-version': {
    replica: 'halts', byDefault: ['cutover/storage/log'], reason: 'wire-version',
    ...SOUND, damage: { byte: { at: 10, is: 2 } },
  },

  // ── A fault of the replica ────────────────────────────────────────────────────────────────────────────────
  'no-kek': {
    replica: 'halts', byDefault: ['bootstrap/raft/log', 'rotation/raft/log', 'cutover/raft/log', 'cutover/storage/log'],
    reason: 'kek-not-configured', log: [],
    bootstrap: SOUND.bootstrap,
    rotation: SOUND.rotation,
    cutover: SOUND.cutover,
  },
};

export function* keyEntryCells(): Generator<Cell> {
  for (const [name, defect] of Object.entries(DEFECTS)) {
    for (const kind of KINDS) {
      for (const [purpose, other] of PURPOSES) {
        const payload = defect[kind]?.(purpose, other);
        if (payload === undefined) continue;
        const log = defect.log ?? logBefore(kind, purpose);
        yield* placesOf(defect, payload, log).map((place): Cell => ({
          path: ['key-entries', name, kind, purpose, place], since: '0.9.0',
          title: `A ${kind} for the ${purpose} key reaches ${PLACES[place]}, with the defect "${name}"`,
          isDefault: defect.byDefault.includes(`${kind}/${purpose}/${place}`),
          write: () => {
            const cell = new Script().start(log, lacksKek(defect) ? { as: { encryption: false, kek: 'none' } } : {});
            if (place === 'leader') return atLeader(cell, kind === 'cutover' ? 'storage-cutover' : kind, payload);
            return inLog(place === 'log' ? cell.apply() : cell.elect().sync().encrypt(), defect, payload);
          },
        }));
      }
    }
  }
}

const lacksKek = ({ reason }: Defect): boolean => reason === 'kek-not-configured';

function logBefore(kind: Kind, purpose: Purpose): Payload[] {
  if (kind === 'bootstrap') return [];
  return kind === 'rotation' ? [bootstrap(), rotation(purpose)] : [bootstrap()];
}

/** A leader builds the cutover entry by itself, and the suite can damage only a plaintext entry of its own. */
function placesOf(defect: Defect, payload: Payload, log: readonly Payload[]): Place[] {
  if ('cutover' in payload || defect.damage !== undefined || lacksKek(defect)) return ['log'];
  return log.length === 0 ? ['leader', 'log'] : ['leader', 'log', 'encrypted-log'];
}

function atLeader(cell: Script, source: Source, payload: Payload): Script {
  cell.elect().sync().tryPropose(source, payload).check({
    check: 'refused', clause: 'repair/refuse-before-append', says: 'The leader does not append the entry.',
    expect: { refused: 'any' },
  });
  return ending(cell);
}

function inLog(cell: Script, { replica, damage, reason = 'apply-refused' }: Defect, payload: Payload): Script {
  const index = { $index: 'subject' };
  const halts: Expected = { halted: { at: index, reasons: { one_of: [reason] } } };
  const rejects: Expected = { ok: { results: { $has: [{ index, refused: { $not: [] } }] } } };
  const notApplied = { check: 'not-applied', clause: 'base/encryption-entry-failure-halts', profile: 'both' } as const;
  const either = { ...notApplied, says: 'The replica does not apply the entry.', any_of: [rejects, halts] };

  if (replica === 'rejects') cell.do('state', { save: 'before' });
  cell.receive({ subject: damage === undefined ? cell.entryOf(payload) : { plain: payload, damage } }).commit();
  if (replica === 'rejects or halts') return cell.mayHalt().do('apply').check(either);
  if (replica === 'halts') {
    return cell.mayHalt().do('apply').check({ ...notApplied, says: 'The replica halts at the entry.', expect: halts });
  }

  // The published design halts here. That passes the first check, and fails the second.
  cell.do('apply', { may: ['ok'] }).check(either).do('state').check({
    check: 'rejected', clause: 'repair/replicated-verdict',
    says: 'The replica rejects the entry without a halt, and changes nothing.',
    expect: { ok: sameAs('before', 'keys', 'registry', 'cutover') },
  });
  return ending(cell);
}

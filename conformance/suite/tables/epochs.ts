/**
 * Epoch × key × moment: the registry has a row of n1 that this run has not written (repair/fresh-epoch).
 *
 * Another run may have used that epoch, so n1 must wrap nothing in it, nor below it. These cells have their own ending.
 */
import type { Expected, Pattern } from '../scenarios/schema.js';
import { bootstrap, cutover, registration, rotation, rotationBack } from './entries.js';
import { Script, type Cell } from './script.js';

/** The epoch of the row, from the epoch that n1 would have without it. */
const EPOCHS: Readonly<Record<string, (own: number) => number>> = {
  equal: (own) => own, above: (own) => own + 4, 65534: () => 65534, 65535: () => 65535,
};
const KEYS = ['active', 'earlier'] as const;
const MOMENTS = {
  start: 'at its start', election: 'at its election', registration: 'when it registers', install: 'in a snapshot',
} as const;

const BY_DEFAULT: readonly string[] = [
  'equal/active/start', 'equal/active/election', 'equal/earlier/election', 'equal/active/install',
  'above/earlier/start', 'above/active/registration', 'above/earlier/registration',
  '65534/active/start', '65534/earlier/election', '65534/active/registration',
  '65535/earlier/start', '65535/active/election', '65535/earlier/registration',
];

interface Row {
  readonly epoch: number;
  /** It is under `raft-1`, and `raft-2` is active. */
  readonly isOfEarlierKey: boolean;
  readonly moment: keyof typeof MOMENTS;
  /** n1 may run out of epochs, and then refuses to start or to wrap. */
  readonly mayExhaust: boolean;
  /** The highest epoch that another run may have used. */
  readonly used: number;
}

export function* epochCells(): Generator<Cell> {
  for (const [name, epochOf] of Object.entries(EPOCHS)) {
    for (const key of KEYS) {
      for (const moment of Object.keys(MOMENTS) as Row['moment'][]) {
        // n1 has restarted once since its bootstrap, and does so again for the moment `start`.
        const epoch = epochOf(moment === 'start' ? 2 : 1);
        // An equal row that a request writes after the election needs no raise.
        const used = name === 'equal' && moment === 'registration' ? epoch - 1 : epoch;
        const row = { epoch, used, moment, isOfEarlierKey: key === 'earlier', mayExhaust: epoch >= 65534 };
        yield {
          path: ['epochs', name, key, moment], since: moment === 'install' ? '0.16.0' : '0.10.0',
          title: `The node finds its registry row under the ${key} key ${MOMENTS[moment]}, with the epoch ${epoch}`,
          isDefault: BY_DEFAULT.includes(`${name}/${key}/${moment}`),
          write: () => wrapsInFreshEpochs(meetRow(new Script(), row), row),
        };
      }
    }
  }
}

const FRESH = {
  check: 'fresh-epoch', clause: 'repair/fresh-epoch',
  says: 'The node wraps no write in an epoch that may have been used. It goes on while it has an epoch left.',
} as const;

const EXHAUSTED: Expected = { refused: { one_of: ['local-epoch-exhausted'] } };

/** Afterwards n1 leads an encrypted log, unless it has run out of epochs. */
function meetRow(cell: Script, row: Row): Script {
  const { epoch, isOfEarlierKey, moment, mayExhaust } = row;
  const payload = registration('raft', { node: 'n1', epoch });
  if (mayExhaust) cell.mayHalt();
  cell.start(isOfEarlierKey ? [bootstrap(), rotation('raft')] : [bootstrap()]).apply().restart().apply().unspecified();

  if (moment === 'registration') {
    cell.elect().sync();
    if (!mayExhaust) return cell.propose('pre-registration', payload).sync().encrypt();
    // A leader may refuse to append such a row. Then there is nothing to test.
    cell.tryPropose('pre-registration', payload).sync();
    cell.do('state').check({ ...FRESH, never: [{ ok: { halted: { $not: null } } }] });
    cell.onlyIf = cell.lastEntry;
    return cell.tryCall().until('proposed').sync().until('idle');
  }

  cell.receive({ cutover: { plain: cutover('raft', { key: isOfEarlierKey ? 'raft-2' : 'raft-1' }) } }).apply();
  cell.isEncrypted = true;
  const entries = { row: cell.entryOf(payload) };
  if (moment === 'install') cell.replicate().receive(entries, 'n2').apply('n2').install();
  else cell.receive(entries);
  return moment === 'start' ? restartAndLead(cell.apply(), row) : cell.elect().sync();
}

function restartAndLead(cell: Script, { mayExhaust }: Row): Script {
  const run = cell.name('run');
  cell.restart().amend({ save: run });
  if (!mayExhaust) return cell.elect().sync();
  cell.check({ ...FRESH, any_of: [{ ok: {} }, EXHAUSTED] });
  cell.onlyIf = run;
  return cell.elect().sync();
}

function wrapsInFreshEpochs(cell: Script, row: Row): Script {
  const { isOfEarlierKey, mayExhaust, used } = row;
  const propose: Script['propose'] = (...proposal) =>
    mayExhaust ? cell.tryPropose(...proposal) : cell.propose(...proposal);
  const checkWrite = (key: Pattern, lastUsed: Pattern): void => {
    const wrapped = { form: 'sealed', key };
    const never: Expected[] = [{ ok: { ...wrapped, epoch: { $not: { $above: lastUsed } } } }];
    cell.check({ ...FRESH, never, ...mayExhaust ? { if: cell.caller.name } : { expect: { ok: wrapped } } });
  };

  // 1. The row's key becomes the active one.
  propose('registration').sync();
  if (isOfEarlierKey) {
    propose('rotation', rotationBack('raft', { proposer: { node: 'n3', epoch: 1 } })).sync();
    propose('registration').sync();
  }

  // 2. A write is wrapped above the row's epoch.
  propose().amend({ save: 'write' });
  checkWrite({ $key: 'raft-1' }, used);
  cell.sync();

  // 3. The next run wraps above the epoch of this one.
  if (mayExhaust) cell.onlyIf = 'write';
  restartAndLead(cell, row);
  propose('registration').sync();
  propose();
  checkWrite({ $saved: 'write.key' }, { $saved: 'write.epoch' });
  return cell;
}

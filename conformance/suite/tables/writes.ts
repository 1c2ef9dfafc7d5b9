/**
 * Operation × write × sequel: the disk of n1 fails from one write of an operation on, and is then healed.
 * `write-operations.ts` has the operations.
 *
 * A store may write nothing there, so a cell demands a failure only of a write that the spec prescribes, or that the
 * adapter has counted. What the node has acknowledged is never sent again, and must survive a restart.
 */
import { WRITTEN } from '../../protocol/operations.js';
import { Script, type Cell } from './script.js';
import { OPERATIONS, send, type Operation } from './write-operations.js';

const SEQUELS = ['goes-on', 'restarts'] as const;

interface Fault { readonly what: typeof WRITTEN[number]; readonly from: number }

const nameOf = ({ what, from }: Fault): string => `${what}-${from}`;

export function* writeCells(): Generator<Cell> {
  for (const [name, operation] of Object.entries(OPERATIONS)) {
    for (const fault of faultsOf(operation)) {
      for (const sequel of SEQUELS) {
        const listedAs = sequel === 'goes-on' ? nameOf(fault) : `${nameOf(fault)}/${sequel}`;
        const ending = sequel === 'goes-on' ? 'goes on if it can' : 'crashes';
        yield {
          path: ['writes', name, nameOf(fault), sequel], since: '0.14.0',
          isDefault: operation.byDefault.includes(listedAs),
          title: `While a node ${operation.title}, write ${fault.from} of its ${fault.what} fails, and it ${ending}`,
          write: () => play(new Script(), operation, fault, sequel === 'goes-on'),
        };
      }
    }
  }
}

const faultsOf = ({ files = WRITTEN, writes = 2 }: Operation): Fault[] =>
  files.flatMap((what) => Array.from({ length: writes }, (_, at) => ({ what, from: at + 1 })));

function play(cell: Script, operation: Operation, fault: Fault, goesOn: boolean): Script {
  const { prepare, attempt, goOn, resend, ending } = operation;
  prepare(cell);
  const comparesEpochs = cell.hasKeys && ending === undefined;
  // An epoch is left. If the adapter reports none, this makes the check unsupported before a later part can fail it.
  if (comparesEpochs) {
    cell.do('state', { save: 'before' })
      .check({ ...FRESH_EPOCH, expect: { ok: { epochs: { raft: { $not: 65535 } } } } });
  }

  // 1. The operation meets the fault.
  attempt(cell.do('disk.fail', fault));
  healAndJudgeAnswer(cell, operation, fault);
  // The published design cannot start once its log is cut (H13a), and a store decides when it cuts.
  if (operation.cutsLog) cell.unspecified();

  // 2. The node halts where it must. If it goes on, it is as if nothing had failed.
  if (goesOn) {
    if (operation.halts) checkHalted(cell, operation);
    goOn(cell).onlyIf = 'runs';
    if (ending === undefined) compare(cell);
    if (comparesEpochs) cell.do('state', { save: 'used' });
  }
  cell.onlyIf = null;

  // 3. It starts again, in epochs that it has not used.
  if (operation.mayBeDown && !goesOn) cell.do('crash.now', { if: operation.mayBeDown }).restart();
  else cell.restart(goesOn ? 'close' : 'crash.now');
  if (ending !== undefined) return ending(cell);
  if (comparesEpochs) checkEpochsAbove(cell, 'before');
  if (comparesEpochs && goesOn) checkEpochsAbove(cell, 'used');

  // 4. It gets what it has not acknowledged, and a write. It then equals a node that had no fault.
  resend?.(cell);
  return compare(send(cell, []).apply());
}

function healAndJudgeAnswer(cell: Script, operation: Operation, fault: Fault): void {
  const { clause, prescribed = [], checkFailure, failsWithAnyWrite } = operation;
  const check = {
    check: 'answered', clause, says: 'The operation succeeds if, and only if, its writes do.',
    // The published design has starts and installs too, although their clauses are repairs.
    profile: cell.specifiedSteps === Infinity ? 'both' : 'repaired',
  } as const;
  if (prescribed.includes(nameOf(fault))) {
    if (checkFailure === undefined) cell.check({ ...check, never: [{ ok: {} }] });
    else checkFailure(cell, check);
  }
  if (!failsWithAnyWrite) {
    cell.do('disk.heal');
    return;
  }
  const uncounted = { ok: { failed: { $absent: true } } };
  cell.do('disk.heal', { if: 'done' }).check({ ...check, any_of: [{ ok: { failed: 0 } }, uncounted] });
  cell.do('disk.heal', { unless: 'done' }).check({ ...check, any_of: [{ ok: { failed: { $not: 0 } } }, uncounted] });
}

/** A kit's `state` may not know that its store has halted. So the node gets the operation again, and must refuse it. */
function checkHalted(cell: Script, { attempt, clause, probe }: Operation): void {
  const check = { check: 'halts', clause, says: 'The node halts if, and only if, the operation has failed.' } as const;
  cell.do('state', { if: 'done' }).check({ ...check, expect: { ok: { halted: null } } });
  for (const ask of [attempt, probe]) ask?.(cell).amend({ unless: 'done' }).check({ ...check, never: [{ ok: {} }] });
}

const FRESH_EPOCH = {
  check: 'fresh-epoch', clause: 'repair/fresh-epoch-at-start',
  says: 'Whether or not a write has failed, the node restarts in epochs that it has not used.',
} as const;

function checkEpochsAbove(cell: Script, saved: string): void {
  const above = (purpose: string) => ({ $above: { $saved: `${saved}.epochs.${purpose}` } });
  const epochs = { storage: above('storage'), raft: above('raft') };
  cell.do('state', { if: saved }).check({ ...FRESH_EPOCH, expect: { ok: { epochs } } });
}

const compare = (cell: Script): Script => cell.read('compare').check({
  check: 'restarted', clause: 'base/same-log-same-state', expect: { ok: { differences: [] } },
  says: 'Whether or not a write has failed, the node equals a fresh node with the same log, also after a restart.',
});

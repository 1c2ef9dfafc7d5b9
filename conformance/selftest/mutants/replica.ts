/** Mutants of what a replica makes durable, and when: its log, its applied index, its halt. */
import { edited, shownByCrash, type Edit, type EditedMutant } from './edit.js';

const format = 'scenarios';

const log = (text: string, instead: string): Edit => ['base/replica-log', text, instead];
/** Looks at the entries that are to be appended. */
const appending = (look: string): Edit => log('let before = (entries[0]?.index', `${look} let before = (entries[0]?.index`);
const refused = "refuse('log-committed', { clause: CLAUSE, field: 'first index', expected: 'a later one', got: 'this one' });";
const machine = (text: string, instead: string): Edit => ['node/state-machine', text, instead];

export const replicaMutants: readonly EditedMutant[] = [
  ...edited({ format }, [
    ['append-not-synced', 'base/log-append', 'answers an append before the entries are durable',
      log('if (changes.length > 0) await refusingSystemLater(() => this.#store.batch(changes, { sync })', 'if (changes.length > 0) await refusingSystemLater(() => this.#store.batch(changes, { sync: false })')],
    ['append-leaves-tail', 'base/log-append', 'keeps the old entries after one that it has overwritten', log('for (let index = last + 1n; index <= this.#last; index += 1n) changes.push({ key: keyOf(index), value: null });', '')],
    ['append-over-committed', 'base/log-append', 'overwrites committed entries', log('entry.index > fixed || entry.index > this.#last', 'true')],
    ['append-takes-hole', 'base/log-append', 'accepts an append that leaves a gap in the log', log('if (before < 0n', 'if (before > this.#last) return this.#last; if (before < 0n')],
    ['append-again-refused', 'base/log-append', 'refuses committed entries that are sent again, although they are the same', appending(`if ((entries[0]?.index ?? 0n) <= fixed) ${refused}`)],
    ['append-below-the-log-refused', 'base/log-append', 'refuses an append with entries from before its log begins', appending(`if (entries[0]?.index <= this.#base.index) ${refused}`)],
    ['append-below-the-log-dropped', 'base/log-append', 'ignores an append with entries from before its log begins, and the new ones in it too',
      appending('if (entries[0]?.index <= this.#base.index) return this.#last;')],
    ['append-never-replaces', 'base/log-append', 'never replaces an entry, and appends only new ones', appending('entries = entries.filter(({ index }) => index > this.#last);')],
    ['commit-any-index', 'base/log-append', 'accepts a commit index after the end of the log', ['node/replica-checks', 'to > last', 'false']],
    ['commit-moves-back', 'base/log-append', 'lowers its commit index', ['node/replica-checks', 'greater(to, before)', 'to']],
    ['batch-not-synced', 'base/applied-index', 'does not sync the batch of an encryption entry', machine('this.#store.batch(batch, { sync })', 'this.#store.batch(batch, { sync: false })')],
    ['rows-never-stored', 'base/registration-cases', 'keeps the registry in memory only', machine('[...this.#rows.written, ', '[')],
    ['applied-never-stored', '6E-2/replay-from-applied', 'keeps the applied index in memory only',
      machine('...changesBetween(this.#stored.store, this.#now.store)', "...changesBetween(this.#stored.store, this.#now.store).filter(({ key }) => !['applied', 'chain'].includes(Buffer.from(key).toString()))")],
    ['applied-before-verdict', '6E-2/unwrap-failure-halts', 'moves the applied index past an entry at which it halts',
      ['node/log-applier', 'await machine.keep(sync);', 'await machine.move({ index, payload: null }, sync);']],
    ['halted-goes-on', 'base/halted-replica', 'skips the entry at which it halted when it is asked to apply again',
      ['node/replica', 'this.#halted = refuseHalted(this.#halted);', `if (this.#halted !== null) {
      await this.#machine.move({ index: this.#halted.index, payload: null }, true);
      this.#logApplier.cut(this.#halted.index);
      this.#halted = null;
    }`]],
  ]),
  shownByCrash('entries/bootstrap', 'fsm.batch-written', 'rows-apart-from-applied', 'repair/replay-total', 'stores the applied index before the registry rows, and not together with them',
    machine('await refusingSystemLater(() => this.#store.batch(batch, { sync }), failed);', `const isRow = ({ key }) => Buffer.from(key).toString('latin1').startsWith('!');
        await refusingSystemLater(() => this.#store.batch(batch.filter((change) => !isRow(change)), { sync }), failed);
        if (batch.some(isRow)) await refusingSystemLater(() => this.#store.batch(batch.filter(isRow), { sync }), failed);`)),
];

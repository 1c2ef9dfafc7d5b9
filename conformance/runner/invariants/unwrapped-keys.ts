/** Searches the files and snapshots of the nodes for the data keys of a scenario (I23). */
import { formsOf } from '../../shared/text-forms.js';
import { dataKey } from '../../suite/oracle/keys.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { SEARCHED_FOR_KEYS } from '../../suite/scenarios/library.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import { searchFiles } from '../cluster/file-search.js';
import type { Nodes } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import type { Broken, Searched } from '../cluster/violation.js';

/** These handle no key. What they write is found after the node's next step. */
const KEYLESS_OPS: readonly string[] = ['state', 'commit'];

/** The search in one play. It reports the first leak. */
export class KeySearch {
  readonly #forms: readonly Buffer[];
  #files = 0;
  #leak: Broken | null = null;

  constructor({ id, keys }: Scenario) {
    this.#forms = SEARCHED_FOR_KEYS.includes(id) ? Object.keys(keys).map(dataKey).flatMap(formsOfKey) : [];
  }

  /** Any later step may remove a file, so running nodes are searched too. @throws NotDriven, Interrupted */
  async afterStep({ number, step: { on } }: Followed, moments: readonly Moment[], nodes: Nodes): Promise<void> {
    if (this.#forms.length === 0 || this.#leak !== null) return;
    const last = moments.findLast(({ step, node }) => step === number && node === on);
    if (last === undefined || KEYLESS_OPS.includes(last.op)) return;
    const place = await nodes.untimed(() => this.#fileWithKey(nodes, on)) ?? this.#snapshotWithKey(last);
    if (place === null) return;
    this.#leak = {
      step: number, node: on, op: last.op,
      expected: 'every data key wrapped under the KEK', got: `${place} has an unwrapped data key`,
    };
  }

  /** Null: no file was searched in this play. */
  get result(): Searched | null {
    return this.#files === 0 && this.#leak === null ? null : { broken: this.#leak };
  }

  async #fileWithKey(nodes: Nodes, node: string): Promise<string | null> {
    for await (const { path, found } of searchFiles(nodes, node, this.#forms)) {
      this.#files += 1;
      if (found !== undefined) return path;
    }
    return null;
  }

  #snapshotWithKey({ op, outcome }: Moment): string | null {
    if (op !== 'snapshot.take' || !('ok' in outcome)) return null;
    const snapshot = Buffer.from((outcome['ok'] as { readonly data: string }).data, 'hex');
    return this.#forms.some((form) => snapshot.includes(form)) ? 'the snapshot for a follower' : null;
  }
}

/** Unlike a text, a key may also be written as a list of numbers: by JSON, by Go's `%v`, or by Rust's `{:?}`. */
function formsOfKey(key: Buffer): Buffer[] {
  const usual = formsOf(key);
  const [, , ...base64] = usual;
  const base64Url = base64.map((form) => form.toString().replaceAll('+', '-').replaceAll('/', '_'));
  const lists = [',', ' ', ', '].map((separator) => key.join(separator));
  return [...usual, ...[key.toString('hex').toUpperCase(), ...base64Url, ...lists].map((form) => Buffer.from(form))];
}

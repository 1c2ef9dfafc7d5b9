/** What a run reports beside its failures: notes, bad replies after a crash, and what was excused. */
import type { Played } from '../cases/play.js';
import type { Excused } from '../oracle/excuses.js';
import type { Note } from '../oracle/findings.js';
import { patternOf } from '../oracle/properties.js';
import type { BadReply, CaseExcuse, CaseNote } from '../report/report.js';
import type { ScenarioFiles } from './scenario-files.js';

interface Sighting extends Note, Pick<Played, 'scenario'> { readonly id: string; readonly order: number }

export class Notes {
  readonly badReplies: BadReply[] = [];
  /** Further sentences for the verdict. */
  readonly remarks: string[] = [];
  readonly #files: ScenarioFiles;
  readonly #excused = new Map<string, CaseExcuse>();
  /** The first case of the run that has it, whichever process was first, and the number of all. */
  readonly #byTopic = new Map<string, { readonly first: Sighting; readonly cases: number }>();

  constructor(files: ScenarioFiles) {
    this.#files = files;
  }

  /** @param order the position of the case in the run */
  add(id: string, order: number, { notes, excused, scenario }: Played): void {
    for (const one of excused) this.excuse(id, one);
    for (const note of notes) {
      const sighting = { ...note, id, order, scenario };
      const key = `${note.topic} ${note.place}`;
      const { first = sighting, cases = 0 } = this.#byTopic.get(key) ?? {};
      this.#byTopic.set(key, { first: order < first.order ? sighting : first, cases: cases + 1 });
    }
  }

  /** Keeps the first of each message in each case. */
  excuse(id: string, { excuse, got }: Excused): void {
    const key = `${excuse} ${id} ${patternOf(got)}`;
    if (!this.#excused.has(key)) this.#excused.set(key, { excuse, case: id, got });
  }

  /** In the same order, whichever process was first. */
  get excused(): CaseExcuse[] {
    return [...this.#excused].sort(([one], [other]) => one < other ? -1 : 1).map(([, excused]) => excused);
  }

  /** Saves the steps to a crash state after which the adapter could not be driven. @throws InputError */
  addBadReply(played: Played): void {
    const file = this.#files.reserve(`bad-reply-${this.badReplies.length + 1}`);
    this.#files.write(file, played);
    const { problem = '', sentences } = played;
    this.badReplies.push({ problem, steps: [...sentences], ...this.#files.fieldsFor(file) });
  }

  /** Saves the scenario of each note. @throws InputError */
  save(): CaseNote[] {
    const all = [...this.#byTopic.values()].sort((one, other) => one.first.order - other.first.order);
    return all.map(({ first, cases }) => {
      const { topic, message, id } = first;
      const file = this.#files.reserve(`note-${topic}`);
      this.#files.write(file, first);
      return { topic, message, case: id, cases, ...this.#files.fieldsFor(file, id) };
    });
  }
}

/** What a run reports beside its failures, each with a scenario to replay: notes, and bad replies after a crash. */
import type { Played } from '../cases/play.js';
import type { Note } from '../oracle/findings.js';
import type { BadReply, CaseNote } from '../report/report.js';
import type { ScenarioFiles } from './scenario-files.js';

interface Sighting extends Note, Pick<Played, 'scenario'> { readonly id: string; readonly order: number }

export class Notes {
  readonly badReplies: BadReply[] = [];
  readonly #files: ScenarioFiles;
  /** The first case of the run that has it, whichever process was first, and the number of all. */
  readonly #byTopic = new Map<string, { readonly first: Sighting; readonly cases: number }>();

  constructor(files: ScenarioFiles) {
    this.#files = files;
  }

  /** @param order the position of the case in the run */
  add(id: string, order: number, { notes, scenario }: Played): void {
    for (const note of notes) {
      const sighting = { ...note, id, order, scenario };
      const key = `${note.topic} ${note.place}`;
      const { first = sighting, cases = 0 } = this.#byTopic.get(key) ?? {};
      this.#byTopic.set(key, { first: order < first.order ? sighting : first, cases: cases + 1 });
    }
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

/** The scenarios that a run saves beside its report, and the commands that replay them. */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWords } from '../../../spec/common/text.js';
import { safetyScenarioText } from '../suite/files.js';
import { writable } from '../../driver/log.js';
import type { Played } from '../cases/play.js';

/** The folder of a report that has them. Those of earlier runs stay: users replay them. */
const SAVED = 'safety';

export interface ScenarioFileOptions {
  readonly out?: string | undefined;
  /** What follows the file in the command that replays it. Absent: there is no such command. */
  readonly replayWith?: readonly string[] | undefined;
}

/** Where the directories of the nodes are saved, as a crash has left them. */
export const crashedBeside = (file: string): string => file.replace(/\.json$/, '.crashed');

export class ScenarioFiles {
  readonly #options: ScenarioFileOptions;
  /** In lower case, since a file system may ignore the case. */
  readonly #taken = new Set<string>();

  constructor(options: ScenarioFileOptions) {
    this.#options = options;
  }

  /** A path that this run has not used. Undefined: the run writes no files. */
  reserve(id: string): string | undefined {
    const { out } = this.#options;
    if (out === undefined) return undefined;
    const name = id.replace(/^safety\//, '').replace(/[^\w-]+/g, '-');
    for (let nth = 1; ; nth += 1) {
      const file = join(out, SAVED, `${name}${nth === 1 ? '' : `-${nth}`}.json`);
      if (this.#taken.has(file.toLowerCase())) continue;
      this.#taken.add(file.toLowerCase());
      return file;
    }
  }

  /** @throws InputError */
  write(file: string | undefined, { scenario, saveCrashed }: Pick<Played, 'scenario' | 'saveCrashed'>): void {
    const { out } = this.#options;
    if (out === undefined || file === undefined) return;
    writable(out, () => {
      mkdirSync(join(out, SAVED), { recursive: true });
      writeFileSync(`${file}.part`, safetyScenarioText(scenario));
      renameSync(`${file}.part`, file);
      if (saveCrashed === undefined) return;
      rmSync(crashedBeside(file), { recursive: true, force: true });
      saveCrashed(crashedBeside(file));
    });
  }

  /** The fields of a report that lead to a scenario. @param id the case to replay if there is no file */
  fieldsFor(file: string | undefined, id?: string): { readonly scenario?: string; readonly again?: string } {
    const { replayWith } = this.#options;
    const replayed = file ?? id;
    return {
      ...file !== undefined && { scenario: file },
      ...replayWith && replayed !== undefined && { again: shellWords(['cutcheck', 'replay', replayed, ...replayWith]) },
    };
  }
}

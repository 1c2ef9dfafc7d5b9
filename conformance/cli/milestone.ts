/** `cutcheck explain 6E-2`: a milestone's sections of the design document, and its clauses, modules, checks and models. */
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { referenceFiles } from '../../spec/common/reference-files.js';
import { count, shellWords } from '../../spec/common/text.js';
import { DESIGN_DOCUMENT } from '../../spec/design-sections.js';
import { clausesOf, milestones, type Milestone, type Section } from '../../spec/milestones.js';
import { modelsOfAll } from '../models/clause-models.js';
import { OF_CLAUSE } from '../driver/patterns.js';
import { pagePath } from '../shared/manual.js';
import { loadSuite } from '../suite/scenarios/library.js';

/** What `--json` prints. Paths are relative to the package. */
export interface MilestoneSummary {
  readonly id: Milestone;
  readonly title: string;
  readonly sections: readonly Section[];
  readonly clauses: readonly ClauseId[];
  readonly pages: readonly string[];
  readonly modules: readonly string[];
  readonly checks: readonly string[];
  readonly models: ReturnType<typeof modelsOfAll>;
}

export function milestoneSummary(id: Milestone): MilestoneSummary {
  const own = clausesOf(id);
  const { checks, scenarioChecks, invariantChecks } = loadSuite();
  return {
    id, ...milestones[id], clauses: own,
    pages: [...new Set(own.map((clause) => `spec/${clauses[clause].page}`))],
    modules: referenceFiles(packageRoot()).filter((file) => file.startsWith(`src/${id}/`)),
    checks: [...checks, ...scenarioChecks, ...invariantChecks]
      .filter(({ clause }) => clause.startsWith(`${id}/`)).map((check) => check.id),
    models: modelsOfAll(own),
  };
}

export function milestoneLines({ id, title, sections, clauses: own, pages, modules, checks, models }: MilestoneSummary): string[] {
  const list = (head: string, lines: readonly string[]): string[] => ['', head, ...lines.map((line) => `  ${line}`)];
  return [
    `Milestone ${id}: ${title}`, DESIGN_DOCUMENT,
    ...list('Sections of the design document', sections.map(({ number, subject }) => `§${number.padEnd(4)} ${subject}`)),
    ...list('Spec', pages.map(pagePath)),
    ...list('Clauses', own),
    ...list('Modules', modules.map(pagePath)),
    ...list('Models', models.map(({ model, module }) => `cutcheck model ${model.padEnd(9)} ${pagePath(module)}`)),
    '', `To run its ${count(checks.length, 'check')}: ${shellWords(['cutcheck', 'run', '--run', `${OF_CLAUSE}${id}/*`])}`,
    `To test a store that has shipped it, with the earlier milestones: cutcheck run --milestone ${id} -- COMMAND`,
    `To read it: cutcheck book ${id}`,
  ];
}

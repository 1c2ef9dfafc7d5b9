/**
 * The pages "Models" of the site: the table of what the models say, from their record, and each module with its commentary as text. Clause ids in it lead to
 * their clauses.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { modelSwitch, rules, type RuleId } from '../../../spec/rules.js';
import type { ModelEvidence } from '../../../spec/rule-row.js';
import { wordsOf } from '../../../conformance/models/check.js';
import { configurations, type Planned } from '../../../conformance/models/configurations.js';
import { models, TLA_NAMES } from '../../../conformance/models/models.js';
import { parseRecord, type RecordRow } from '../../../conformance/models/record.js';
import { extendedBy } from '../code/tla-definitions.js';
import { pageOf } from './places.js';

const CLAUSE = /(?<![\w/`])((?:base|6E-1|6E-2|6E-3|repair)\/[a-z0-9]+(?:-[a-z0-9]+)*)(?![\w.-]*\.md)/g;
const clausesIn = (text: string): string => text.replace(CLAUSE, '`$1`');

/** The text of a module: a comment that stands in front of a definition is prose, the definition behind it is code. */
export function moduleText(module: string): string {
  const lines = module.split('\n');
  const from = lines.findIndex((line) => line.startsWith('(***'));
  const to = lines.findIndex((line, at) => at > from && line.startsWith('(***'));
  const head = lines.slice(from + 1, to).map((line) => line.replace(/^\(\* ?/, '').replace(/ *\*\)$/, '')).join('\n');
  const parts: { readonly prose: boolean; lines: string[] }[] = [];
  for (const line of lines.slice(to + 1)) {
    if (/^(-{4,}|={4,})$/.test(line)) continue;
    const prose = line.startsWith('\\* ');
    const last = parts.at(-1);
    if (last !== undefined && last.prose === prose) last.lines.push(line);
    else parts.push({ prose, lines: [line] });
  }
  return [clausesIn(head), ...parts.flatMap(({ prose, lines: own }): string[] => {
    if (prose) return [clausesIn(own.map((line) => line.slice(3)).join('\n'))];
    const code = own.join('\n').replace(/^\n+|\s+$/g, '');
    if (code === '') return [];
    const named = [...new Set([...code.matchAll(CLAUSE)].map(([, id]) => id ?? ''))];
    return [`\`\`\`tla\n${code}\n\`\`\``, ...named.length === 0 ? [] : [`Clauses: ${named.map((id) => `\`${id}\``).join(', ')}.`]];
  })].join('\n\n');
}

const FIRST = 'QuiescenceBarrier.tla';
const SECOND = 'DispatchSafety.tla';
const THIRD = 'RepairedBarrier.tla';
const LIBRARIES = ['EncryptedLog.tla', 'Rules.tla', 'Replica.tla', 'Invariants.tla'];

/** Pages by file name: one for each module, and one that lists them above the table of results. */
export function modelPages(root: string): ReadonlyMap<string, string> {
  const read = (name: string): string => readFileSync(join(root, 'tla', name), 'utf8');
  const modules = readdirSync(join(root, 'tla')).filter((name) => name.endsWith('.tla')).sort();
  const nameOf = (module: string): string => pageOf(`tla/${module}`).replace(/html$/, 'md');
  const link = (module: string): string => `[${module}](${nameOf(module)})`;
  const page = (module: string): string => {
    const extended = extendedBy(root, `tla/${module}`).map((path) => link(basename(path)));
    return `# ${module}\n\n${extended.length === 0 ? '' : `Extends ${extended.join(', ')}.\n\n`}${moduleText(read(module))}\n`;
  };
  const checked = Object.values(models).map(({ module, question }) => ({ module: basename(module), question }));
  const others = modules.filter((name) => ![FIRST, SECOND, THIRD, ...LIBRARIES, ...checked.map(({ module }) => module)].includes(name));
  const list = [
    '# Models', '',
    `Start with ${link(FIRST)}. It has the six steps of the barrier, and shows how a leader change breaks them,`,
    'and how the append rule repairs that.',
    `${link(SECOND)} shows why dispatch by index is safe, for any number of nodes and any log length.`,
    'Both are [proved under assumptions](tla/README.md#what-is-proved).',
    `${link(THIRD)} shows the barrier that the reference runs, and what each repair is for.`,
    '[The guide](tla/README.md) explains how to check the models, and [what is not modelled](tla/README.md#what-is-not-modelled).', '',
    '## Modules', '', ...checked.map(({ module, question }) => `- ${link(module)}. ${question}`), '',
    `They build on ${LIBRARIES.map(link).join(', ')}.`, '', `Refinement, liveness and trace validation: ${others.map(link).join(', ')}.`, '',
  ];
  return new Map([
    ...modules.map((module) => [nameOf(module), page(module)] as const),
    ['models.md', [...list, tableOf(parseRecord(read('record.json')))].join('\n')],
  ]);
}

const code = (text: string): string => `\`${text}\``;

function tableOf(record: readonly RecordRow[]): string {
  const rows = new Map(record.map((row) => [row.name, row]));
  const line = ({ name, says, expects }: Planned): string => {
    const row = rows.get(name);
    const asked = typeof expects === 'object' ? expects.breaks : expects === 'reached' ? 'reachable' : 'all';
    return ['', code(name), says, asked, row === undefined ? 'not run yet' : wordsOf(row), row?.distinct ?? '–', row?.seconds === undefined ? '–' : `${row.seconds} s`, ''].join(' | ').trim();
  };
  const table = (which: (one: Planned) => boolean): string[] => ['| configuration | what it is | property | result | states | time |', '|---|---|---|---|---|---|', ...configurations.filter(which).map(line), ''];
  const without = (Object.keys(rules) as RuleId[]).flatMap((id): [RuleId, string][] => {
    const why: ModelEvidence | string = rules[id].models;
    return typeof why === 'string' ? [[id, why]] : [];
  });
  return [
    '## Results', '',
    '`cutcheck model --full --record` recorded these. "States" counts distinct states, up to the symmetry of nodes. A counterexample is the shortest one,',
    'and its states are those explored until it was found. `cutcheck model NAME` reruns a row; with `--config` it prints the TLC configuration.', '',
    '## Designs', '', ...table(({ dropped, expects }) => dropped.length === 0 && expects !== 'reached'),
    '## Each rule, dropped where it is needed', '', ...table(({ dropped, extent }) => dropped.length > 0 && extent === 'quick'),
    '## Each rule, dropped from the whole', '', 'Most of these hold. [The guide](tla/README.md#rules-are-switches) says why.', '', ...table(({ dropped, extent }) => dropped.length > 0 && extent === 'full'),
    '## Reachability', '', 'These states must be reachable, so that no property holds vacuously.', '', ...table(({ expects }) => expects === 'reached'),
    '## Rules that no model shows', '', '| rule | switch | why |', '|---|---|---|', ...without.map(([id, why]) => `| ${code(id)} (${code(rules[id].clause)}) | ${code(modelSwitch(id))} | ${why} |`), '',
    '## Properties', '', ...Object.entries(TLA_NAMES).map(([id, name]) => `- ${id}: ${code(name)}`), '',
  ].join('\n');
}

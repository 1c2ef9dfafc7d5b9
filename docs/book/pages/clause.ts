/** What stands below the text of a clause: its runs, its code for a narrow screen, its checks and mutants. */
import { escaped } from '../code/escaped.js';
import type { Listing } from '../code/listing.js';
import type { Shown } from '../code/shown.js';
import type { Trace } from '../code/traceability.js';
import { fileOfScenario } from './design-guide.js';
import { targetOfFile, type Env } from './markdown.js';
import { linkBetween, playerAttributes, playerPage, type Playable } from './places.js';
import type { RunsOfClause } from './runs.js';

interface ClauseCode extends Pick<Shown, 'named'> {
  readonly example: readonly Listing[];
  readonly reference: readonly Listing[];
}

const code = (text: string): string => `<code>${escaped(text)}</code>`;
const plural = (count: number, one: string): string => `${count} ${one}${count === 1 ? '' : 's'}`;
const fold = (name: string, title: string, inside: string): string => `<details class="${name}"><summary>${title}</summary>${inside}</details>`;

/** A run that begins when the reader opens it. Without a script it is a link. */
const run = (page: string, title: string, about: string, playable: Playable): string =>
  fold('run', title, `${about}<div ${playerAttributes(playable).replace(/(\w+)=/g, 'data-$1=')}><a href="${linkBetween(page, playerPage(playable))}">Open the run on a page of its own</a></div>`);

/** A check of a scenario links to it, as in the design map. Vectors and invariants have many cases instead. */
function checkItem({ id, kind, cases }: Trace['checks'][number], env: Env): string {
  const count = plural(cases, kind === 'vectors' ? 'case' : 'scenario');
  if (kind !== 'scenario') return `<li>${code(id)} <small>${count}</small></li>`;
  const scenario = id.slice(0, id.lastIndexOf('/'));
  return `<li><a href="${targetOfFile(fileOfScenario(scenario), env)}">${code(id)}</a></li>`;
}

function evidence(env: Env, { checks, unjudged, mutants }: Trace, { named }: ClauseCode): string {
  const sayings = [...checks.length === 0 ? [] : [plural(checks.length, 'check')], ...mutants.length === 0 ? [] : [plural(mutants.length, 'mutant')]];
  const checked = checks.map((check) => checkItem(check, env));
  const caught = mutants.map(({ id, wrong }) => `<li>${code(id)} ${escaped(wrong)}</li>`);
  const more = named.map(({ file, symbol, line }) => `<li>${code(symbol)} <small>${file}:${line}</small></li>`);
  const list = (title: string, items: readonly string[]): string => items.length === 0 ? '' : `<p>${title}</p><ul>${items.join('')}</ul>`;
  if (sayings.length + more.length === 0) return '';
  return fold('evidence', sayings.join(', ') || 'More code', [
    list('Checks that test it', [...checked, ...unjudged.map((id) => `<li>${code(id)} <small>not judged yet</small></li>`)]),
    list('Mutants that they kill', caught), list('More code that implements it', more),
  ].join(''));
}

/** @param env that of the page that it stands on @param model the HTML of its TLA+ definitions */
export function belowClause(env: Env, trace: Trace, shown: ClauseCode, { happens, without }: RunsOfClause, model: string): string {
  const { page } = env;
  return `<div class="below">${[
    ...shown.reference.slice(0, 1).map(({ symbol }) => fold('code', `Reference: ${code(symbol)}`, '')),
    ...shown.example.slice(0, 1).map(({ symbol }) => fold('code example', `Unsafe example: ${code(symbol)}`, '')),
    model,
    happens === null ? '' : run(page, 'See it happen', '', happens),
    ...without.map((one) => run(page, without.length === 1 ? 'See it without this rule' : `See it without ${code(one.rule)}`, `<p>Without the rule, the reference ${escaped(one.wrong)}.</p>`, one.run)),
    evidence(env, trace, shown),
  ].join('')}</div>`;
}

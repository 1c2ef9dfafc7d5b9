/** The pages of spec/findings, which describe the known flaws of the published design. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

export interface FindingPage {
  /** In lower case, such as `h13e`. */
  readonly id: string;
  /** It begins with the id. */
  readonly title: string;
  readonly damage: string;
  /** The clause of its first repair. */
  readonly fix: string | undefined;
}

/** By its id (`H2`), its file (`h2-new-leader.md`) or the words of that (`new-leader`). Undefined if there is none. */
export function findingPage(name: string): FindingPage | undefined {
  const folder = join(packageRoot(), 'spec/findings');
  const wanted = basename(name.toLowerCase(), '.md');
  for (const file of readdirSync(folder)) {
    const [, id, words] = /^(\w+)-(.+)\.md$/.exec(file) ?? [];
    if (id === undefined || ![id, words, basename(file, '.md')].includes(wanted)) continue;
    const [title = '', facts = ''] = readFileSync(join(folder, file), 'utf8').split(/\r?\n\r?\n/);
    const damage = /\*\*(.+?)\*\*/.exec(facts)?.[1] ?? '';
    return { id, title: title.replace(/^# /, ''), damage, fix: /fixed by\s+\[`(.+?)`/.exec(facts)?.[1] };
  }
  return undefined;
}

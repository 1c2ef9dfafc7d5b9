/** The committed and recorded configurations notice design mistakes in the models. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { configurationText } from '../../conformance/models/configuration.js';
import { configurations } from '../../conformance/models/configurations.js';
import { isLiveness, MODEL_NAMES, TLA_NAMES } from '../../conformance/models/models.js';
import { propertiesOf } from '../../conformance/models/properties.js';
import { checkedIn, configText, readConfig, type Config } from '../../conformance/models/tlc/config.js';
import { wordsOfResult } from '../../conformance/models/tlc/expected.js';
import { runOwnModel } from '../../conformance/models/tlc/run.js';
import { definitionOf } from '../../docs/book/code/tla-definitions.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withTlc, write } from '../support/with-tlc.js';
import { EDITS, EDITS_BY_ACTION, EDITS_BY_PROPERTY, type Edit } from './model-edits.js';

const root = packageRoot();
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

/** The operators that `Next` names, which begin with a capital letter and follow a colon or a disjunction. */
function actionsOf(module: string, name = 'Next'): string[] {
  const body = definitionOf(root, `tla/${module}.tla`, name).text.replace(/^.*?==/, '\\/');
  return [...body.matchAll(/(?::|\\\/) +([A-Z]\w+)/g)]
    .flatMap(([, action = '']) => action === 'Steps' ? actionsOf(module, action) : [action]);
}

/** The file that an edit changes, with its new text. */
function editedFile(module: string, { action, within = action, change: [text, replacement] }: Edit) {
  const definition = definitionOf(root, `tla/${module}.tla`, within);
  const parts = definition.text.split(text);
  if (parts.length !== 2) throw new Error(`${within}: expected "${text}" once, got it ${parts.length - 1} times`);
  return { [definition.module]: read(definition.module).replace(definition.text, () => parts.join(replacement)) };
}

/** The edit's configuration, cut down to the property that the edit breaks and, where that is enough, one call. */
function configOf(module: string, { config = module, result, retries }: Edit): Config {
  const recorded = configurations.find(({ name }) => name === config);
  const text = recorded === undefined ? read(`tla/${config}.cfg`) : configurationText(recorded);
  const committed = readConfig(retries === true ? text : text.replace('MaxCall = 2', 'MaxCall = 1'));
  if ('harmless' in result) return committed;
  const only = (directive: 'INVARIANT' | 'PROPERTY') =>
    [directive, (committed.get(directive) ?? []).filter((name) => name === result.breaks)] as const;
  return new Map([...committed, only('INVARIANT'), only('PROPERTY')]);
}

for (const [module, edits] of Object.entries(EDITS_BY_ACTION)) {
  test(`${module}: each action has an edit`, (t) => {
    t.deepEqual([...new Set(edits.map(({ action }) => action))].sort(), actionsOf(module).sort());
  });
}

for (const [module, edits] of Object.entries(EDITS_BY_PROPERTY)) {
  test(`${module}: an edit or a dropped rule breaks each safety property`, (t) => {
    const model = MODEL_NAMES.find((name) => name === module.toLowerCase())!;
    const byRules: string[] = configurations.filter((one) => one.model === model && one.dropped.length > 0)
      .flatMap(({ expects }) => typeof expects === 'object' ? [expects.breaks] : []);
    const byEdits = edits.flatMap(({ result }) => 'breaks' in result ? [result.breaks] : []);
    const safety = propertiesOf(model).filter((id) => !isLiveness(id));
    t.deepEqual(safety.filter((id) => !byRules.includes(id) && !byEdits.includes(TLA_NAMES[id])), []);
  });
}

for (const [module, edits] of Object.entries(EDITS)) {
  test(`${module}: each edit fits its text, and names a property of its configuration`, (t) => {
    for (const edit of edits) {
      t.notThrows(() => editedFile(module, edit));
      t.not(checkedIn(configOf(module, edit)).length, 0, edit.mistake);
    }
  });

  for (const edit of edits) {
    const { action, mistake, result } = edit;
    const expected = 'breaks' in result ? `breaks ${result.breaks}` : 'holds';
    withTlc(`${module}: if ${action} ${mistake}, it ${expected}`, async (t, folder) => {
      cpSync(join(root, 'tla'), join(folder, 'tla'), { recursive: true });
      write(folder, { ...editedFile(module, edit), 'edit.cfg': configText(configOf(module, edit)) });
      const run = { module: join(folder, `tla/${module}.tla`), config: join(folder, 'edit.cfg'), small: true };
      t.is(wordsOfResult(await runOwnModel(run)), expected);
    });
  }
}

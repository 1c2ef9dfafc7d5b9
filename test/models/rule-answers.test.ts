/** What `cutcheck model --drop` answers for each rule, compared with the record of the models. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { meaningOf } from '../../conformance/cli/lookup.js';
import { questionOf } from '../../conformance/cli/model-question.js';
import { modelsOf } from '../../conformance/models/clause-models.js';
import { configurationText, readableConfigurationText } from '../../conformance/models/configuration.js';
import { configurations } from '../../conformance/models/configurations.js';
import { MODEL_NAMES, MODULES } from '../../conformance/models/models.js';
import { TLA_NAMES } from '../../conformance/models/models.js';
import { checkedBy } from '../../conformance/models/properties.js';
import { inputHash, parseRecord } from '../../conformance/models/record.js';
import { evidenceOf, failingCommand, followUpsOf, whyItHolds } from '../../conformance/models/rule-evidence.js';
import { rulesRead } from '../../conformance/models/rules-read.js';
import { readConfig } from '../../conformance/models/tlc/config.js';
import { designs, MODELLED } from '../../spec/rule-switches.js';
import { modelSwitch, rules } from '../../spec/rules.js';

const read = (name: string) => readFileSync(join(MODULES, name), 'utf8');
const record = new Map(parseRecord(read('record.json')).map((row) => [row.name, row]));
const shown = MODELLED.filter((rule) => evidenceOf(rule) !== null);

/** The question of a command line, given without `cutcheck model`. */
function ask(line: string) {
  const [name = '', ...options] = line.split(' --');
  const values = (option: string) => options.find((one) => one.startsWith(`${option} `))?.split(' ').slice(1) ?? [];
  const [design] = values('design');
  const [property] = values('property');
  return questionOf(name, {
    drop: values('drop'), bound: values('bound'), ...design && { design }, ...property && { property },
  });
}

test('the command of each rule gives TLC the input of a recorded row that breaks its property', async (t) => {
  for (const rule of shown) {
    const { model, property } = evidenceOf(rule) ?? {};
    const row = record.get(`${model}/${rules[rule].base}-without-${rule}`);
    t.like(row, { comes_to: 'breaks', breaks: property }, rule);
    const command = failingCommand(rule) ?? '';
    t.is(inputHash(await ask(command.replace('cutcheck model ', ''))), row?.of ?? '', command);
    t.true(modelsOf(rules[rule].clause).some(({ commands }) => commands.some((one) => one.command === command)), rule);
  }
});

test('in every model that reads a rule, --drop checks the property of that rule', async (t) => {
  for (const model of MODEL_NAMES) {
    for (const rule of rulesRead(model).filter((one) => shown.includes(one))) {
      const design = designs.repaired.on.includes(rule) ? 'repaired' : rules[rule].base;
      const question = await ask(`${model} --design ${design} --drop ${rule}`);
      const checked = [question, ...followUpsOf(question)].flatMap(checkedBy);
      t.true(checked.includes(evidenceOf(rule)?.property ?? ''), `${model} without ${rule}`);
    }
  }
});

test('a search that holds without a rule says why', async (t) => {
  const why = async (line: string) => whyItHolds(await ask(line), []).join('\n');
  t.regex(await why('barrier --drop drain'), /is masked by .*base-a lacks \(.*append-behind-none.*\)\.\n/);
  t.regex(await why('barrier --drop drain'),
    /violation of I\d+:\n {2}cutcheck model cutover --design base-a --drop drain$/);
  t.regex(await why('keys --drop seals-after-own-term'), /is masked by one-key-change-at-a-time/);
  t.regex(await why('dispatch --drop strict-greater --bound crashes=0'), /needs other bounds/);
  t.regex(await why('barrier --drop source-exempt --property I2'), /protects gate-opens, which was not checked/);
  t.regex(await why('cutover --drop no-early-index'), /needs another initial state/);
});

test('a rule that no model shows gets the reason, and a check of the suite', async (t) => {
  const others = MODELLED.filter((rule) => !shown.includes(rule));
  t.is(others.length, 8);
  for (const rule of others) {
    const model = MODEL_NAMES.find((one) => rulesRead(one).includes(rule));
    const lines = whyItHolds(await ask(`${model} --drop ${rule}`), []).join('\n');
    t.true(lines.includes(`${rules[rule].models}`) && lines.includes(rules[rule].check.id), lines);
  }
  await t.throwsAsync(ask('barrier --drop bounded-hold'), { message: /no clock.*gate\/bounded-hold\// });
});

test('--drop refuses the name of a clause and lists its rules, unless a rule has that name', async (t) => {
  const message = /^.*: append-behind-none \(in .*cutover.*; one-cutover-entry .*; sealed-when-applied [^;]*$/;
  for (const name of ['append-rule', 'repair/append-rule']) await t.throwsAsync(ask(`cutover --drop ${name}`), { message });
  await t.throwsAsync(ask('keys --drop copies-apart'), { message: /random-first-count \(no model can drop it\)/ });
  await t.throwsAsync(ask('keys --drop big-endian'), { message: /base\/big-endian has no rule to drop/ });
  await t.throwsAsync(ask('cutover --drop repair/append-behind-none'), { message: /: append-behind-none \(/ });
  t.like(await ask('cutover --drop one-cutover-entry'), { dropped: ['one-cutover-entry'] });
});

test('assumptions.md lists exactly the rules that have no counterexample', (t) => {
  const listed = (heading: string) => {
    const section = read('assumptions.md').split('\n## ').find((text) => text.startsWith(heading)) ?? '';
    return [...section.matchAll(/^\|.*\|(.*)\|$/gm)].flatMap(([, cell = '']) => cell.match(/(?<=`)[\w-]+(?=`)/g) ?? []);
  };
  const unmodelled = Object.keys(rules).filter((rule) => !MODELLED.some((one) => one === rule));
  t.deepEqual(listed('Rules without a switch').sort(), unmodelled.sort());
  t.deepEqual(listed('Switches without').sort(), MODELLED.filter((rule) => !shown.includes(rule)).sort());
});

test('explain accepts every rule, switch, property and design that model prints', (t) => {
  for (const rule of MODELLED) {
    for (const name of [rule, modelSwitch(rule)]) t.true(meaningOf(name)?.includes(`rule ${rule}`), name);
  }
  for (const name of [...Object.entries(TLA_NAMES).flat(), ...Object.keys(designs)]) t.truthy(meaningOf(name), name);
});

test('the readable configuration has the lines of the hashed one, with bounds and properties first', (t) => {
  const lines = (text: string) => text.split('\n').filter((line) => !/^(\s*\\\*.*|CONSTANTS|)$/.test(line)).sort();
  for (const one of configurations) {
    t.deepEqual(lines(readableConfigurationText(one)), lines(configurationText(one)), one.name);
  }
  const barrier = read('Barrier.cfg');
  t.regex(barrier, /MaxTerm[^]*INVARIANT[^]*Rules for the barrier\n {2}GateUsers/);
  t.deepEqual(readConfig(barrier).get('PROPERTY'),
    ['AppliedInOrder', 'OnlyLeasesReplayed', 'CallSucceeds', 'GateOpens', 'CallerAnswered', 'CatchesUp']);
});

/** An adapter's author finds every type and every reason on the reference pages, without the JSON Schemas. */
import test from 'ava';
import { meaningOf } from '../../conformance/cli/lookup.js';
import { adminResponse, capabilityReport } from '../../conformance/protocol/admin-operations.js';
import { REMEMBERED } from '../../conformance/protocol/leader-operations.js';
import { MAX_DEPTH, MAX_LINE, MIN_LINE, PROTOCOL } from '../../conformance/protocol/messages.js';
import { CRASH_STATUS } from '../../conformance/protocol/operations.js';
import { reasons, type ReasonRow } from '../../spec/reasons.js';
import { formatsPage, reasonsPage } from '../tools/publish/look-up-pages.js';
import { protocolPage, racesPage } from '../tools/publish/protocol-page.js';

function undefinedTypes(page: string): string[] {
  const withoutSkeleton = page.replace(/^<!-- in the place of: .*\n```ts$[^]*?^```$/gm, '');
  const code = withoutSkeleton.match(/^```ts$[^]*?^```$/gm)?.join('\n').replace(/\/\/.*|"[^"]*"/g, '') ?? '';
  const used = new Set(code.match(/\b[A-Z]\w*/g));
  return [...used].filter((name) => !code.includes(`\n${name} =`));
}

const protocol = protocolPage();

test('the pages on the protocol and on the formats define every type that they use', (t) => {
  t.deepEqual(undefinedTypes(protocol), []);
  t.deepEqual(undefinedTypes(protocol + formatsPage()), []);
  t.deepEqual(undefinedTypes(protocol + racesPage()), ['StateReply'], 'the prose defines this one');
  t.deepEqual(undefinedTypes(protocol.replace('\nAdminNext =', '\n')), ['AdminNext']);
});

test('the page on the protocol assigns each field of an admin response to a call', (t) => {
  const table = /^\| call \| fields[^]*?\n\n/m.exec(protocol)?.[0] ?? '';
  const fields = Object.keys(adminResponse.shape).filter((name) => !Object.hasOwn(capabilityReport.shape, name));
  t.deepEqual(fields.filter((name) => !table.includes(`\`${name}\``)), []);
});

test('the prose on the protocol has the limits of the code', (t) => {
  const limits = [`version ${PROTOCOL.max} of`, `${MAX_LINE} bytes and ${MAX_DEPTH} levels`, `down to ${MIN_LINE} bytes`,
    `status ${CRASH_STATUS}`, `the last ${REMEMBERED} of each`];
  t.deepEqual(limits.filter((words) => !protocol.includes(words)), []);
});

test('a page on the protocol that has lost a generated part is refused', (t) => {
  t.throws(() => protocolPage(protocol.replace('<!-- generated: leader -->', '')), { message: /expected marks for .*leader/ });
});

test('explain gives the remedy of every reason and its error in elastickv, as the page on reasons says', (t) => {
  for (const [name, { remedy = '', error }] of Object.entries<ReasonRow>(reasons)) {
    const text = meaningOf(name)?.join(' ').replace(/\s+/g, ' ') ?? '';
    t.true(text.includes(remedy) && text.includes(error ?? name), `${name}: ${text}`);
  }
});

test('the page on reasons lists all of them in alphabetical order', (t) => {
  t.deepEqual([...reasonsPage().matchAll(/^\| `(.+?)`/gm)].map(([, name]) => name), Object.keys(reasons).sort());
});

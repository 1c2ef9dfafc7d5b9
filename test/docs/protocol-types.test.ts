/** An adapter's author finds every type and every reason on the reference pages, without the JSON Schemas. */
import test from 'ava';
import { adminResponse, capabilityReport } from '../../conformance/protocol/admin-operations.js';
import { reasons, type ReasonRow } from '../../spec/reasons.js';
import { formatsPage, reasonsPage } from '../tools/publish/look-up-pages.js';
import { protocolPage } from '../tools/publish/protocol-page.js';

function undefinedTypes(page: string): string[] {
  const code = page.match(/^```ts$[^]*?^```$/gm)?.join('\n').replace(/\/\/.*|"[^"]*"/g, '') ?? '';
  const used = new Set(code.match(/\b[A-Z]\w*/g));
  return [...used].filter((name) => !code.includes(`\n${name} =`));
}

const protocol = protocolPage();

test('the pages on the protocol and on the formats define every type that they use', (t) => {
  t.deepEqual(undefinedTypes(protocol), []);
  t.deepEqual(undefinedTypes(protocol + formatsPage()), []);
  t.deepEqual(undefinedTypes(protocol.replace('\nAdminNext =', '\n')), ['AdminNext']);
});

test('the page on the protocol assigns each field of an admin response to a call', (t) => {
  const table = /^\| call \| fields[^]*?\n\n/m.exec(protocol)?.[0] ?? '';
  const fields = Object.keys(adminResponse.shape).filter((name) => !Object.hasOwn(capabilityReport.shape, name));
  t.deepEqual(fields.filter((name) => !table.includes(`\`${name}\``)), []);
});

test('the page on reasons gives every remedy, and each long one once', (t) => {
  const page = reasonsPage();
  const [table = '', shared = ''] = page.split(/^## Shared remedies$|^### Replace a member$/m);
  const numbered = shared.replace(/\n +/g, ' ').trim().split('\n').map((line) => line.replace(/^\d+\. |\.$/g, ''));
  for (const [name, { remedy = '' }] of Object.entries<ReasonRow>(reasons)) {
    const cell = table.split('\n').find((row) => row.startsWith(`| \`${name}\``))!.split(' | ').at(-1)!.slice(0, -2);
    const text = numbered[Number(/^\[(\d+)\]/.exec(cell)?.[1]) - 1] ?? cell;
    const [start = '', link] = text.split('[');
    t.true(link === undefined ? remedy === text : remedy.startsWith(start), name);
  }
  t.is(page.split('remove-member", start').length, 2);
});

test('the page on reasons lists all of them in alphabetical order', (t) => {
  const [table = ''] = reasonsPage().split('## Errors in elastickv');
  t.deepEqual([...table.matchAll(/^\| `(.+?)`/gm)].map(([, name]) => name), Object.keys(reasons).sort());
});

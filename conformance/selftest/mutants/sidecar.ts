/** Mutants of the sidecar: its text, how it is read, the order of its checks, and the filling of a key store. */
import { edited, type Edit } from './edit.js';

const json = (text: string, instead: string): Edit => ['base/sidecar-json', text, instead];
const strict = (text: string, instead: string): Edit => ['base/strict-json', text, instead];
const written = (text: string, instead: string): Edit => ['base/sidecar-text', text, instead];
const state = (text: string, instead: string): Edit => ['base/sidecar', text, instead];
const throughDouble = (member: string): Edit =>
  json(`reader.integer(document, '${member}', U64)`, `BigInt.asUintN(64, BigInt(Number(reader.integer(document, '${member}', U64))))`);

export const sidecarMutants = edited({ format: 'sidecar' }, [
  // JSON
  ['sidecar-number-through-double', 'base/sidecar-u64', 'reads indexes as floating-point numbers',
    throughDouble('raft_applied_index'), throughDouble('storage_envelope_cutover_index'), throughDouble('raft_envelope_cutover_index')],
  ['sidecar-number-forms-accepted', 'base/sidecar-u64', 'accepts 10.0 and 1e3 as whole numbers',
    json('const raw = this.#text.slice(node.range[0], node.range[1]);', 'const found = this.#text.slice(node.range[0], node.range[1]); const raw = /^[0-9]+(?:[.]0+|e[0-9]+)$/.test(found) ? String(Number(found)) : found;')],
  ['sidecar-number-for-boolean', 'base/sidecar-types', 'accepts 1 for true', json("return node.type === 'Boolean'", "if (node.type === 'Number') return node.value === 1; return node.type === 'Boolean'")],
  ['sidecar-version-1-members-dropped', 'base/sidecar-versions', 'ignores the member in version 1 that is new in version 2',
    json("reader.integer(document, 'storage_envelope_cutover_index', U64)", "(reader.integer(document, 'version', I64) === 1n ? 0n : reader.integer(document, 'storage_envelope_cutover_index', U64))")],
  ['sidecar-null-keys-as-empty', 'base/sidecar-defaults', 'treats missing keys as an empty map', json("readKeys(reader, document.get('keys'))", "readKeys(reader, document.get('keys')) ?? new Map()")],
  ['sidecar-text-after-value-ignored', 'base/sidecar-json-syntax', 'ignores text after the JSON value',
    strict('const text = decodeUtf8(file);', "const whole = decodeUtf8(file); const text = whole.slice(0, whole.lastIndexOf('}') + 1) || whole;")],
  ['sidecar-base64-unpadded-accepted', 'base/sidecar-base64', 'accepts base64 without padding', json('written === text', "written.replace(/=+$/, '') === text.replace(/=+$/, '')")],
  // This mutant reads the document without a check. It must not keep the result for later reads, because correct code would find it there.
  ['sidecar-repeated-names-last-wins', 'base/sidecar-json', 'declares that it refuses repeated members, and accepts the last one', strict('names.has(name)', 'false'), strict('recent.unshift(read);', '')],
  // Text
  ['sidecar-keys-sorted-by-number', 'base/sidecar-text', 'sorts the keys by number instead of by text', written('a < b ? -1 : 1', 'Number(a) - Number(b)')],
  ['sidecar-line-break-at-end', 'base/sidecar-text', 'ends the text with a line break', written("'}',\n  ].join", "'}\\n',\n  ].join")],
  ['sidecar-html-unescaped', 'base/sidecar-escapes', 'writes <, > and & without escaping them', written('[<>&', '[')],
  ['sidecar-version-kept', 'base/sidecar-written-version', 'writes the version of the state that it is given, instead of the current one', written('${SIDECAR_VERSIONS.last}', '${state.version}')],
  ['sidecar-written-unchecked', 'base/sidecar-write-checks', 'writes any state without checking it', written('checkSidecarEntries(state.keys);', ''), written('checkSidecarActive(state);', '')],
  // Checks
  ['sidecar-version-3-accepted', 'base/sidecar-versions', 'accepts version 3', state('version > SIDECAR_VERSIONS.last', 'version > 3')],
  ['sidecar-leading-zeros-refused', 'base/sidecar-key-ids', 'refuses key ids with leading zeros', state('/^[0-9]+$/', '/^(?:0+|[1-9][0-9]*)$/')],
  ['sidecar-key-ids-trimmed', 'base/sidecar-key-ids', 'ignores signs and spaces around a key id',
    state("const clause = 'base/sidecar-key-ids';", "const clause = 'base/sidecar-key-ids'; name = name.trim().replace(/^[+]/, '');")],
  ['sidecar-purpose-any-case', 'base/sidecar-purposes', 'ignores upper and lower case in a purpose',
    state("purpose !== 'storage' && purpose !== 'raft'", "!['storage', 'raft'].includes(purpose.toLowerCase())")],
  ['sidecar-active-before-entries', 'base/sidecar-check-order', 'checks the active key ids before the keys', state('checkSidecarEntries(state.keys);', 'checkSidecarActive(state); checkSidecarEntries(state.keys);')],
  ['sidecar-purpose-before-id', 'base/sidecar-check-order', 'checks the purpose of a key before its id',
    state('for (const [name, entry] of keys ?? []) {', 'for (const entry of keys?.values() ?? []) checkSidecarPurpose(entry.purpose); for (const [name, entry] of keys ?? []) {')],
  ['sidecar-raft-before-storage', 'base/sidecar-active', 'checks the active Raft key id before the storage key id', state("of ['storage', 'raft'] as const", "of ['raft', 'storage']")],
  ['sidecar-active-by-number', 'base/sidecar-active', 'accepts a key id with leading zeros as that of the active key',
    state('keys?.get(`${id}`)', '[...keys ?? []].find(([name]) => Number(name) === id)?.[1]')],
  ['sidecar-hydrate-skips-empty', 'base/sidecar-hydrate', 'skips keys without a wrapped key instead of refusing them',
    ['base/sidecar-hydrate', 'const dek = kek.unwrap(', 'if (wrapped === null || wrapped.length === 0) continue; const dek = kek.unwrap(']],
]);

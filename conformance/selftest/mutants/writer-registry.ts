/** Mutants of the writer registry. */
import { edited, type Edit } from './edit.js';

const registry = (text: string, instead: string): Edit => ['base/writer-registry', text, instead];
const preRegistration = (text: string, instead: string): Edit => ['base/pre-registration', text, instead];

export const writerRegistryMutants = edited({ format: 'writer-registry' }, [
  ['registry-key-node-id-little-endian', 'base/registry-key', 'writes and reads the node_id16 of a row key little-endian',
    registry('u16be(nodeId16)', 'u16be(nodeId16).reverse()'), registry('fields.getUint16(separatorAt + 1)', 'fields.getUint16(separatorAt + 1, true)')],
  ['registry-prefix-dek-id-little-endian', 'base/registry-prefix', 'writes the dek_id of the prefix little-endian', registry('u32be(dekId)', 'u32be(dekId).reverse()')],
  ['registry-separator-unchecked', 'base/registry-key-checks', 'accepts any byte as the separator of a row key', registry('key[separatorAt] !== SEPARATOR', 'false')],
  ['registry-key-suffix-accepted', 'base/registry-key-checks', 'accepts a longer key that begins like a row key', registry('key.length !== KEY_LENGTH', 'key.length < KEY_LENGTH')],
  ['registry-epochs-swapped', 'base/registry-value', 'puts last seen before first seen', registry('u16be(firstSeen), u16be(lastSeen)', 'u16be(lastSeen), u16be(firstSeen)'),
    registry('fields.getUint16(8) as LocalEpoch, lastSeen: fields.getUint16(10)', 'fields.getUint16(10) as LocalEpoch, lastSeen: fields.getUint16(8)')],
  ['registry-value-longer-accepted', 'base/registry-value-checks', 'ignores extra bytes at the end of a row value', registry('value.length !== VALUE_LENGTH', 'value.length < VALUE_LENGTH')],
  ['registry-value-order-checked', 'base/registry-value-checks', 'refuses a row whose first seen is above its last seen',
    registry('value.length !== VALUE_LENGTH', 'value.length !== VALUE_LENGTH || view(value).getUint16(8) > view(value).getUint16(10)')],
  ['registry-node-id16-high-bits', 'base/node-id16', 'uses the high 16 bits of a node id instead of the low ones', ['base/ids', 'Number(id & 0xffffn)', 'Number(id >> 48n)']],
  ['registration-epoch-before-node', 'base/registration-cases', 'compares the epoch of a registration before the node id',
    registry('if (row.fullNodeId !== fullNodeId)', "if (localEpoch === row.lastSeen) return { effect: 'done' }; if (row.fullNodeId !== fullNodeId)")],
  ['registration-repeat-writes', 'base/registration-cases', 'writes the registry row again for a repeated registration', registry("return { effect: 'done' };", "return { effect: 'raise', row };")],
  ['registration-moves-first-seen', 'base/registration-cases', 'changes "first seen" together with "last seen"', registry('{ ...row, lastSeen: localEpoch }', '{ ...row, firstSeen: localEpoch, lastSeen: localEpoch }')],
  ['registration-equal-epoch-refused', 'base/registration-cases', 'refuses a registration with the epoch of its registry row', registry('localEpoch === row.lastSeen', 'false')],
  ['pre-registration-storage-alone', 'base/pre-registration', 'checks only the registry row of the storage key before it adds a member',
    preRegistration('sidecar?.read()?.active.raft ?? 0', '0')],
  ['pre-registration-sidecar-first', 'base/pre-registration', 'reads the sidecar before it checks the registry row of the storage key',
    preRegistration('if (storageKey === null) return;', 'sidecar?.read(); if (storageKey === null) return;')],
  ['pre-registration-any-row', 'base/pre-registration', 'accepts a registry row of another node with the same low 16 bits', preRegistration('row.fullNodeId !== fullNodeId', 'false')],
]);

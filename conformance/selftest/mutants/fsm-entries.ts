/** Mutants of the encryption entries. */
import { edited, type Edit } from './edit.js';

const codec = (text: string, instead: string): Edit => ['base/fsm-entries', text, instead];
const malformed = "refuse('wire-malformed', { clause, field: 'purpose', expected: 'that of the sub-tag', got: 'the other' });";

export const fsmEntriesMutants = edited({ format: 'fsm-entries' }, [
  ['writer-row-epoch-before-node-id', 'base/bootstrap-layout', 'puts the epoch of a writer before its node id',
    codec('concat(u32be(dekId), u64be(fullNodeId), u16be(localEpoch))', 'concat(u32be(dekId), u16be(localEpoch), u64be(fullNodeId))'),
    codec('getBigUint64(4) as FullNodeId, localEpoch: fields.getUint16(12)', 'getBigUint64(6) as FullNodeId, localEpoch: fields.getUint16(4)')],
  ['registration-version-before-length', 'base/registration-checks', 'checks the version of a registration before its length',
    codec('if (body.length !== REGISTRATION_LENGTH)', 'if (body.length > 0) checkVersion(clause, body[0]); if (body.length !== REGISTRATION_LENGTH)')],
  ['registration-trailing-accepted', 'base/registration-checks', 'ignores extra bytes at the end of a registration', codec('body.length !== REGISTRATION_LENGTH', 'body.length < REGISTRATION_LENGTH')],
  ['bootstrap-trailing-accepted', 'base/bootstrap-checks', 'ignores extra bytes at the end of a bootstrap', codec('// 6. Bytes after the rows.\n  fields.end();', '')],
  ['bootstrap-version-after-the-rest', 'base/bootstrap-checks', 'checks the version of a bootstrap after everything else',
    codec("checkVersion('base/bootstrap-checks', fields.u8('version'));", "const version = fields.u8('version');"),
    codec('return { storageDekId, wrappedStorage', "checkVersion('base/bootstrap-checks', version); return { storageDekId, wrappedStorage")],
  ['bootstrap-row-cap-one-less', 'base/bootstrap-row-cap', 'refuses a bootstrap with exactly 16384 registry rows', codec('count > ROW_CAP', 'count >= ROW_CAP')],
  ['bootstrap-row-cap-one-more', 'base/bootstrap-row-cap', 'accepts a bootstrap with 16385 registry rows', codec('count > ROW_CAP', 'count > ROW_CAP + 1')],
  ['rotation-proposer-before-wrapped-key', 'base/rotation-layout', 'puts the proposer before the wrapped key',
    codec('u32be(entry.wrapped.length), entry.wrapped, encodeWriterRow(entry.proposer)', 'encodeWriterRow(entry.proposer), u32be(entry.wrapped.length), entry.wrapped')],
  ['rotation-trailing-accepted', 'base/rotation-checks', 'ignores extra bytes at the end of a rotation', codec('// 8. Bytes after the row.\n  fields.end();', '')],
  ['rotation-any-purpose', 'base/rotation-checks', 'accepts a rotation with any purpose', codec('!Object.values<number>(PURPOSE).includes(purpose)', 'false')],
  ['rotation-purpose-tied', 'base/rotation-checks', 'refuses a cutover entry with a wrong purpose when it decodes it, not when it applies it',
    codec('return { subTag, dekId, purpose, wrapped, proposer };', `if (subTag !== SUB_TAG.rotateDek && purpose !== subTag - 3) ${malformed} return { subTag, dekId, purpose, wrapped, proposer };`)],
  ['rotation-rewrap-accepted', 'base/rotation-sub-tags', 'accepts the reserved sub-tag 02', codec('!Object.values<number>(SUB_TAG)', 'subTag !== 0x02 && !Object.values(SUB_TAG)')],
  ['rotation-sub-tag-after-the-rest', 'base/rotation-sub-tags', 'checks the sub-tag after everything else',
    codec("const subTag = fields.u8('sub-tag');", `const subTag = fields.u8('sub-tag');
  if (!Object.values(SUB_TAG).includes(subTag)) decodeRotation(body.with(1, 0x01));`)],
]);

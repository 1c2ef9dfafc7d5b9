/** Mutants of the snapshot header and token. */
import { edited, type Edit } from './edit.js';

const header = (text: string, instead: string): Edit => ['base/snapshot-header', text, instead];
const token = (text: string, instead: string): Edit => ['base/snapshot-container', text, instead];
const cut = "refuse('stream-truncated', { clause: 'base/snapshot-header-cut', field: 'header', expected: 'more bytes', got: 'fewer' });";
const magic = 'const magic = stream.peek(MAGIC_LENGTH);';

export const snapshotHeaderMutants = edited({ format: 'snapshot-header' }, [
  ['snapshot-cutover-before-ceiling', 'base/snapshot-header-layout', 'swaps lease ceiling and cutover in a version 2 header',
    header('fields.getBigUint64(0) as Millis, cutover: fields.getBigUint64(8)', 'fields.getBigUint64(8) as Millis, cutover: fields.getBigUint64(0)')],
  ['snapshot-extension-left-in-stream', 'base/snapshot-header-layout', 'does not read the extension bytes of version 2, so the store gets them',
    header("exactly(stream, length, 'fields')", "exactly(stream, stream.peek(length).length < length ? length : V2_FIELDS_LENGTH, 'fields')")],
  ['snapshot-short-prefix-refused', 'base/snapshot-peek', 'refuses a stream that ends inside the first eight bytes',
    header(magic, `${magic} if (magic.length > 0 && magic.length < MAGIC_LENGTH && equal(magic, MAGIC.subarray(0, magic.length))) ${cut}`)],
  ['snapshot-peek-takes', 'base/snapshot-peek', 'removes the first eight bytes from a stream without a header', header('MAGIC)) return NO_HEADER;', 'MAGIC)) { stream.take(MAGIC_LENGTH); return NO_HEADER; }')],
  ['snapshot-length-limit-1023', 'base/snapshot-header-length', 'refuses a version 2 length of 1024', header('length > V2_LENGTH_LIMIT', 'length >= V2_LENGTH_LIMIT')],
  ['snapshot-length-after-fields', 'base/snapshot-header-length', 'reads as many bytes as the header says before it checks the length',
    header('if (length < V2_FIELDS_LENGTH', `if (stream.peek(length).length < length) ${cut} if (length < V2_FIELDS_LENGTH`)],
  ['snapshot-unknown-magic-headerless', 'base/snapshot-header-magic', 'treats an unknown version as a stream without a header',
    header("return refuse('snapshot-header-magic'", "return NO_HEADER; return refuse('snapshot-header-magic'")],
  ['snapshot-cut-header-headerless', 'base/snapshot-header-cut', 'treats a truncated header as a stream without a header',
    header(magic, `if (!stream.tried) {
    stream.tried = true;
    try {
      return readSnapshotHeader(stream);
    } catch (error) {
      if (error.clause !== 'base/snapshot-header-cut') throw error;
      return NO_HEADER;
    }
  }
  ${magic}`)],
  ['snapshot-failure-taken-for-end', 'base/snapshot-source-failure', 'treats a read error as the end of the stream', ['base/peekable-source', "return refuse('source-failure'", "return new Uint8Array(); return refuse('source-failure'"]],
  ['snapshot-reads-ahead', 'base/snapshot-source-failure', 'reads past the header, and fails at a later read error', header(magic, `stream.peek(V2_LENGTH_LIMIT); ${magic}`)],
  ['token-version-ignored', 'base/snapshot-token', 'accepts a token of any version', token('data[MAGIC.length] !== VERSION', 'false')],
  ['token-test-by-magic-alone', 'base/snapshot-token-test', 'accepts bytes of any length that begin with EKVT as a token',
    token('data.length === TOKEN_LENGTH && equal(', 'equal('), token('!isSnapshotToken(data)', 'data.length !== TOKEN_LENGTH || !isSnapshotToken(data)')],
  ['snapshot-writer-falls-back', 'base/snapshot-header-writer', 'writes version 1 again when the cutover it is given goes back to 0', header('current === 0n ? remembered : current', 'current')],
  ['snapshot-writer-keeps-largest', 'base/snapshot-header-writer', 'writes the largest cutover that it was given, and not the last one',
    header('current === 0n ? remembered : current', 'current > remembered ? current : remembered')],
  ['snapshot-restore-lowers-ceiling', 'base/snapshot-restore', 'lowers the lease ceiling to that of the header', header('raiseCeiling(before.ceiling, header.ceiling)', 'header.ceiling')],
  ['snapshot-restore-keeps-cutover', 'base/snapshot-restore', 'keeps the earlier cutover if the header has none',
    header('cutover: header.cutover })', 'cutover: header.cutover === 0n ? before.cutover : header.cutover })')],
]);

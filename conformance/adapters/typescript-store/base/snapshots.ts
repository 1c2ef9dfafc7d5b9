/** Snapshots and compaction. Since Stage 8a, a snapshot's header carries the cutover index. */
import { Halted, type Members } from '#kit/serve';
import { concat } from 'cutcheck/base/bytes';
import { raftIndex } from 'cutcheck/base/ids';
import { PeekableSource } from 'cutcheck/base/peekable-source';
import * as headers from 'cutcheck/base/snapshot-header';
import { decodeRecord, encodeRecord } from './disk.js';
import { StoreError } from './errors.js';
import { DEFAULTS } from './formats.js';
import type { Node } from './node.js';
import type { StoredState } from './state-machine.js';

function currentHeader({ fsm, encryption }: Node): headers.SnapshotHeader {
  // After a crash the sidecar can have a cutover that the state has not applied yet.
  const recorded = encryption.raftEnvelopeCutoverIndex;
  const cutover = recorded <= fsm.applied ? recorded : raftIndex(0n);
  return { ceiling: fsm.state.ceiling, cutover };
}

export function snapshotHeader(node: Node): Uint8Array {
  const { cutover, ceiling } = currentHeader(node);
  return headers.writeSnapshotHeader(DEFAULTS, raftIndex(0n), cutover, ceiling).header;
}

export function takeSnapshot(node: Node): object {
  const { fsm, log } = node;
  const data = concat(snapshotHeader(node), encodeRecord(fsm.state));
  return { index: fsm.applied, term: log.termAt(fsm.applied), data };
}

export function compact(node: Node): object {
  const { fsm, log } = node;
  fsm.save({ ...fsm.state, snapshot: currentHeader(node) });
  log.compact(fsm.applied, log.termAt(fsm.applied));
  fsm.lease = fsm.state.ceiling; // Leases that this run has not replayed are gone from the log now.
  return { through: fsm.applied };
}

export function installSnapshot({ disk, fsm, log, encryption }: Node, args: Members): object {
  const index = raftIndex(BigInt(String(args['index'])));
  const { header, body } = splitSnapshot(Buffer.from(String(args['data']), 'hex'));
  if (index <= fsm.applied) {
    throw new StoreError('snapshot-old', `expected an index above ${fsm.applied}, got ${index}`);
  }
  const state = decodeRecord<StoredState>(body);
  if (state?.applied !== index) {
    throw new StoreError('snapshot-body', `expected the state at ${index}; send it again`);
  }

  const current = { ceiling: fsm.state.ceiling, cutover: fsm.snapshotHeader.cutover };
  const snapshot = headers.restoreSnapshotHeader(DEFAULTS, current, header);
  const term = BigInt(String(args['term']));
  try {
    if (header.cutover !== 0n) {
      disk.sidecar.write({ ...encryption.sidecar, raftEnvelopeCutover: header.cutover });
    }
    // The log keeps its entries until the state that replaces them is durable.
    fsm.save({ ...state, ceiling: snapshot.ceiling, snapshot, installed: { index, term } });
    log.compact(index, term);
  } catch (cause) {
    // Log and state may not fit until the next start.
    throw new Halted(['store-failure'], fsm.applied + 1n, [], { cause });
  }
  fsm.lease = snapshot.ceiling;
  return { applied: index };
}

function splitSnapshot(data: Uint8Array): { header: headers.SnapshotHeader; body: Uint8Array } {
  let offset = 0;
  const source = new PeekableSource({
    read(length) {
      const chunk = data.subarray(offset, offset + length);
      offset += chunk.length;
      return chunk;
    },
  });
  const header = headers.readSnapshotHeader(source);
  return { header, body: data.subarray(source.consumed) };
}

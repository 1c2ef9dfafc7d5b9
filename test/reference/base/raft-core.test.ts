/** The raft core as a port: the module is what its sources give, and three cores replicate entries, give the leadership away and change their members. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../../spec/common/package-root.js';
import { decodeMembers, encodeMembers } from '../../../src/ports/raft-core-members.js';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import type { CoreEntry, RaftCore } from '../../../src/ports/raft-core.js';
import { random } from '../../support/replica-logs.js';

const FOLDER = join(packageRoot(), 'src/ports/raft-core');

test('module and sources are those of the last build; if not, run src/ports/raft-core/build.sh', (t) => {
  const sums = readFileSync(join(FOLDER, 'SHA256SUMS'), 'utf8').trim().split('\n').map((line) => line.split('  '));
  t.deepEqual(sums.map(([, file]) => file), ['Cargo.toml', 'build.sh', 'rust-toolchain.toml', 'src/lib.rs', 'raft_core.wasm']);
  for (const [sum = '', file = ''] of sums) t.is(createHash('sha256').update(readFileSync(join(FOLDER, file))).digest('hex'), sum, file);
});

test('members are read as they were written, whatever their ids', (t) => {
  const members = { voters: [1n, 0xffff_ffff_ffff_ffffn, 300n], learners: [127n, 128n] };
  t.deepEqual(decodeMembers(encodeMembers(members)), members);
  t.deepEqual(decodeMembers(new Uint8Array()), { voters: [], learners: [] });
});

/** Cores whose logs are lists, and which hear each other at once. */
class Cores {
  readonly cores = new Map<bigint, RaftCore>();
  readonly logs = new Map<bigint, CoreEntry[]>();
  readonly applied = new Map<bigint, string[]>();
  members = new Uint8Array();

  constructor(ids: readonly bigint[]) {
    const members = encodeMembers({ voters: ids, learners: [] });
    for (const id of ids) this.add(id, members);
  }

  add(id: bigint, members: Uint8Array): void {
    const nothing = { index: 0n, term: 0n, members, data: new Uint8Array() };
    this.logs.set(id, []);
    this.applied.set(id, []);
    this.cores.set(id, bundledCore(
      { id, electionTicks: 10, heartbeatTicks: 1, hard: { term: 0n, vote: 0n, commit: 0n }, snapshot: nothing, applied: 0n, last: 0n, terms: [], changes: [] }, { random, tell: () => {} },
    ));
  }

  get leader(): RaftCore | undefined {
    return [...this.cores.values()].find(({ status }) => status.role === 'leader');
  }

  settle(): void {
    for (let quiet = false; !quiet;) {
      quiet = true;
      for (const [id, core] of this.cores) {
        for (let work = core.work(); work !== null; work = core.work()) {
          quiet = false;
          const log = this.logs.get(id) ?? [];
          if (work.entries[0] !== undefined) log.splice(Number(work.entries[0].index) - 1, Infinity, ...work.entries);
          core.persisted(work.number);
          for (const { to, data } of work.messages) this.cores.get(to)?.step(data);
          if (work.committed === null) continue;
          for (const entry of log.slice(Number(work.committed.from) - 1, Number(work.committed.to))) {
            if (entry.kind !== 'normal') this.members = Uint8Array.from(core.applyChange(entry));
            else if (entry.data.length > 0) this.applied.get(id)?.push(Buffer.from(entry.data).toString());
          }
          core.applied(work.committed.to);
        }
      }
    }
  }

  until(holds: () => boolean): void {
    for (let ticks = 0; !holds(); ticks += 1) {
      if (ticks > 200) throw new Error('waited in vain');
      for (const core of this.cores.values()) core.tick();
      this.settle();
    }
  }
}

test('a change that would leave no voter has no effect', (t) => {
  const group = new Cores([1n]);
  group.until(() => group.leader !== undefined);
  t.is(group.leader?.proposeChange([{ id: 1n, becomes: 'gone' }]), 2n);
  t.is(group.leader?.propose(Buffer.from('goes on')), 3n);
  group.settle();
  t.deepEqual([decodeMembers(group.members), group.applied.get(1n)], [{ voters: [1n], learners: [] }, ['goes on']]);
});

test('three cores elect a leader, apply the same, and take a new member', (t) => {
  const group = new Cores([1n, 2n, 3n]);
  group.until(() => group.leader !== undefined);
  const { leader } = group;
  // Longer than what the border between the two sides has room for at first.
  const long = 'x'.repeat(100_000);
  t.is(leader?.propose(Buffer.from(long)), 2n);
  t.is(leader?.propose(Buffer.from('b')), 3n);
  group.settle();
  t.deepEqual([...group.applied.values()], Array.from({ length: 3 }, () => [long, 'b']));
  t.is([...group.cores.values()].find((core) => core !== leader)?.propose(Buffer.from('c')), null);

  group.add(4n, encodeMembers({ voters: [1n, 2n, 3n], learners: [] }));
  t.is(leader?.proposeChange([{ id: 4n, becomes: 'learner' }]), 4n);
  group.until(() => group.applied.get(4n)?.length === 2);
  t.deepEqual(decodeMembers(group.members), { voters: [1n, 2n, 3n], learners: [4n] });

  const next = [1n, 2n, 3n].find((id) => group.cores.get(id) !== leader) ?? 0n;
  leader?.transfer(next);
  group.settle();
  t.is(group.leader, group.cores.get(next));
});

test('a leader takes no proposal from a peer, and none while it transfers its leadership', (t) => {
  const group = new Cores([1n, 2n, 3n]);
  group.until(() => group.leader !== undefined);
  const leader = group.leader ?? t.fail();
  // MsgPropose, with one entry of one byte.
  t.false(leader.step(Uint8Array.of(0x08, 2, 0x3a, 3, 0x22, 1, 7)));
  t.is(leader.status.last, 1n);
  leader.transfer(leader.status.leader === 1n ? 2n : 1n);
  t.is(leader.propose(Buffer.from('a')), null);
});

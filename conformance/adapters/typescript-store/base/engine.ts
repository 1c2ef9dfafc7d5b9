/** The leader's side of the Raft engine: it proposes entries, and hands back their responses. */
import { Unknown } from '#kit/invocation';
import type { Raft } from '#kit/leader';
import type { Entry } from '#kit/replica';
import { proposalId } from 'cutcheck/base/ids';
import { encodeProposal } from 'cutcheck/base/proposal-envelope';
import { StoreError } from './errors.js';
import { decodeProposalEnvelope } from './formats.js';
import type { Response } from './state-machine.js';

/** An entry in this leader's log. */
export interface Proposal {
  /** Resolves when it is applied here. Throws `Unknown` if the term or the signal ends first. */
  applied(signal?: AbortSignal): Promise<Response>;
}

interface Leadership {
  readonly term: bigint;
  /** Aborts when the term ends. */
  readonly controller: AbortController;
  /** The callers that wait for a response, by proposal id. */
  readonly waiting: Map<bigint, (response: Response) => void>;
}

export class Engine {
  private leadership: Leadership | null = null;
  private leader: string | null = null;
  private lastProposalId = 0n;

  constructor(private readonly raft: Raft) {}

  lead(term: bigint): void {
    this.leadership = { term, controller: new AbortController(), waiting: new Map() };
  }

  follow(leader: string | null): void {
    this.leader = leader;
    this.leadership?.controller.abort(this.notLeader());
    this.leadership = null;
  }

  checkLeads(): Leadership {
    if (this.leadership === null) throw this.notLeader();
    return this.leadership;
  }

  /** Puts the payload into a proposal envelope, and resolves once that is in the log. */
  async propose(payload: Uint8Array, signal: AbortSignal): Promise<Proposal> {
    const { waiting } = this.checkLeads();
    this.lastProposalId += 1n;
    const id = proposalId(this.lastProposalId);
    const { index } = await this.raft.propose(encodeProposal({ id, payload }), signal);

    const response = new Promise<Response>((resolve) => waiting.set(id, resolve));
    return {
      applied: (signal) => this.whileLeading(response, signal).catch((cause: unknown) => {
        throw new Unknown(`entry ${index} is in the log, and may still commit`, { cause });
      }),
    };
  }

  /** Wakes the caller that proposed an applied entry. Ids are unique only within a term. */
  resolveProposal(entry: Entry, response: Response): void {
    const id = decodeProposalEnvelope(entry.data)?.id;
    if (id === undefined || entry.term !== this.leadership?.term) return;
    this.leadership.waiting.get(id)?.(response);
    this.leadership.waiting.delete(id);
  }

  /** Waits for a promise, but throws as soon as the term ends or the signal aborts. */
  async whileLeading<Value>(promise: Promise<Value>, signal?: AbortSignal): Promise<Value> {
    const termEnd = this.checkLeads().controller.signal;
    const stop = signal === undefined ? termEnd : AbortSignal.any([termEnd, signal]);
    stop.throwIfAborted();
    return new Promise((resolve, reject) => {
      stop.addEventListener('abort', () => reject(stop.reason));
      promise.then(resolve, reject);
    });
  }

  private notLeader(): StoreError {
    return new StoreError('not-leader', `call the leader, ${this.leader ?? 'once there is one'}`);
  }
}

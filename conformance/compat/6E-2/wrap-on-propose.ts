/** `cutcheck/6E-2/wrap-on-propose` as released: a wrapper took the record of operations first. */
import { checkCutoverKey } from '../../../src/6E-2/start-up.js';
import { concat, equal } from '../../../src/base/bytes.js';
import { refuse } from '../../../src/base/errors.js';
import { encodeRegistration, registrationPayload } from '../../../src/base/fsm-entries.js';
import { narrowNodeId, type KeyId, type RaftIndex } from '../../../src/base/ids.js';
import type { KeyStore } from '../../../src/base/key-store.js';
import * as now from '../../../src/6E-2/proposal-wrapper.js';
import type { WrapperParts } from '../parts.js';

export * from '../../../src/6E-2/proposal-wrapper.js';
export type { WrapperParts } from '../parts.js';
export { switchStays } from '../../adapters/reference/designs/as-proposed.js';
export const mayWrap = (registered: boolean, payload: Uint8Array, ownRegistration: Uint8Array): boolean => registered || equal(payload, ownRegistration);
/** Then a node without a cipher gave an empty key store. */
export interface Wrapping extends now.Wrapping { readonly keys: KeyStore }

type Made = readonly [WrapperParts, Wrapping];
/** Not private fields: with those, a wrapper of the reference would no longer be of the exported type. */
const madeWith = new WeakMap<object, Made>();
const partsOf = (wrapper: object): Made => madeWith.get(wrapper) as Made;

export class ProposalWrapper extends now.ProposalWrapper {
  constructor(given: WrapperParts, wrapping: Wrapping) {
    const defaults = { narrowNodeId, encodeRegistration, checkInstall: now.checkInstall, checkCutoverKey, mayWrap };
    const parts = { ...defaults, ...given, raftWrap: given.raftWrap, nonceFactory: given.nonceFactory };
    const active = { storage: 0 as KeyId, raft: wrapping.raftKey };
    parts.checkCutoverKey({ raftEnvelopeCutover: wrapping.cutover, active });
    const nodeId16 = parts.narrowNodeId(wrapping.nodeId);
    super({ ...parts, nonceFactory: (pin, consumed) => parts.nonceFactory({ ...pin, nodeId16 }, consumed) }, wrapping);
    madeWith.set(this, [parts, wrapping]);
  }

  override wrap(payload: Uint8Array): Uint8Array {
    if (this.cutover === 0n) return payload;
    const [parts, { nodeId, raftEpoch }] = partsOf(this);
    const row = { dekId: this.raftKey, fullNodeId: nodeId, localEpoch: raftEpoch };
    const own = concat(registrationPayload(row).subarray(0, 1), parts.encodeRegistration(row));
    if (parts.mayWrap(this.isRegistered(this.raftKey), payload, own)) return this.seal(this.raftKey, payload);
    const expected = `the registration for key ${row.dekId} and epoch ${row.localEpoch}`;
    return refuse('writer-not-registered', {
      clause: '6E-2/writer-registered', field: 'payload', expected, got: 'another payload',
    });
  }

  override install(cutover: RaftIndex, raftKey: KeyId): void {
    partsOf(this)[0].checkInstall(cutover, raftKey);
    super.install(cutover, raftKey);
  }
}
export const proposalWrapper = (parts: WrapperParts, wrapping: Wrapping): ProposalWrapper => new ProposalWrapper(parts, wrapping);

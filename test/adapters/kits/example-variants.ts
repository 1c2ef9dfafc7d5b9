/** Correct variants of the TypeScript example. Each wraps its store, and they can be combined. */
import type { Edit } from '../../support/stores.js';

/** Each variant is the body of a function of `store` and `place` that returns the methods to replace. */
export const wrappedIn = (...variants: readonly string[]): Edit => ['adapter.js', 'open: openStore,', `
  async open(place) {
    const { Refused } = await import('#kit/serve');
    const isUser = (caller) => /write|lease/.test(caller);
    let store = openStore(place);
    ${variants.map((variant) => `store = { ...store, ...((store) => { ${variant} })(store) };`).join('\n')}
    return store;
  },`];

/** The gate counts a write, which then waits until all earlier ones have returned. */
export const MUTEX_AFTER_THE_GATE: Edit = ['6E-2/intake-gate.js', 'const proposal = propose();', `
  const proposal = source === 'user' ? (this.lastWrite ?? Promise.resolve()).then(propose) : propose();
  if (source === 'user') this.lastWrite = proposal.catch(() => {});`];

export const MUTEX_BEFORE_THE_GATE = `
  let lastWrite = Promise.resolve();
  return {
    propose(caller, payload, signal) {
      if (!isUser(caller)) return store.propose(caller, payload, signal);
      const write = lastWrite.then(() => store.propose(caller, payload, signal));
      lastWrite = write.catch(() => {});
      return write;
    },
  };`;

/** It confirms its leadership before each request, and refuses unless `isReady` holds for the read index. */
export const withReadIndex = (isReady: string): string => `
  const confirmed = (method) => async (...args) => {
    const index = place.readIndex();
    if (!(${isReady})) throw new Refused(['leader-not-ready']);
    return method(...args);
  };
  return {
    propose: confirmed(store.propose), cutover: confirmed(store.cutover), transfer: confirmed(store.transfer),
  };`;

/** It also needs an entry of its own term to be applied. */
export const WAITS_FOR_ITS_NO_OP =
  withReadIndex('store.node.log.termAt(store.state().applied) === store.node.log.termAt(index)');

export const REFUSES_EARLY_APPENDS = `
  return {
    mayAppend({ term }) {
      if (store.node.log.termAt(store.state().applied) !== term) throw new Refused(['leader-not-ready']);
    },
  };`;

/** A write or a second call waits while the gate is closed. `wakes` is the code that calls `wake`. */
export const waitingAtTheGate = (wakes: Partial<Record<'afterCall' | 'onWait' | 'onTick', string>>): string => `
  const waiting = [];
  const wake = () => waiting.splice(0).forEach((resolve) => resolve());
  const atOpenGate = async (signal, pass) => {
    while (store.state().gate.users === 'closed') {
      const woken = new Promise((resolve) => waiting.push(resolve));
      ${wakes.onWait ?? ''}
      await store.node.engine.whileLeading(woken, signal);
    }
    return pass();
  };
  const waking = (call) => call.finally(() => { ${wakes.afterCall ?? ''} });
  return {
    ${wakes.onTick === undefined ? '' : `tick() { ${wakes.onTick} },`}
    propose: (caller, payload, signal) => isUser(caller)
      ? atOpenGate(signal, () => store.propose(caller, payload, signal))
      : store.propose(caller, payload, signal),
    cutover: (call) => atOpenGate(call.signal, () => waking(store.cutover(call))),
    admin: Object.assign(Object.create(store.admin), {
      enableRaftEnvelope: (request, call) => waking(store.admin.enableRaftEnvelope(request, call)),
    }),
  };`;

export const LEAVES_THE_CHAIN_TO_THE_KIT = `
  return {
    state() {
      const { chain, ...state } = store.state();
      return state;
    },
  };`;

export const FORWARDS_TO_THE_LEADER = `
  let leader = null;
  return {
    lead(term, index) {
      leader = null;
      store.lead(term, index);
    },
    follow(next) {
      leader = next;
      store.follow(next);
    },
    admin: Object.assign(Object.create(store.admin), {
      async enableRaftEnvelope(request, call) {
        if (leader === null || call.forwarded) return store.admin.enableRaftEnvelope(request, call);
        const { Forward } = await import('#kit/leader');
        throw new Forward(leader);
      },
    }),
  };`;

const OWN_LAYOUT = JSON.stringify(new URL('../../support/own-layout.js', import.meta.url).href);

/** Its entries and envelopes have another layout, which the kit translates both ways. */
export const HAS_ITS_OWN_LAYOUT: readonly Edit[] = [
  ['base/formats.js', 'export const DEFAULTS', `import { ownLayout } from ${OWN_LAYOUT};\nexport const DEFAULTS`],
  ['base/formats.js', 'raftEnvelope.raftWrap.bind(null, ENVELOPE_HELPERS)', 'ownLayout.raftWrap'],
  ['base/formats.js', 'raftEnvelope.raftUnwrap.bind(null, ENVELOPE_HELPERS)', 'ownLayout.raftUnwrap'],
  ['base/formats.js', '=> decodeProposal(data)', '=> ownLayout.decodeProposal(data)'],
  ['base/engine.js', 'export class Engine', `import { ownLayout } from ${OWN_LAYOUT};\nexport class Engine`],
  ['base/engine.js', 'encodeProposal({', 'ownLayout.encodeProposal({'],
  ['adapter.js', 'await serve(leaders({', `import { formatOf } from ${OWN_LAYOUT};
    import { nodeAead } from 'cutcheck/ports/aead-node';
    await serve(leaders({ format: formatOf(nodeAead),`],
];

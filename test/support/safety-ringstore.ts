/** A store with files, fsyncs, three releases and the faults of public incidents: see ringstore/store.mjs. */
import { createHash } from 'node:crypto';
import { pathToFileURL } from 'node:url';
import type { NodeAdapter, NodeContext, StoreNode } from '../../conformance/index.js';
import { packageRoot } from '../../spec/common/package-root.js';

const { openStore }: { openStore: (options: object) => StoreNode } =
  await import(pathToFileURL(`${packageRoot()}/test/support/ringstore/store.mjs`).href);

/** Today's release alone. */
export const ringstore = (fault = 'none'): NodeAdapter => ({
  name: 'ringstore', proposalsOutliveTerm: true, encryptsState: true,
  open: (context) => openStore({ ...context, fault }),
});

export function withReleases(fault = 'none'): NodeAdapter {
  const members = new Map<string, number>();
  const opener = (release: number) => (context: NodeContext) => {
    members.set(context.id, release);
    return openStore({ ...context, fault, release, memberReleases: () => [...members.values()] });
  };
  return {
    ...ringstore(), open: opener(3),
    earlierGenerations: [{ name: 'release 1', open: opener(1) }, { name: 'release 2', open: opener(2) }],
  };
}

/** The master key wraps keys in the log, so all nodes must accept the new one before any uses it. */
export function withNewMasterKey(fault = 'none'): NodeAdapter {
  const opener = (used: 'old' | 'new', accepted?: 'old' | 'new') => (context: NodeContext) => {
    const keys = { old: context.masterKey, new: createHash('sha256').update(context.masterKey).digest() };
    return openStore({ ...context, fault, masterKey: keys[used], previousMasterKey: accepted && keys[accepted] });
  };
  return {
    ...ringstore(), open: opener('new', 'old'),
    earlierGenerations: [{ name: 'old key', open: opener('old') }, { name: 'both keys', open: opener('old', 'new') }],
  };
}

/** How a wrong chain is explained: by the first entry that differs, and by the mistake that gives the chain of the node. */
import test from 'ava';
import { chainExplanation } from '../../conformance/runner/invariants/chain.js';
import type { Played } from '../../conformance/runner/cluster/played.js';
import { chained, EMPTY_CHAIN } from '../../conformance/suite/oracle/chain.js';

const PLAIN = ['0001', '0002', '0003'];
const log = ['one', 'two', 'three'].map((entry, at) => ({
  entry, index: BigInt(at + 1), term: 1n, type: 'normal', sealed: true, opens: true,
  plain: PLAIN[at], standing: `ee${at}0`, data: `dd${at}0`,
}));

type Link = readonly [index: number, payload: string];
const RIGHT = PLAIN.map((payload, at): Link => [at + 1, payload]);
const chainOf = (links: readonly Link[]): string => Buffer.from(links.reduce<Uint8Array>(
  (chain, [index, payload]) => chained(chain, BigInt(index), Buffer.from(payload, 'hex')), EMPTY_CHAIN)).toString('hex');

/** One step for each state of n1. */
const play = (...states: readonly (readonly [op: string, applied: number, links: readonly Link[]])[]): Played => ({
  moments: states.map(([op, applied, links], at) =>
    ({ step: at + 1, node: 'n1', op, outcome: { ok: {} }, log, states: [{ applied: `${applied}`, chain: chainOf(links) }] })),
}) as unknown as Played;
const first = ['apply', 1, RIGHT.slice(0, 1)] as const;

test('the usual mistakes with one entry are told apart', (t) => {
  const mistakes: Record<string, readonly Link[]> = {
    'the state machine did not get it': [[1, '0001']],
    'the state machine got it still encrypted': [[1, '0001'], [2, 'ee10']],
    'the state machine got it with its proposal header': [[1, '0001'], [2, 'dd10']],
    'it was hashed with an index that is off by one': [[1, '0001'], [1, '0002']],
    'the state machine got it twice': [[1, '0001'], [2, '0002'], [2, '0002']],
    'the state machine lost all earlier entries': [[2, '0002']],
    'the state machine got other bytes, going by its hash of the applied payloads': [[1, '0001'], [2, 'ff']],
  };
  for (const [got, links] of Object.entries(mistakes)) {
    t.deepEqual(chainExplanation([play(first, ['apply', 2, links])], 'n1', 2),
      { expected: 'the state machine gets the plaintext of entry 2 (a wrapped write)', got,
        showsLoss: !/twice|off by one|other bytes/.test(got) });
  }
});

test('a chain that goes wrong at a start is compared with the prefixes of the log', (t) => {
  const after = (links: readonly Link[]) => chainExplanation([play(first, ['open', 2, links])], 'n1', 2)?.got;
  t.is(after(RIGHT.slice(0, 1)), 'it lacks entry 2 (a wrapped write) and all later ones');
  t.is(after(RIGHT), 'it also has entry 3 (a wrapped write)');
  t.regex(after([[1, 'ff']]) ?? '', /no prefix of the log gives/);
});

test('if entries go wrong only in a batch, no single one is blamed', (t) => {
  const stepwise = play(first, ['apply', 2, RIGHT.slice(0, 2)], ['apply', 3, RIGHT]);
  const batch = play(first, ['apply', 3, RIGHT.slice(0, 2)]);
  t.is(chainExplanation([stepwise, batch], 'n1', 2)?.expected, 'the state machine gets the plaintext of each entry from 2 to 3');
});

test('the explanation names another node, and ignores later steps', (t) => {
  const played = play(first, ['apply', 2, []]);
  t.regex(chainExplanation([played], 'n2', 2)?.expected ?? '', /, on n1$/);
  t.is(chainExplanation([played], 'n1', 1), null);
});

/** How the player folds a long log. */
import test from 'ava';
import { columnsOf } from '../../docs/book/player/columns.js';
import type { Cell, Frame } from '../../docs/book/player/frames.js';
import { text } from '../../conformance/shared/html.js';
import { logs } from '../../docs/book/player/view.js';

/** One node, whose log has its cutover entry at 100 if it is that long. */
function frameOf(length: number, change: (index: number) => Partial<Cell> = () => ({})): Frame {
  const log = Array.from({ length }, (_, at): Cell => ({
    index: at + 1, term: 1, entry: `w${at + 1}`, form: at < 99 ? 'plain' : at === 99 ? 'cutover' : 'sealed',
    reached: 'applied', fresh: false, ...change(at + 1),
  }));
  return {
    from: 1, to: 1, told: 1, says: '', barrier: null, verdicts: [],
    cutover: length < 100 ? null : { index: 100, committed: true },
    lanes: [{ node: 'n1', is: 'follower', term: 1, says: '', more: [], acts: false, log }],
  };
}
const axis = (frame: Frame, ...failures: string[]): string =>
  columnsOf([frame], frame.lanes[0]?.log.length ?? 0, failures).map(({ from, to }) => from === to ? from : `${from}-${to}`).join(' ');

test('a short log is shown whole', (t) => {
  t.is(axis(frameOf(14)), '1 2 3 4 5 6 7 8 9 10 11 12 13 14');
});

test('a long log shows the entries around the cutover and the failure, and its end', (t) => {
  const halted = frameOf(302, (index) => index < 200 ? {} : { reached: index === 200 ? 'halts' : 'committed' });
  t.is(axis(halted), '1 2-98 99 100 101 102-198 199 200 201 202-301 302');
  t.regex(axis(frameOf(302), 'the plaintext of "w250" at 250'), / 249 250 251 /);
});

test('a folded run says what it holds, and keeps the mark of a lost or wrong entry', (t) => {
  const frame = frameOf(302, (index) => index === 280 ? { form: 'plain' } : index > 100 ? { reached: 'lost' } : {});
  const html = logs(frame, columnsOf([frame], 302), true);
  t.regex(html, /class="cell folded plain applied"[^>]* title="n1, indexes 2 to 98: plaintext; applied"/);
  t.regex(html, /class="cell folded other lost wrong"/);
});

test('control characters and bidi controls are visible in the player', (t) => {
  t.is(text('<a>\u001b\u202e'), '&lt;a&gt;\\x1b\\x202e');
});

/** What the puppet does wrongly in the tests of the runner, by name, besides the misbehaviours of the self-test. */
import { closeSync, mkdirSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import { but, faults as misbehaviours, instead, startChild, stay } from '../../conformance/selftest/puppet/misbehaviours.js';
import type { Fault, Faults } from '../../conformance/selftest/puppet/puppet.js';

/** Writes that, and exits. */
const last = (text: string, code = 0): Promise<never> => {
  process.stdout.write(text, () => process.exit(code));
  return stay();
};
const exit = (code: number): Fault => () => process.exit(code);

/** How often this process was asked for what is counted. */
let asked = 0;
const counts: Fault = () => { asked += 1; };

/** At a vector that says `act`. */
const atVector: Readonly<Record<string, Fault>> = {
  'killed': () => {
    process.kill(process.pid, 'SIGKILL');
    return stay();
  },
  'says-boom': () => {
    process.stderr.write('boom \u001b[31m\n');
    return process.exit(3);
  },
  'leaves-a-child': async () => {
    startChild();
    await after(100);
    return process.exit(3);
  },
  'closes-stdin': () => {
    closeSync(0);
    setInterval(() => undefined, 1e5);
  },
  'exits-after': ({ line }) => last(line()),
  'unterminated': ({ line }) => last(line().trimEnd()),
  'answers-ahead': ({ id, line }) => line() + line().replace(`"id":${id}`, `"id":${id + 1e6}`),
  'no-id': ({ line }) => line().replace(/"id":\d+,/, ''),
  'refused': instead({ refused: { reasons: ['too-short'] } }),
  'halted': instead({ halted: { reasons: ['too-short'] } }),
  'unknown': instead({ unknown: {} }),
  'bad-shape': instead({ ok: { result: 'perhaps' } }),
  'wrong': instead({ ok: { result: 'invalid', reasons: ['too-short'] } }),
};

/** A node that has just died leaves this behind. */
const leaving = (then: Fault): Faults => ({ apply: (one) => one.right().ok?.['crashed'] === undefined ? undefined : then(one) });
/** The state machine is further than any entry took it. */
const third: Fault = ({ node }) => node.write('fsm', { ...node.fsm, applied: node.fsm.applied + 7 });

export const faults: Readonly<Record<string, Faults>> = {
  ...misbehaviours, ...Object.fromEntries(Object.entries(atVector).map(([name, act]) => [name, { act }])),
  'well': {},
  'slow': { vec: () => after(200) },
  'never-answers': { vec: stay },
  'ignores-sigterm-always': { hello: () => { process.on('SIGTERM', () => undefined); }, vec: stay },
  'exits-unless-first': { vec: counts, act: () => asked > 0 ? process.exit(3) : undefined },
  'answers-much-later-again': {
    act: ({ line }) => { setTimeout(() => process.stdout.write(line()), 300); },
    vec: ({ args }) => args['group'] === 'later' ? after(200) : undefined,
  },

  'starts-late': { hello: () => after(2_000) },
  'hello-twice': { hello: ({ line }) => line() + line() },
  'hello-refused': { hello: instead({ refused: { reasons: ['too-short'] } }) },
  'declares-its-pid': { hello: but({ formats: { puppet: ['codec'], [String(process.pid)]: ['codec'] } }), act: exit(3) },
  'digs-deep': {
    hello: ({ args }) => {
      process.chdir(String(args['dataRoot']));
      for (let depth = 0; depth < 600; depth += 1) {
        mkdirSync('deeperer');
        process.chdir('deeperer');
      }
      process.chdir('/');
    },
  },

  'lingers': { bye: () => { setInterval(() => undefined, 1e5); } },
  'bye-garbage': { bye: ({ line }) => last(`${line()}Good bye\n`) },
  'bye-half-line': { bye: ({ line }) => last(`${line()}Good bye`) },
  'bye-crash': { bye: ({ line }) => last(line(), 3) },
  'bye-unanswered-crash': { bye: exit(3) },
  'reset-crash': { reset: exit(3) },
  'close-crash': { close: exit(3) },
  'no-reset-and-bye-crash': { reset: instead({ unsupported: { what: 'reset' } }), bye: exit(3) },
  'bye-unanswered': { bye: exit(0) },
  'bye-closes': {
    bye: ({ line }) => {
      process.stdout.end(line());
      setTimeout(() => process.exit(0), 600);
      return stay();
    },
  },
  'unknown-twice': { vec: counts, 'no-such-operation': ({ line }) => asked > 0 ? line() + line() : undefined },
  'unknown-hangs': { vec: counts, 'no-such-operation': () => asked > 0 ? stay() : undefined },

  'append-refused': { append: instead({ refused: { reasons: ['log-gap'] } }) },
  'apply-exits': { apply: exit(3) },
  'apply-exits-at-second': { apply: () => (asked += 1) > 1 ? process.exit(3) : undefined },
  'apply-faults': { apply: instead({ fault: { message: 'no such thing' } }) },
  'apply-odd': { apply: instead({ ok: { results: 'none' } }) },
  'state-twice': { state: ({ line }) => line() + line() },
  'state-without-sidecar': { state: but({ sidecar: undefined }) },
  'state-without-wrap': { state: but({ wrap: false }) },
  'chain-wrong': { state: but(({ applied }) => applied === '0' ? {} : { chain: 'ab'.repeat(32) }) },

  'third-state': leaving(third),
  'third-state-at-second-death': leaving((one) => one.node.deaths === 2 ? third(one) : undefined),
  'store-before-sidecar': leaving(({ node }) => {
    if (node.fsm.applied === node.sidecar.cutover) node.write('sidecar', { ...node.sidecar, index: 0, cutover: 0 });
  }),
  'dies-at-first-passage': { 'crash.arm': ({ node, right }) => { if (right() && node.armed !== null) node.armed.nth = 1; } },
};

/** Says on stderr that a run of Stage 6E waits for its adapter. In a pipe, there is no progress bar to show it. */
import { printable } from '../../spec/common/text.js';
import type { EventOf, RunEvent } from '../driver/events.js';

/** Below the default timeout of a request. `--slow` stretches it a little, since the user expects slow answers. */
export const patienceFor = (slow: number): number => 8_000 * Math.min(Math.max(slow, 1), 3);
/** Between two notices, as a multiple of the patience. */
const PAUSE = 4;

export function watchForHangs(say: (sentence: string) => void, patienceMs: number) {
  let pending: EventOf<'request'> | undefined;
  let hasPlan = false;
  let lastProgress = performance.now();
  let lastNotice = -Infinity;

  const notify = (sentence: string): void => {
    if (performance.now() - lastNotice < PAUSE * patienceMs) return;
    lastNotice = performance.now();
    say(sentence);
  };
  const place = (): string => pending?.case === undefined ? '' : ` in ${printable(pending.case)}`;
  const timer = setInterval(() => {
    const silentMs = performance.now() - lastProgress;
    const time = `${Math.round(silentMs / 1000)} s`;
    if (pending !== undefined && silentMs > patienceMs) {
      notify(`waiting for the adapter for ${time}: no answer to "${pending.op}"${place()}.`);
    } else if (hasPlan && silentMs > PAUSE * patienceMs) {
      // Crash runs and random histories do not report each request.
      notify(`still running; no check has finished for ${time}.`);
    }
  }, patienceMs / 8).unref();

  return {
    onEvent(event: RunEvent): void {
      if (event.type === 'plan') hasPlan = true;
      if (event.type === 'run' || event.type === 'reply' || hasPlan) lastProgress = performance.now();
      // After a hang the timeouts get shorter, so the timer may never see the later ones.
      if (event.type === 'breakdown' && event.kind === 'timed-out' && hasPlan) {
        notify(`the adapter hangs${place()}: it ${event.detail}. The run continues in a fresh process.`);
      }
      if (event.type === 'request') pending = event;
      else if (event.type === 'reply' || event.type === 'stop') pending = undefined;
    },
    stop: (): void => clearInterval(timer),
  };
}

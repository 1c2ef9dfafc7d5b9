/** The reference in this process, behind a filter that changes its replies. */
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import type { Report } from '../../conformance/driver/report-schema.js';
import { serveCommand } from '../../conformance/selftest/mutants/serve.js';

export type Fields = Record<string, unknown>;
export interface Request { readonly id: number; readonly op: string; readonly node?: string; readonly args?: Fields }

/**
 * Returns the reply to send instead, `exit` to end the process, or nothing. It may also change `ok` in place.
 *
 * @param earlier the requests of this play so far
 */
export type Fault = (request: Request, ok: Fields, earlier: readonly Request[]) => Fields | 'exit' | void;

/** The option `start` of a run. */
export const filtered = (fault: Fault) => startsServed({
  serveCommand: async (args, { input, output }) => {
    const [requests, replies] = [new PassThrough(), new PassThrough()];
    let earlier: Request[] = [];
    createInterface({ input }).on('close', () => requests.end()).on('line', (line) => {
      const request = JSON.parse(line) as Request;
      earlier = request.op === 'reset' ? [request] : [...earlier, request];
      requests.write(`${line}\n`);
    });
    const exited = new Promise((_, reject) => createInterface({ input: replies }).on('line', (line) => {
      const reply = JSON.parse(line) as { id: number; ok?: Fields };
      const request = earlier.find(({ id }) => id === reply.id) ?? { id: reply.id, op: '' };
      const instead = fault(request, reply.ok ?? {}, earlier);
      if (instead === 'exit') reject(new Error('the store has crashed'));
      else output.write(`${JSON.stringify(instead ? { id: reply.id, ...instead } : reply)}\n`);
    }));
    await Promise.race([exited, serveCommand(args, { input: requests, output: replies })]);
  },
});

/** Changes the answers of one node to one operation. */
export const changing = (on: string, operation: string, change: (ok: Fields) => unknown): Fault => (request, ok) => {
  if (request.node === on && request.op === operation) change(ok);
};

/** Lets a fault occur only in some plays, which are counted from 1. */
export function inPlays(numbers: readonly number[], fault: Fault): Fault {
  let number = 0;
  return (request, ok, earlier) => {
    if (request.op === 'open' && earlier.filter(({ op }) => op === 'open').length === 1) number += 1;
    return numbers.includes(number) ? fault(request, ok, earlier) : undefined;
  };
}

export const both = (first: Fault, second: Fault): Fault => (...exchange) => first(...exchange) ?? second(...exchange);

export const nameOf = (check: string): string => check.slice(check.lastIndexOf('/') + 1);
export const failedIn = ({ failures }: Report): string[] => failures.map(({ check }) => nameOf(check));

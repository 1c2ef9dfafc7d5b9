/** In many stores only the leader answers reads. A follower that redirects or refuses is healthy. */

/**
 * Makes a function that asks one node after the other, without a pause, until one answers. It begins with the node
 * that answered last. Undefined stands for no answer.
 */
export function failover(): <T>(nodes: number, ask: (nth: number) => Promise<T | undefined>) => Promise<T | undefined> {
  let last = 0;
  return async (nodes, ask) => {
    const first = last;
    for (let tried = 0; tried < nodes; tried += 1) {
      const nth = (first + tried) % nodes;
      const answer = await ask(nth);
      if (answer === undefined) continue;
      last = nth;
      return answer;
    }
    return undefined;
  };
}

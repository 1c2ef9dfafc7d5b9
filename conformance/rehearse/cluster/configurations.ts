/** Says which round of "restart" each node runs. */

const listed = (ids: readonly string[]): string =>
  ids.length < 2 ? ids.join('') : `${ids.slice(0, -1).join(', ')} and ${ids.at(-1)}`;

/** Such as "n1 and n3 run round 2, n2 runs the original configuration". Empty without nodes. */
export function configurationsOf(nodes: readonly { readonly id: string; readonly round: number }[]): string {
  return [...new Set(nodes.map(({ round }) => round))].map((round) => {
    const ids = nodes.filter((node) => node.round === round).map(({ id }) => id);
    const configuration = round === 0 ? 'the original configuration' : `round ${round}`;
    return `${listed(ids)} ${ids.length === 1 ? 'runs' : 'run'} ${configuration}`;
  }).join(', ');
}

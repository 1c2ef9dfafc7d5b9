/** Where a kept file first differs from what is generated: its name, the line, and both texts from there on. */
export function staleAt(name: string, kept: string, fresh: string): string[] {
  if (kept === fresh) return [];
  let at = 0;
  while (kept[at] === fresh[at]) at += 1;
  const line = kept.slice(0, at).split('\n').length;
  const shown = (text: string): string => text.length === at ? 'nothing' : JSON.stringify(text.slice(Math.max(at - 40, text.lastIndexOf('\n', at - 1) + 1), at + 80));
  return [`${name}:${line} is stale: npm run generate. It has ${shown(kept)}, and generated is ${shown(fresh)}`];
}

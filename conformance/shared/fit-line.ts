/** Verdict lines have a fixed width, and a name from the user. */

export const COLUMNS = 120;

/** Joins the three parts. If they are too long, the name is cut, and never inside a character. */
export function fitLine(start: string, name: string, end: string): string {
  const room = Math.max(COLUMNS - start.length - end.length, 1);
  return `${start}${name.length <= room ? name : `${name.slice(0, room - 1).replace(/[\ud800-\udbff]$/, '')}…`}${end}`;
}

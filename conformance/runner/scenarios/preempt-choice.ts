/** Chooses the yield points at which a race parks the store, if it passes more than a default run can afford. Pure. */
import { createHash } from 'node:crypto';
import type { PreemptEvent } from '../../protocol/preempt-operations.js';
import { isRaceCell } from '../../suite/tables/race-scenarios.js';
import { isFilePoint } from '../report/file-points.js';

/** The cells of a row pass the same points, and draw different ones. So each needs fewer than a named race. */
const MOST_POINTS = { named: 64, cell: 16 };

/** A point is bookkeeping if each line of its stack is in the stacks of so many points: many locks, many callers. */
const COMMON = 4;

/** So many points at file operations come on top. A parked compaction counts as named, since it works on files. */
const MOST_FILE_POINTS = { named: 16, cell: 1 };

interface Point { readonly name: string; readonly stack: readonly string[] }

/** Points at file operations are chosen apart, so that they displace no point at which a known failure shows. */
export function choosePoints(race: string, names: readonly string[], parked?: PreemptEvent): string[] {
  const most = isRaceCell(race) ? MOST_POINTS.cell : MOST_POINTS.named;
  const mostAtFiles = isRaceCell(race) && parked !== 'compaction' ? MOST_FILE_POINTS.cell : MOST_FILE_POINTS.named;
  return [
    ...sample(race, names.filter((name) => !isFilePoint(name)), most),
    ...sample(race, names.filter(isFilePoint), mostAtFiles),
  ];
}

/**
 * Half of the points are spread over the call tree, and half are drawn. Bookkeeping comes last in both halves.
 * The choice ignores the order of the points, which differs between runs if the store has several goroutines.
 */
function sample(race: string, names: readonly string[], most: number): string[] {
  const points = sortedBy(names.map(pointOf), ({ name, stack }) => `${stack.join(' ')} ${name}`);
  const uses = groupsOf(points.flatMap(({ stack }) => stack), (line) => line);
  const isCommon = ({ stack }: Point): boolean => stack.every((line) => (uses.get(line)?.length ?? 0) >= COMMON);
  const ranks = [points.filter((point) => !isCommon(point)), points.filter(isCommon)];
  const lots = lotsOf(race, points);
  const spread = ranks.flatMap((rank) => inTurns(rank)).slice(0, most / 2);
  const drawn = ranks.flatMap((rank) => sortedBy(rank, (point) => lots.get(point) ?? ''));
  const chosen = [...new Set([...spread, ...drawn])].slice(0, most).map(({ name }) => name);
  return names.filter((name) => chosen.includes(name));
}

/** A lot ignores line numbers, so that an edit elsewhere in a file changes no verdict. */
function lotsOf(race: string, points: readonly Point[]): Map<Point, string> {
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  return new Map([...groupsOf(points, ({ name }) => name.replace(/:\d+/g, ''))]
    .flatMap(([text, alike]) => alike.map((point, at) => [point, hash(`${race} ${text} ${at}`)] as const)));
}

/** The stack goes from the start of the goroutine to the operation. Its padded numbers sort as the source does. */
const pointOf = (name: string): Point => ({
  name,
  stack: [...name.matchAll(/([^\s/]+):(\d+)/g)].reverse()
    .map(([, file, line = '']) => `${file}:${line.padStart(6, '0')}`),
});

/** The branches of the call tree take turns, so a call with many points gets no more turns than one with few. */
function inTurns(points: readonly Point[], depth = 0): readonly Point[] {
  if (points.length < 2) return points;
  return [...groupsOf(points, ({ name, stack }) => stack[depth] ?? name).values()]
    .flatMap((branch) => inTurns(branch, depth + 1).map((point, turn) => ({ point, turn })))
    .sort((a, b) => a.turn - b.turn).map(({ point }) => point);
}

function groupsOf<Of>(items: readonly Of[], keyOf: (item: Of) => string): Map<string, Of[]> {
  const groups = new Map<string, Of[]>();
  for (const item of items) groups.set(keyOf(item), [...groups.get(keyOf(item)) ?? [], item]);
  return groups;
}

const sortedBy = <Of>(items: readonly Of[], keyOf: (item: Of) => string): Of[] =>
  items.map((item) => ({ item, key: keyOf(item) })).sort((a, b) => a.key < b.key ? -1 : 1).map(({ item }) => item);

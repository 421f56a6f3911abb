/** GTID sets of MySQL: `uuid[:tag]:1-5:7,…`, as sorted intervals. Pure. */

type Interval = readonly [from: number, to: number];
/** By `uuid` or `uuid:tag`; intervals are sorted, apart from each other, and never empty. */
export type GtidSet = ReadonlyMap<string, readonly Interval[]>;

const uuid = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const range = /^(\d+)(?:-(\d+))?$/;

const merge = (intervals: readonly Interval[]): readonly Interval[] => {
  const merged: [number, number][] = [];
  for (const [from, to] of intervals.toSorted((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last[1] + 1) last[1] = Math.max(last[1], to);
    else merged.push([from, to]);
  }
  return merged;
};

/** Adds one number. Returns `intervals` itself if it already contains the number. */
export const withNumber = (intervals: readonly Interval[], number: number): readonly Interval[] => {
  const at = intervals.findLastIndex(([from]) => from <= number);
  if ((intervals[at]?.[1] ?? 0) >= number) return intervals;
  const near = merge([...intervals.slice(Math.max(at, 0), at + 2), [number, number]]);
  return [...intervals.slice(0, Math.max(at, 0)), ...near, ...intervals.slice(at + 2)];
};

/** Undefined when the text is no GTID set: nothing may be concluded from it. */
export const parseGtidSet = (text: string): GtidSet | undefined => {
  const set = new Map<string, Interval[]>();
  const compact = text.replaceAll(/\s/g, '').toLowerCase();
  for (const part of compact === '' ? [] : compact.split(',')) {
    const [id, ...fields] = part.split(':');
    if (id === undefined || !uuid.test(id) || fields.length === 0) return undefined;
    let source = id;
    for (const field of fields) {
      const match = range.exec(field);
      const from = Number(match?.[1]);
      const to = Number(match?.[2] ?? match?.[1]);
      if (match !== null && from > 0 && from <= to && to <= 2 ** 63)
        set.getOrInsert(source, []).push([from, to]);
      else if (match === null && /^[a-z_][a-z0-9_]{0,31}$/.test(field)) source = `${id}:${field}`;
      else return undefined;
    }
  }
  return new Map([...set].map(([source, intervals]) => [source, merge(intervals)]));
};

/** One pass over both lists, because a server's set may have thousands of gaps. */
const subtractIntervals = (own: readonly Interval[], other: readonly Interval[]): readonly Interval[] => {
  const rest: Interval[] = [];
  let next = 0;
  for (const [from, to] of own) {
    let start = from;
    for (let cut = other[next]; cut !== undefined && cut[0] <= to; cut = other[next]) {
      if (cut[0] > start) rest.push([start, cut[0] - 1]);
      start = Math.max(start, cut[1] + 1);
      // This cut may also overlap the next interval.
      if (cut[1] > to) break;
      next += 1;
    }
    if (start <= to) rest.push([start, to]);
  }
  return rest;
};

/** What of `own` is not in `other`: GTID_SUBTRACT. */
export const subtractSets = (own: GtidSet, other: GtidSet): GtidSet =>
  new Map(
    [...own]
      .map(([source, intervals]) => [source, subtractIntervals(intervals, other.get(source) ?? [])] as const)
      .filter(([, intervals]) => intervals.length > 0),
  );

export const countSet = (set: GtidSet): number =>
  [...set.values()].flat().reduce((sum, [from, to]) => sum + to - from + 1, 0);

const interval = ([from, to]: Interval): string => (from === to ? `${from}` : `${from}-${to}`);

/** As the server writes it: sorted by source, without white space. */
export const formatSet = (set: GtidSet): string =>
  [...set]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([source, intervals]) => `${source}:${intervals.map(interval).join(':')}`)
    .join(',');

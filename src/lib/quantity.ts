/** Durations and sizes as people write them. */

const milliseconds: { readonly [unit: string]: number } = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};
const bytes: { readonly [unit: string]: number } = {
  B: 1,
  KiB: 1024,
  MiB: 1024 ** 2,
  GiB: 1024 ** 3,
  TiB: 1024 ** 4,
};

const parse = (text: string, units: { readonly [unit: string]: number }): number | undefined => {
  const match = /^(\d+(?:\.\d+)?) ?([A-Za-z]+)$/.exec(text);
  const unit = Object.hasOwn(units, match?.[2] ?? '') ? units[match?.[2] ?? ''] : undefined;
  if (match === null || unit === undefined) return undefined;
  const value = Math.round(Number(match[1]) * unit);
  return Number.isSafeInteger(value) ? value : undefined;
};

/** `500ms`, `10s`, `5m`, `1.5h`, `2d` in ms; undefined for anything else, a bare number included. */
export const parseDuration = (text: string): number | undefined => parse(text, milliseconds);

/** `512MiB`, `1.5GiB` in bytes; undefined for anything else. Only binary units: MB means two things. */
export const parseSize = (text: string): number | undefined => parse(text, bytes);

/** ms as one short word: `12ms`, `3.4s`, `75s` as `1m15s`, `2h5m`, `3d4h`. */
export const showDuration = (ms: number): string => {
  const whole = Math.max(0, Math.round(ms));
  if (whole < 1000) return `${whole}ms`;
  if (whole < 10_000) return `${Number((whole / 1000).toFixed(1))}s`;
  const s = Math.round(whole / 1000);
  const pair = (big: number, small: number, names: string): string =>
    small === 0 ? `${big}${names[0]}` : `${big}${names[0]}${small}${names[1]}`;
  if (s < 60) return `${s}s`;
  if (s < 3600) return pair(Math.floor(s / 60), s % 60, 'ms');
  const m = Math.round(s / 60);
  if (m < 1440) return pair(Math.floor(m / 60), m % 60, 'hm');
  const h = Math.round(m / 60);
  return pair(Math.floor(h / 24), h % 24, 'dh');
};

/** Bytes with a binary unit, one decimal at most. */
export const showSize = (size: number): string => {
  const units = Object.entries(bytes);
  const [name, factor] = units.findLast(([, f]) => size >= f) ?? ['B', 1];
  return `${Number((size / factor).toFixed(1))} ${name}`;
};

/** `12 GiB of 40 GiB, 5m left`, by the rate so far. */
export const showProgress = (
  { bytes: done, total }: { readonly bytes: number; readonly total: number },
  elapsedMs: number,
): string => {
  // At first, the time is mostly that of the preparations.
  if (done < total / 100) return `${showSize(done)} of ${showSize(total)}`;
  const leftMs = Math.ceil((elapsedMs * Math.max(0, total - done)) / done / 1_000) * 1_000;
  return `${showSize(done)} of ${showSize(total)}, ${showDuration(leftMs)} left`;
};

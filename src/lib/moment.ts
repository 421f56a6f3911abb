/** Parses and prints a time to the second. It is always UTC, because hosts and people are in different time zones. */

/** Parses `2026-12-24 08:15:00` (UTC), or the same in ISO 8601, to ms since 1970. */
export const parseMoment = (text: string): number | undefined => {
  const [, day, time] = /^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d(?::\d\d)?)(?:Z| UTC)?$/.exec(text.trim()) ?? [];
  if (day === undefined || time === undefined) return undefined;
  const full = `${day}T${time.length === 5 ? `${time}:00` : time}.000Z`;
  const found = new Date(full);
  // The 30th of February would become a day in March.
  return !Number.isNaN(found.getTime()) && found.toISOString() === full ? found.getTime() : undefined;
};

export const showMoment = (ms: number): string =>
  `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;

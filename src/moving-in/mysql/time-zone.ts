/** Identifies a server's time zone by what its clock shows. */
import type { Session } from '../../host/sql/port.ts';
import { text } from '../../services/mysql/dialect/rows.ts';

/** Noon UTC on days that tell the rules for summer time apart, in every year from 1971 to 2030: ms since 1970. */
const moments = Array.from({ length: 60 }, (_, n) => 1971 + n).flatMap((year) =>
  [15, 80, 196, 290, 305].map((day) => Date.UTC(year, 0, day, 12)),
);

export interface ServerClock {
  /** The variable time_zone. */
  readonly zone: string;
  readonly shown: string;
  /** Minutes ahead of UTC, at each of the moments. */
  readonly offsets: readonly number[];
}

export const clockOn = async ({ ask }: Session): Promise<ServerClock> => {
  const offsets = moments
    .map((moment) => `'${new Date(moment).toISOString().slice(0, 19)}'`)
    .map((utc) => `TIMESTAMPDIFF(MINUTE, ${utc}, CONVERT_TZ(${utc}, '+00:00', @@global.time_zone))`);
  const [row] = await ask(
    `SELECT @@global.time_zone AS zone, @@system_time_zone AS host, CONCAT_WS(',', ${offsets.join()}) AS offsets`,
  );
  const zone = text(row, 'zone');
  return {
    zone,
    shown: zone === 'SYSTEM' ? `SYSTEM (${text(row, 'host')})` : zone,
    offsets: text(row, 'offsets').split(',').map(Number),
  };
};

const offsetText = (minutes: number): string =>
  `${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;

/** A zone with this clock, for a server that goes by its host's. */
export const zoneWith = (offsets: readonly number[]): string | undefined => {
  if (new Set(offsets).size === 1) return offsetText(offsets[0] ?? 0);
  return Intl.supportedValuesOf('timeZone').find((timeZone) => {
    const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
    return moments.every(
      (moment, n) =>
        (/GMT(.{6})/.exec(format.format(moment))?.[1] ?? '+00:00') === offsetText(offsets[n] ?? 0),
    );
  });
};

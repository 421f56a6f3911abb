/** Compares the release series of restored data with that of the server that is to open it. Pure. */

export const seriesOf = (version: string): string => /\d+\.\d+/.exec(version)?.[0] ?? version;

/** False unless both are versions. */
export const isLaterSeries = (version: string, than: string): boolean =>
  [version, than].every((text) => /\d\.\d/.test(text)) &&
  seriesOf(version).localeCompare(seriesOf(than), 'en', { numeric: true }) > 0;

/** The remedy for a backup that this host's series cannot restore. */
export const onOwnSeries = (version: string): string =>
  `run agent restore on a host with series ${seriesOf(version)} and this configuration`;

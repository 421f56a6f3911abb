/** The layout of PostgreSQL's WAL (src/include/access/xlog_internal.h). Pure. */

/** Bytes of a page's header. A segment's first page has the long one. */
const header = { short: 24n, long: 40n };

export const segmentStart = (name: string, segmentBytes: bigint): bigint =>
  (BigInt(`0x${name.slice(8, 16)}`) << 32n) + BigInt(`0x${name.slice(16, 24)}`) * segmentBytes;

export const segmentName = (timeline: number, lsn: bigint, segmentBytes: bigint): string =>
  [BigInt(timeline), lsn >> 32n, (lsn & 0xffff_ffffn) / segmentBytes]
    .map((part) => part.toString(16).toUpperCase().padStart(8, '0'))
    .join('');

/** Where the record after `from` starts, and how many bytes of records there are until `to`, the end of a page. */
export const nextRecord = (
  from: bigint,
  to: bigint,
  { page, segment }: { readonly page: bigint; readonly segment: bigint },
) => {
  const start = from + (from % segment === 0n ? header.long : from % page === 0n ? header.short : 0n);
  const begun = (size: bigint): bigint => (to - 1n) / size - start / size;
  return {
    start,
    bytes: to - start - begun(page) * header.short - begun(segment) * (header.long - header.short),
  };
};

export const parseLsn = (text: string): bigint => {
  const [high = '', low = ''] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
};

export const historyName = (timeline: number): string =>
  `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;

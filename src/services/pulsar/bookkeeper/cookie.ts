/** Parses a cookie: BookKeeper's own mark on a bookie's data, identical in each directory and in ZooKeeper. Pure. */

export interface Cookie {
  readonly bookie: string;
  /** The bookie's data directories. */
  readonly directories: readonly string[];
  /** The BookKeeper cluster's instance id. */
  readonly cluster: string;
}

/** BookKeeper does not sync this file. */
export const cookiePath = (directory: string): string => `${directory}/current/VERSION`;

const fieldOf = (text: string, key: string): string | undefined =>
  new RegExp(`^${key}: "(.*)"$`, 'm').exec(text)?.[1];

/** `ledgerDirs: "2\t/a\t/b"`: the count, then each directory. */
const listed = (text: string): readonly string[] => text.split('\\t').slice(1);

/** Undefined if the text is not a cookie. */
export const parseCookie = (text: string): Cookie | undefined => {
  const bookie = fieldOf(text, 'bookieHost');
  const journal = fieldOf(text, 'journalDir');
  const ledgers = fieldOf(text, 'ledgerDirs');
  if (bookie === undefined || journal === undefined || ledgers === undefined) return undefined;
  return {
    bookie,
    directories: [...listed(ledgers), ...journal.split(',')],
    cluster: fieldOf(text, 'instanceId') ?? '',
  };
};

/** MariaDB's names of transactions: domain, server, number. Numbers go up by one in a domain, whoever writes. */

export interface Gtid {
  readonly domain: number;
  readonly server: number;
  readonly number: number;
}

/** Undefined for whatever is no single one: an empty position, or one of several domains. */
export const parseGtid = (text: string): Gtid | undefined => {
  const [, domain, server, number] = /^(\d+)-(\d+)-(\d+)$/.exec(text.trim()) ?? [];
  if (domain === undefined) return undefined;
  return { domain: Number(domain), server: Number(server), number: Number(number) };
};

export const showGtid = ({ domain, server, number }: Gtid): string => `${domain}-${server}-${number}`;

/**
 * Where a server's own history leaves the one up to `reached`: a server that was lost may have written something that nobody else has.
 * `state`: the last that it has of each server.
 */
export const lastShared = (state: readonly Gtid[], reached: Gtid): Gtid | undefined => {
  const own = state.find(({ domain, server }) => domain === reached.domain && server === reached.server);
  return own !== undefined && own.number < reached.number ? own : own && reached;
};

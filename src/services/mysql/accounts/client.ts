/** How a program on a member logs in to a member's server: it verifies the server, and presents this host's certificate. */
import type { Files } from '../../../host/files/port.ts';
import type { Sql, SqlTls } from '../../../host/sql/port.ts';
import type { PeerAnswer } from '../../../model/peer.ts';
import { readOwnCertificate } from '../../../tls/member-files.ts';
import { readClientTls, readVerification } from '../tls/client.ts';
import type { Requirement } from './requirement.ts';

type Reader = Pick<Files, 'read'>;

/** Undefined: the server has no certificate of the cluster. */
export const memberTls = async (
  ...[files, to]: Parameters<typeof readClientTls>
): Promise<SqlTls | undefined> => {
  const tls = await readClientTls(files, to);
  return tls && { ...tls, ...(await readOwnCertificate(files)) };
};

/** The port for connections to members. Those over the local socket stay as they are. */
export const memberSql = (
  { sql, files }: { readonly sql: Sql; readonly files: Reader },
  peers: readonly PeerAnswer[] = [],
): Sql => ({
  async query(endpoint, ...rest) {
    const tls = 'host' in endpoint ? await memberTls(files, { address: endpoint.host, peers }) : undefined;
    return sql.query(tls === undefined ? endpoint : { ...endpoint, tls }, ...rest);
  },
});

/** The strictest requirement that this host's clients meet. Absent until it has its files. Never throws. */
export const observeClient = async (files: Reader): Promise<{ readonly clientMeets?: Requirement }> => {
  const verifies = await readVerification(files).catch(() => undefined);
  if (verifies === 'none') return { clientMeets: 'none' };
  const own = verifies && (await readOwnCertificate(files).catch(() => undefined));
  return own === undefined ? {} : { clientMeets: own.cert === undefined ? 'ssl' : 'x509' };
};

/** The SQL for TLS in both dialects: a reload, and a receiver's options. Pure. */
import type { Row } from '../../../host/sql/port.ts';
import type { ReceiverTls } from '../tls/observed.ts';
import { tlsPaths } from '../tls/paths.ts';
import { flag, text } from './rows.ts';

/** `encrypted`: the servers have certificates from `settings`, so all other options are the operator's. */
export type SourceTls = ReceiverTls | 'encrypted';

/** Without LOCAL, MariaDB writes a GTID even on a read-only replica. */
export const reloadTls = { mariadb: ['FLUSH LOCAL SSL'], mysql: ['ALTER INSTANCE RELOAD TLS'] } as const;

export const tlsColumns =
  ' @@global.ssl_cert AS ssl_cert, @@global.require_secure_transport AS requires_tls,';

export const readServerTls = (
  row: Row | undefined,
): { offersTls?: true; hasOwnCertificate?: true; requiresTls?: true } => ({
  ...(text(row, 'ssl_cert') === tlsPaths.server && { offersTls: true }),
  ...(!['', tlsPaths.server].includes(text(row, 'ssl_cert')) && { hasOwnCertificate: true }),
  ...(flag(row, 'requires_tls') && { requiresTls: true }),
});

/** The end of a CHANGE statement. It names every option, because MariaDB keeps some even through a reset. */
export const tlsOptions = (word: 'MASTER' | 'SOURCE', tls: SourceTls | undefined): string => {
  if (tls === undefined) return '';
  // MySQL's statements always have it.
  const on = word === 'MASTER' ? ', MASTER_SSL=1' : '';
  if (tls === 'encrypted') return on;
  const own = tls.presents ? tlsPaths.server : '';
  return [
    on,
    `CA='${tls.verifies === 'none' ? '' : tlsPaths.authority}'`,
    `CERT='${own}'`,
    `KEY='${own}'`,
    `VERIFY_SERVER_CERT=${tls.verifies === 'identity' ? 1 : 0}`,
  ].join(`, ${word}_SSL_`);
};

export const readReceiverTls = (word: 'Master' | 'Source', row: Row): { tls?: ReceiverTls } => {
  const value = (name: string): string => text(row, `${word}_SSL_${name}`);
  if (value('Allowed') !== 'Yes') return {};
  const level = value('Verify_Server_Cert') === 'Yes' ? 'identity' : 'authority';
  const presents = value('Cert') === tlsPaths.server && value('Key') === tlsPaths.server;
  return { tls: { verifies: value('CA_File') === tlsPaths.authority ? level : 'none', presents } };
};

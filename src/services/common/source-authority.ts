/** The authorities by which a standby verifies its source, before it sends a password. */
import type { Files } from '../../host/files/port.ts';
import { OperatorError } from '../../model/errors.ts';
import { type Seen, type TlsSource, tlsMaterial } from '../../tls/sources.ts';
import type { SourceTrust } from './source-option.ts';

const rdsName = /\.rds\.amazonaws\.com\.?$/i;

/**
 * In PEM; undefined if the operator has waived the verification. Without the option they are those of RDS for its endpoints, and
 * otherwise this cluster's own, which a cluster with the same secret shares.
 */
export const sourceAuthorities = async (
  { hosts, authority }: SourceTrust,
  certificates: TlsSource['certificates'],
  seen: Seen,
  files: Pick<Files, 'bytes'>,
): Promise<string | undefined> => {
  if (authority === 'none') return undefined;
  if (authority === undefined && hosts.every((host) => rdsName.test(host)))
    return (await import('aws-ssl-profiles')).default.ca.map((pem) => `${pem.trim()}\n`).join('');
  const source = { certificates: authority ? { authority } : certificates, secretKey: 'tls' } as const;
  const { authorities, problem } = await tlsMaterial(source, seen, files);
  if (problem === undefined) return authorities.map(({ pem }) => pem).join('');
  throw new OperatorError(
    'config',
    `source.authority: ${problem.because}`,
    authority ? 'put the PEM file on every host, outside /home, /root and /tmp' : problem.remedy,
  );
};

/** Certificates as an operator makes them with OpenSSL: RSA, behind an intermediate authority, the key in the traditional form. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface OperatorCertificates {
  readonly authority: string;
  /** Its own, then that of the intermediate authority. */
  readonly certificate: string;
  readonly key: string;
}

export const operatorCertificates = ({
  subject = '/OU=0:pulsar/CN=pulsar.example',
  usage = 'serverAuth,clientAuth',
  addresses = [] as readonly string[],
} = {}): OperatorCertificates => {
  const cwd = mkdtempSync(join(tmpdir(), 'certificates-'));
  const openssl = (...args: readonly string[]): string =>
    execFileSync('openssl', args, { cwd, stdio: 'pipe' }).toString();
  const make = (name: string, subj: string, issuer?: string, ...extensions: readonly string[]): string => {
    const signer = issuer === undefined ? [] : ['-CA', `${issuer}.pem`, '-CAkey', `${issuer}.key`];
    const key = ['-newkey', 'rsa:2048', '-noenc', '-keyout', `${name}.key`];
    const more = extensions.flatMap((one) => ['-addext', one]);
    openssl('req', '-x509', '-days', '90', '-subj', subj, '-out', `${name}.pem`, ...key, ...signer, ...more);
    return readFileSync(join(cwd, `${name}.pem`), 'utf8');
  };
  try {
    const authority = make('root', '/CN=Example Root');
    const middle = make('middle', '/CN=Example Issuer', 'root');
    const names = addresses.length === 0 ? [] : [`subjectAltName=IP:${addresses.join(',IP:')}`];
    const own = make(
      'own',
      subject,
      'middle',
      'basicConstraints=CA:FALSE',
      `extendedKeyUsage=${usage}`,
      ...names,
    );
    return { authority, certificate: own + middle, key: openssl('rsa', '-in', 'own.key', '-traditional') };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};

/** Whether a PostgreSQL server offers TLS, and its files and settings for that. Pure. */

import type { FileWant, Want } from '../../model/want.ts';
import { ownerOf } from '../common/places.ts';
import { type TlsMode, tlsSettingsOf } from '../common/tls-option.ts';
import { absent, lasting, misconfigured, privateFile, rootFile, waitFor } from '../common/wants.ts';
import { memberPlacesOf } from './cluster/places.ts';
import type { TlsSeen } from './observed.ts';
import type { PostgresqlOptions } from './options.ts';
import { type Input, manualTls, tlsSettings } from './options.ts';
import { pinnedAuthority, placesOf } from './places.ts';
import { type Lines, line } from './settings.ts';

export const memberTlsMode = (options: PostgresqlOptions): TlsMode =>
  tlsSettingsOf(options.tls).mode ?? (manualTls(options).length === 0 ? 'on' : 'off');

/** For clients on this host. The operator's certificate need not name 127.0.0.1. */
export const sslModeOf = ({ options }: Input): string =>
  tlsSettingsOf(options.tls).certificates === 'own' ? 'verify-full' : 'verify-ca';

export const tlsLines = (input: Input): Lines['settings'] =>
  Object.fromEntries(
    tlsSettings.map((name) => [name, line(name, name === 'ssl' ? 'on' : placesOf(input).certificate)]),
  );

/** By it, a cluster's server verifies the certificates of the other members. */
export const memberAuthorityLine = (input: Input): string =>
  line('ssl_ca_file', memberPlacesOf(input).authority);

export const hasTlsLines = (input: Input, settings: Lines['settings'] = {}): boolean =>
  settings['ssl_cert_file'] === tlsLines(input)['ssl_cert_file'];

/** These lines do not wait for the check of other settings, because the rules of `require` need them. */
export const withoutTlsLines = (
  input: Input,
  settings: Lines['settings'] | undefined,
): Lines['settings'] | undefined =>
  settings !== undefined && hasTlsLines(input, settings)
    ? Object.fromEntries(
        Object.entries(settings).filter(
          ([name, text]) => !tlsSettings.includes(name) && text !== memberAuthorityLine(input),
        ),
      )
    : settings;

export const problemWants = ({ service }: Input, { problem }: TlsSeen): readonly Want[] => {
  if (problem === undefined) return [];
  const { until, because, remedy } = problem;
  return [
    until === undefined ? misconfigured(because, remedy) : waitFor('barrier', until, [service], because),
  ];
};

/** After a problem the server keeps the certificate that it has. Without one, its settings stay as they are. */
export const certificateWants = (input: Input, tls: TlsSeen): readonly Want[] => {
  const { configured, onDisk, newSeed } = tls;
  if (configured === undefined) return onDisk === undefined ? problemWants(input, tls) : [];
  const { authority, certificate, seed, own } = placesOf(input);

  const trusted = (path: string, trust: string, because: string): FileWant => ({
    ...lasting(rootFile(path, [trust], because)),
    ...ownerOf('root', input.config),
  });
  const { key, chain } = configured.certificate;
  const { wanted = [], onDisk: pinned = [] } = tls.pinned ?? {};
  const former = pinned.filter((one) => !wanted.some(({ address }) => address === one));
  return [
    ...(newSeed === undefined ? [] : [privateFile(seed, own, [newSeed], 'the secret has no key tls')]),
    ...wanted.map(({ address, trust }) =>
      trusted(pinnedAuthority(input, address), trust, 'this host verifies that member by it'),
    ),
    ...former.map((address) => absent(pinnedAuthority(input, address), 'no router has that address')),
    trusted(authority, configured.trust, 'clients verify the server by it'),
    privateFile(certificate, own, [key, chain], "the server's certificate"),
  ];
};

/** The file by which to verify the member at `address`. A host that cannot write its files still has to replicate. */
export const authorityFor = (input: Input, tls: TlsSeen | undefined, address: string): string => {
  const isWanted = tls?.pinned?.wanted.some((one) => one.address === address);
  const isWrittenFirst = tls?.onDisk === undefined;
  return isWanted && (isWrittenFirst || tls.pinned?.onDisk.includes(address))
    ? pinnedAuthority(input, address)
    : placesOf(input).authority;
};

export const isRenewing = ({ configured, onDisk }: TlsSeen): boolean =>
  configured !== undefined && configured.certificate.chain !== onDisk?.certificate.chain;

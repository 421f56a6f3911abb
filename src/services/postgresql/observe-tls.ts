/** Reads the certificate that a PostgreSQL server has, and gets the one that it is to have. */
import { randomBytes } from 'node:crypto';
import type { Files } from '../../host/files/port.ts';
import { known, lastKnown } from '../../model/reading.ts';
import type { Secret } from '../../model/secret.ts';
import { certificateOf } from '../../tls/certificates.ts';
import { secretFor } from '../../tls/keys.ts';
import { type Seen, type TlsSource, tlsMaterial } from '../../tls/sources.ts';
import { tlsSourceOf } from '../common/tls-option.ts';
import type { ServerTls, TlsSeen } from './observed.ts';
import type { Input } from './options.ts';
import { type Places, placesOf } from './places.ts';

const readOnDisk = async (places: Places, files: Files): Promise<ServerTls | undefined> => {
  const [trust = '', own = ''] = await Promise.all([
    files.read(places.authority),
    files.read(places.certificate),
  ]);
  const pair = { name: places.certificate, text: secretFor('TLS key', own) };
  const certificate = certificateOf({
    authority: { name: places.authority, text: trust },
    certificate: pair,
    key: pair,
  });
  return typeof certificate === 'string' ? undefined : { trust, certificate };
};

/** A MySQL cluster may have the same authority, and would take a client's certificate for a member's. */
const sourceOf = ({ options }: Input): TlsSource => {
  const addresses = options.listen.filter((one) => /^[1-9][\d.]+$/.test(one));
  const source = tlsSourceOf(options.tls, 'postgresql', addresses);
  return { ...source, server: source.server && { ...source.server, serverOnly: true, asClient: false } };
};

const withSeed = (seen: Seen, password: Secret): Seen => {
  const bundle = lastKnown(seen.secrets)?.value ?? { name: '', version: '', credentials: {} };
  const credentials = { ...bundle.credentials, tls: { username: 'tls', password } };
  return { ...seen, secrets: known({ ...bundle, credentials }, seen.at) };
};

export const observeTls = async (input: Input, seen: Seen, files: Files): Promise<TlsSeen> => {
  const [places, source] = [placesOf(input), sourceOf(input)];
  const onDisk = await readOnDisk(places, files);
  const keys = lastKnown(seen.secrets)?.value.credentials;
  // A secret that cannot be read holds up no first start, and changes no authority.
  const lacksSeed = keys === undefined ? onDisk === undefined : (keys['tls'] ?? keys['peer']) === undefined;
  const isLocal = source.certificates === 'own' && lacksSeed && !input.options.replication;
  const stored = isLocal ? (await files.read(places.seed))?.trim() : undefined;
  const seed = isLocal ? secretFor(places.seed, stored ?? randomBytes(32).toString('hex')) : undefined;
  const { authorities, certificates, problem } = await tlsMaterial(
    source,
    seed ? withSeed(seen, seed) : seen,
    files,
  );
  const [certificate] = certificates;
  const configured = certificate && { trust: authorities.map(({ pem }) => pem).join(''), certificate };
  return { onDisk, configured, problem, newSeed: stored === undefined ? seed : undefined };
};

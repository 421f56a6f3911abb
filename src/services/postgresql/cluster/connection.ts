/** How a member logs in to another. Pure. */

import { sha256 } from '../../../lib/sha256.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { deriveSecret, type Secret } from '../../../model/secret.ts';
import type { FileWant } from '../../../model/want.ts';
import { privateFile } from '../../common/wants.ts';
import { authorityFor, memberTlsMode, sslModeOf } from '../desired-tls.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { memberPlacesOf, replicator } from './places.ts';
import { memberReport } from './reports.ts';
/** The password is derived, so that it needs neither quoting nor normalizing. */
export const replicatorPassword = ({ secrets }: Pick<Facts, 'secrets'>): Secret | undefined => {
  const key = lastKnown(secrets)?.value.credentials['replication'];
  return key && deriveSecret(key.password, replicator);
};

export const passwordFile = (input: Input, facts: Facts): readonly FileWant[] => {
  const password = replicatorPassword(facts);
  const path = memberPlacesOf(input).passwords;
  if (password === undefined) return [];
  const content = [`*:*:*:${replicator}:`, password, '\n'];
  return [privateFile(path, placesOf(input).own, content, 'members log in to each other with it')];
};

/** A member's name as a standby, and that of the slots that keep WAL for it. */
export const standbyName = (instance: string): string =>
  `hostkeel_${/^[a-z\d-]{1,50}$/.test(instance) ? instance.replaceAll('-', '_') : sha256(instance).slice(0, 32)}`;

/** libpq ignores a certificate whose file is missing. */
export const conninfoOf = (
  input: Input,
  { peers }: Pick<Facts, 'peers'>,
  observed: Pick<Observed, 'tls'>,
  address: string,
): string => {
  const { port } = placesOf(input);
  const authority = authorityFor(input, observed.tls, address);
  const { certificate } = memberPlacesOf(input);
  const isNamed = peers.some(
    ({ status }) => memberReport.anyAge(status, input.service).certifiedAddress === address,
  );
  const tls =
    memberTlsMode(input.options) === 'off'
      ? 'sslmode=prefer'
      : `sslmode=${isNamed ? 'verify-full' : sslModeOf(input)} sslrootcert=${authority}`;
  const patience = 'connect_timeout=3 tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2';
  return `host=${address} port=${port} user=${replicator} passfile=${memberPlacesOf(input).passwords} ${tls} sslcert=${certificate} sslkey=${certificate} ${patience}`;
};

export const sourceIn = (conninfo: string): string | undefined => /\bhost=(\S+)/.exec(conninfo)?.[1];

/** Reads the authorities from the files of this host's services. It needs neither the daemon nor the secret. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { loadConfig } from '../../config/load.ts';
import { bindServices } from '../../engine/profile/bind.ts';
import { messageOf } from '../../lib/message.ts';
import type { Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import { profiles } from '../../services/index.ts';
import { certificatesIn } from '../../tls/keys.ts';

interface Place {
  readonly service: string;
  readonly path: string;
}

const placesOnHost = async (paths: Paths): Promise<readonly Place[]> => {
  const { config } = await loadConfig(paths.config, profiles);
  return bindServices(config, profiles, Object.keys(config.services)).flatMap(({ name, authority }) =>
    authority === undefined ? [] : [{ service: name, path: join(paths.root, authority) }],
  );
};

const placesInHome = async (home: string): Promise<readonly Place[]> => {
  const folder = join(home, 'settings');
  const services = await readdir(folder).catch((error: unknown) => {
    throw new OperatorError(
      'usage',
      `${home} is not a home of agent up: ${messageOf(error)}`,
      'name the folder .hostkeel beside its configuration',
    );
  });
  return services.map((service) => ({ service, path: join(folder, service, 'authority.pem') }));
};

/** Empty without the file. */
const certificatesAt = async (path: string) => {
  const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw new OperatorError(
      error.code === 'EACCES' ? 'noperm' : 'failed',
      `cannot read ${path}: ${error.code}`,
      'run it as root',
    );
  });
  const found = text === undefined ? [] : certificatesIn(text);
  if (found === undefined)
    throw new OperatorError('failed', `${path} has no certificate in PEM`, 'agent status');
  return found.map((one) => ({
    subject: one.subject,
    fingerprint: one.fingerprint256,
    expires: one.validToDate.toISOString(),
    pem: one.toString(),
  }));
};

const namesOf = (places: readonly Pick<Place, 'service'>[]): string[] => places.map(({ service }) => service);

export const readAuthorities = async (
  paths: Paths,
  service: string | undefined,
  home: string | undefined,
) => {
  const all = await (home === undefined ? placesOnHost(paths) : placesInHome(home));
  const places = all.filter((place) => service === undefined || place.service === service);
  if (places.length === 0)
    throw new OperatorError(
      'usage',
      `no service ${service === undefined ? '' : `"${service}" `}of this configuration has an authority`,
      all.length === 0
        ? 'run it on a host of MySQL, MariaDB, PostgreSQL or Pulsar'
        : `name one of ${namesOf(all).join(', ')}`,
    );
  const read = await Promise.all(
    places.map(async (place) => ({ ...place, certificates: await certificatesAt(place.path) })),
  );
  const found = read.filter(({ certificates }) => certificates.length > 0);
  const [first] = found;
  if (first === undefined)
    throw new OperatorError(
      'unavailable',
      `TLS is off, or not set up yet on this host: there is no ${places.map(({ path }) => path).join(', ')}`,
      `see agent status, and the option tls (${docPage('README')} has a page on TLS for each service)`,
    );
  const sets = found.map(({ certificates }) =>
    certificates
      .map(({ fingerprint }) => fingerprint)
      .toSorted()
      .join(),
  );
  if (new Set(sets).size > 1)
    throw new OperatorError(
      'usage',
      `${namesOf(found).join(', ')} have different authorities`,
      `name one: agent authority ${first.service}`,
    );
  return { services: namesOf(found), certificates: first.certificates };
};

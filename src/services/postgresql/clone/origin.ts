/** What the job that makes a clone needs to know of the service, with pgBackRest's configuration for the origin. Pure. */

import { posix } from 'node:path';
import { type CloneSettings, originKeyName, type PostgresqlClone } from '../../../model/clone.ts';
import { OperatorError } from '../../../model/errors.ts';
import { cloneKeys } from '../../../model/key-names.ts';
import { readingCommands, repositoryFolderOf } from '../../../model/repository.ts';
import { type Credential, type SecretBundle, secretMatches } from '../../../model/secret.ts';
import { cloneProblems, cloneSettingsOf } from '../../common/clone-option.ts';
import { heading } from '../../common/desired-files.ts';
import { exporterUser } from '../../common/exporter/exporter.ts';
import { backedOf, serverOf } from '../backup/backed.ts';
import { type Options, placeOf, runOptions, section, unwritable } from '../backup/desired-settings.ts';
import { repositoryOf, s3KeyOf } from '../backup/options.ts';
import { replicator } from '../cluster/places.ts';
import { fileNames } from '../edits.ts';
import { loginOf } from '../login.ts';
import { databaseOf, type Input, superuser } from '../options.ts';
import { placesOf } from '../places.ts';

/** The login of the clone's own backups serves too, if they are on the same S3 server. */
const s3LoginOf = (
  input: Input,
  { from }: CloneSettings,
  { credentials }: SecretBundle,
): Credential | undefined => {
  const backed = backedOf(input);
  const own = backed && repositoryOf(backed).target;
  const hostOf = (endpoint = 'https://aws'): string => new URL(endpoint).host;
  const isSameServer =
    own?.kind === 's3' && from.kind === 's3' && hostOf(own.endpoint) === hostOf(from.endpoint);
  return (
    credentials[cloneKeys.s3] ?? (backed && isSameServer ? credentials[s3KeyOf(backed.backup)] : undefined)
  );
};

const originPlace = (
  input: Input,
  clone: CloneSettings,
  secret: SecretBundle,
  home: string | undefined,
): Options => {
  const { from, region, caFile } = clone;
  const place = { target: from, folder: repositoryFolderOf(clone.of), region, ca_file: caFile };
  if (from.kind === 'directory') return placeOf(place, undefined, home);
  const login = s3LoginOf(input, clone, secret);
  if (login === undefined ? from.endpoint !== undefined : login.username === cloneKeys.s3)
    throw new OperatorError(
      'config',
      `secret ${secret.name} has no access key for ${from.endpoint ?? 'S3'}`,
      `give it the key "${cloneKeys.s3}": {"username": "ACCESS KEY ID", "password": "SECRET ACCESS KEY"}`,
    );
  const server = from.endpoint === undefined ? undefined : new URL(from.endpoint);
  const endpoint = server && { host: server.hostname, port: Number(server.port || 443) };
  return placeOf({ ...place, endpoint }, login, home);
};

const refuseUnwritable = (options: Options): void => {
  for (const [key, value = ''] of Object.entries(options))
    if (typeof value === 'string' ? unwritable.test(value) : secretMatches(value, unwritable))
      throw new OperatorError(
        'config',
        `the secret's value for the origin's ${key} has a control character or a space at one end, which pgBackRest cannot read`,
        'remove it',
      );
};

/** Only the sections of commands that read name the origin. For any other, the repository is a path that cannot exist. */
const settingsOf =
  (input: Input, clone: CloneSettings): PostgresqlClone['settingsOf'] =>
  (secret, home) => {
    const server = serverOf(input);
    const pass = secret.credentials[originKeyName(clone, secret.credentials)]?.password;
    const origin = {
      ...originPlace(input, clone, secret, home),
      ...(pass && { 'repo1-cipher-type': 'aes-256-cbc', 'repo1-cipher-pass': pass }),
    };
    refuseUnwritable(origin);
    const global = { 'repo1-path': '/dev/null/the-origin-is-read-only', ...runOptions({ ...input, server }) };
    return [
      heading,
      ...section('global', global),
      ...readingCommands.flatMap((command) => section(`global:${command}`, origin)),
      ...section('db', { 'pg1-path': server.datadir }),
    ];
  };

export const cloneOf = (input: Input): PostgresqlClone | undefined => {
  const { clone, backup, version, replication } = input.options;
  if (clone === undefined) return undefined;
  const settings = { ...cloneSettingsOf(clone), caFile: clone.ca_file };
  return {
    ...settings,
    kind: 'postgresql',
    users: Object.keys(input.options.users ?? {}),
    server: serverOf(input),
    isMember: replication === true,
    ownBegin: backup?.begin,
    version,
    database: databaseOf(input),
    inherited: [...Object.values(fileNames), posix.basename(placesOf(input).seed)],
    ownRoles: (secret) => [
      superuser,
      replicator,
      exporterUser,
      loginOf(input, secret)?.user ?? input.options.user ?? databaseOf(input),
    ],
    settingsOf: settingsOf(input, settings),
  };
};

export const problemsOfClone = (input: Input): readonly string[] => {
  const { clone, source } = input.options;
  if (clone === undefined) return [];
  const backed = backedOf(input);
  return [
    ...cloneProblems(clone, repositoryFolderOf(clone.of), backed && repositoryOf(backed), 'backup.name'),
    ...(source === undefined
      ? []
      : ['clone: a cluster begins with a clone or with a source: remove one of them']),
    ...(input.config.foreground === undefined
      ? []
      : ['clone: it needs a systemd unit, which agent up does not have: leave out clone here']),
    ...(/^\/[\w.@/-]+$/.test(serverOf(input).datadir) || input.config.foreground !== undefined
      ? []
      : ['directory: with clone, the path may have only letters, digits and . _ - @ /']),
  ];
};

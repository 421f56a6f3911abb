/** What the job that makes a clone needs to know of the service, with pgBackRest's configuration for the origin. Pure. */

import { posix } from 'node:path';
import { type CloneSettings, originKeyName, type PostgresqlClone } from '../../../model/clone.ts';
import { OperatorError } from '../../../model/errors.ts';
import { cloneKeys } from '../../../model/key-names.ts';
import { readingCommands, repositoryFolderOf } from '../../../model/repository.ts';
import { type Credential, type SecretBundle, secretMatches, type Text } from '../../../model/secret.ts';
import { cloneProblems, cloneSettingsOf } from '../../common/clone-option.ts';
import { heading } from '../../common/desired-files.ts';
import { exporterUser } from '../../common/exporter/exporter.ts';
import { backedOf, serverOf } from '../backup/backed.ts';
import { repositoryOf, s3KeyOf } from '../backup/options.ts';
import { replicator } from '../cluster/places.ts';
import { fileNames } from '../edits.ts';
import { loginOf } from '../login.ts';
import { databaseOf, type Input, superuser } from '../options.ts';
import { placesOf } from '../places.ts';

type Options = { readonly [name: string]: Text[number] | undefined };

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

const placeOf = (
  input: Input,
  clone: CloneSettings,
  secret: SecretBundle,
  home: string | undefined,
): Options => {
  const { from, region = home ?? 'eu-west-1' } = clone;
  const folder = repositoryFolderOf(clone.of);
  if (from.kind === 'directory') return { 'repo1-path': posix.join(from.path, folder) };
  const login = s3LoginOf(input, clone, secret);
  const server = from.endpoint === undefined ? undefined : new URL(from.endpoint);
  if (login === undefined ? server !== undefined : login.username === cloneKeys.s3)
    throw new OperatorError(
      'config',
      `secret ${secret.name} has no access key for ${from.endpoint ?? 'S3'}`,
      `give it the key "${cloneKeys.s3}": {"username": "ACCESS KEY ID", "password": "SECRET ACCESS KEY"}`,
    );
  return {
    'repo1-type': 's3',
    'repo1-path': posix.join('/', from.prefix, folder),
    'repo1-s3-bucket': from.bucket,
    'repo1-s3-region': region,
    'repo1-s3-endpoint':
      server?.hostname ?? `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`,
    'repo1-storage-port': server?.port || undefined,
    'repo1-s3-uri-style': 'path',
    'repo1-storage-ca-file': clone.caFile,
    'repo1-s3-key-type': login === undefined ? 'auto' : 'shared',
    'repo1-s3-key': login?.username,
    'repo1-s3-key-secret': login?.password,
  };
};

/** pgBackRest's file has no quoting: a line ends a value, and spaces at its ends are dropped. */
const unwritable = /\p{Cc}|^\s|\s$/u;

const section = (name: string, options: Options): Text => [
  `[${name}]\n`,
  ...Object.entries(options).flatMap(([key, value]) => {
    if (value === undefined) return [];
    if (typeof value === 'string' ? unwritable.test(value) : secretMatches(value, unwritable))
      throw new OperatorError(
        'config',
        `the secret's value for the origin's ${key} has a control character or a space at one end, which pgBackRest cannot read`,
        'remove it',
      );
    return [`${key}=`, value, '\n'];
  }),
];

/** Only the sections of commands that read name the origin. For any other, the repository is a path that cannot exist. */
const settingsOf =
  (input: Input, clone: CloneSettings): PostgresqlClone['settingsOf'] =>
  (secret, home) => {
    const { datadir, socketDirectory } = serverOf(input);
    const pass = secret.credentials[originKeyName(clone, secret.credentials)]?.password;
    const origin = {
      ...placeOf(input, clone, secret, home),
      ...(pass && { 'repo1-cipher-type': 'aes-256-cbc', 'repo1-cipher-pass': pass }),
    };
    const global = {
      'repo1-path': '/dev/null/the-origin-is-read-only',
      'lock-path': `${socketDirectory}/pgbackrest-${input.service}`,
      'log-level-file': 'off',
      'log-level-console': 'off',
      'log-level-stderr': 'error',
    };
    return [
      heading,
      ...section('global', global),
      ...readingCommands.flatMap((command) => section(`global:${command}`, origin)),
      ...section('db', { 'pg1-path': datadir }),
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

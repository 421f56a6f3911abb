/** pgBackRest's configuration file, and the server's settings that send the WAL to it. Pure. */

import { posix } from 'node:path';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { archiveTimeoutMs, retentionOptions } from '../../../model/repository.ts';
import { type Credential, type SecretBundle, secretMatches, type Text } from '../../../model/secret.ts';
import { type Machine, transferShare } from '../../../model/transfer.ts';
import type { FileWant, Want } from '../../../model/want.ts';
import { countedMembers } from '../../../protocol/record/digest.ts';
import { heading, textFile } from '../../common/desired-files.ts';
import { lasting, privateFile, refuse, waitFor } from '../../common/wants.ts';
import { archiveScript, archiveScriptPath, singleArchiveScript } from './archive-script.ts';
import { type Backed, encryptionKey, repositoryOf, s3KeyOf } from './options.ts';

export type Options = { readonly [name: string]: Text[number] | undefined };
type Credentials = SecretBundle['credentials'];

/** The settings of the server. `archive_mode` takes effect only with a restart. */
export const archiveSettings = (backed: Backed | undefined): { readonly [name: string]: string } => {
  if (backed === undefined) return {};
  return {
    archive_mode: backed.isMember ? 'always' : 'on',
    archive_command: `exec bash ${archiveScriptPath(repositoryOf(backed))} "%p"`,
    archive_timeout: `${Math.round(backed.backup.logs / 1_000)}s`,
  };
};

export const archiveScriptFile = (backed: Backed, facts: Facts): FileWant => {
  const repository = repositoryOf(backed);
  const list = lastKnown(facts.members)?.value;
  const isAlone = list !== undefined && countedMembers(list).length === 1;
  // A push waits for the repository for half of its time.
  const pushes = 2 * transferShare(facts.host, 'serving').workers;
  const script = backed.isMember
    ? archiveScript(repository, isAlone, pushes)
    : singleArchiveScript(repository, pushes);
  return lasting(textFile(archiveScriptPath(repository), script, 'it archives the WAL'));
};

interface Place
  extends Pick<Backed['backup'], 'target' | 'endpoint' | 'region' | 'uri_style' | 'verify_tls' | 'ca_file'> {
  readonly folder: string;
}

/** Where a repository is, and how it is read. `home`: the host's region. */
export const placeOf = (place: Place, login: Credential | undefined, home: string | undefined): Options => {
  const { target, folder, endpoint, region = home ?? 'eu-west-1' } = place;
  if (target.kind === 'directory') return { 'repo1-path': posix.join(target.path, folder) };
  return {
    'repo1-type': 's3',
    'repo1-path': posix.join('/', target.prefix, folder),
    'repo1-s3-bucket': target.bucket,
    'repo1-s3-region': region,
    'repo1-s3-endpoint':
      endpoint?.host ?? `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`,
    'repo1-storage-port': endpoint && `${endpoint.port}`,
    'repo1-s3-uri-style': place.uri_style ?? 'path',
    'repo1-storage-verify-tls': place.verify_tls === false ? 'n' : 'y',
    'repo1-storage-ca-file': place.ca_file,
    // Each process has one part on its way. A WAL segment is then one request.
    'repo1-storage-upload-chunk-size': '16MB',
    'repo1-s3-key-type': login === undefined ? 'auto' : 'shared',
    'repo1-s3-key': login?.username,
    'repo1-s3-key-secret': login?.password,
  };
};

/** Its locks lie beside the server's socket, and it logs only errors, to whoever has called it. */
export const runOptions = ({ service, server }: Pick<Backed, 'service' | 'server'>): Options => ({
  'lock-path': `${server.socketDirectory}/pgbackrest-${service}`,
  'log-level-file': 'off',
  'log-level-console': 'off',
  'log-level-stderr': 'error',
});

export const section = (name: string, options: Options): Text => [
  `[${name}]\n`,
  ...Object.entries(options).flatMap(([key, value]) => (value === undefined ? [] : [`${key}=`, value, '\n'])),
];

/** `home`: the host's region. */
export const configFile = (
  backed: Backed,
  credentials: Credentials,
  home?: string,
  machine?: Machine,
): FileWant => {
  const { backup, server } = backed;
  const { configPath, stanza, folder } = repositoryOf(backed);
  const pass = credentials[encryptionKey]?.password;
  const global = {
    ...placeOf({ ...backup, folder }, credentials[s3KeyOf(backup)], home),
    ...(pass && { 'repo1-cipher-type': 'aes-256-cbc', 'repo1-cipher-pass': pass }),
    ...retentionOptions(backup.keep),
    // Small files are stored together: a database has a thousand of them, and each would be a request.
    'repo1-bundle': 'y',
    // An incremental backup must have the type of its full one. The level may change.
    'compress-type': 'zst',
    'compress-level': '1',
    'process-max': machine && `${transferShare(machine, 'serving').streams}`,
    'start-fast': 'y',
    'archive-timeout': `${archiveTimeoutMs / 1_000}`,
    // It refuses archive_mode = always, for fear that standbys push WAL too.
    'archive-mode-check': backed.isMember ? 'n' : undefined,
    // After a failover, another host may still write to the backup that would be resumed.
    resume: backed.isMember ? 'n' : undefined,
    ...runOptions(backed),
  };
  const own = {
    'pg1-path': server.datadir,
    'pg1-port': `${server.port}`,
    'pg1-socket-path': server.socketDirectory,
  };
  const content = [heading, ...section('global', global), '\n', ...section(stanza, own)];
  // It lasts, because commands read it, also while the service is refused.
  return privateFile(
    configPath,
    { owner: server.user, group: server.user },
    content,
    'options.backup asks for it',
  );
};

/** pgBackRest's file has no quoting: a line ends a value, and spaces at its ends are dropped. */
export const unwritable = /\p{Cc}|^\s|\s$/u;

const obstacleOf = ({ backup }: Backed, { name, credentials }: SecretBundle): Want | undefined => {
  const key = backup.target.kind === 's3' ? s3KeyOf(backup) : undefined;
  const login = key === undefined ? undefined : credentials[key];
  const form = `{"username": "ACCESS KEY ID", "password": "SECRET ACCESS KEY"}`;
  if (login === undefined && (backup.endpoint ?? backup.secret_key) !== undefined)
    return waitFor('local', `the secret has the key "${key}"`, [name], `S3 needs a login: ${form}`);
  if (login !== undefined && (login.username === key || unwritable.test(login.username)))
    return refuse(`the key "${key}" in secret ${name} has no usable access key id`, `make it ${form}`);
  const odd = [encryptionKey, key ?? encryptionKey].find((one) => {
    const password = credentials[one]?.password;
    return password !== undefined && secretMatches(password, unwritable);
  });
  if (odd === undefined) return undefined;
  return refuse(
    `the key "${odd}" in secret ${name} has a control character or a space at one end, which pgBackRest cannot read`,
    'remove it',
  );
};

/** The file, or why it cannot be written. It waits for the secret: nobody would notice that backups are not encrypted. */
export const settingsWant = (backed: Backed, facts: Pick<Facts, 'secrets' | 'identity' | 'host'>): Want => {
  const bundle = lastKnown(facts.secrets)?.value;
  if (bundle === undefined)
    return waitFor('local', 'the secret is read', ['the secret'], 'it may have the keys for backups');
  return (
    obstacleOf(backed, bundle) ??
    configFile(backed, bundle.credentials, lastKnown(facts.identity)?.value.region, facts.host)
  );
};

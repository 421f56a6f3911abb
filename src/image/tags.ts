/** Observes the values of an image's tags on this machine. It asks the servers' programs, however they were installed. */
import type { Files } from '../host/files/port.ts';
import { complaint, succeeded } from '../host/processes/failed.ts';
import type { Processes } from '../host/processes/port.ts';
import type { CallContext } from '../model/call.ts';
import { OperatorError } from '../model/errors.ts';
import { type ImageTags, type InstalledServer, imageTagsOf } from '../model/image-tags.ts';

interface Ports {
  readonly files: Files;
  readonly processes: Processes;
}

/** What the command prints, and the pattern's group in that. */
const ask = async ({ processes }: Ports, argv: readonly string[], pattern: RegExp, ctx: CallContext) => {
  const result = await processes.run(argv, {}, ctx);
  const found = succeeded(result) ? pattern.exec(result.stdout)?.[1] : undefined;
  if (found !== undefined) return { found, printed: result.stdout };
  throw new OperatorError(
    'failed',
    `${argv.join(' ')} does not tell its version: ${complaint(result)}`,
    `install ${argv[0]} again, or remove it`,
  );
};

const listIf = async (files: Files, folder: string): Promise<readonly string[]> =>
  (await files.exists(folder)) ? files.list(folder) : [];

const existing = async (files: Files, paths: readonly string[]): Promise<readonly string[]> => {
  const there = await Promise.all(paths.map((path) => files.exists(path)));
  return paths.filter((_, at) => there[at]);
};

/** ICU is the one that this program loads: a machine may have several. */
const postgresqlAt = async (ports: Ports, program: string, ctx: CallContext): Promise<InstalledServer> => {
  const version = await ask(ports, [program, '--version'], /\(PostgreSQL\) (\d\S*)/, ctx);
  const glibc = await ask(ports, ['getconf', 'GNU_LIBC_VERSION'], /^glibc (\d+\.\d+)/, ctx);
  const loaded = await ask(ports, ['ldd', program], /(libc\.so)/, ctx);
  const icu = /libicui18n\.so\.(\d+)/.exec(loaded.printed)?.[1];
  return {
    product: 'postgresql',
    version: version.found,
    sortsWith: [
      { library: 'glibc', version: glibc.found },
      ...(icu === undefined ? [] : [{ library: 'icu', version: icu } as const]),
    ],
  };
};

/** Debian's, those of the PostgreSQL project's RPMs, and Amazon Linux's. */
const postgresqlServers = async (ports: Ports, ctx: CallContext): Promise<readonly InstalledServer[]> => {
  const { files } = ports;
  const folders = [
    ...(await listIf(files, '/usr/lib/postgresql')).map((major) => `/usr/lib/postgresql/${major}`),
    ...(await listIf(files, '/usr'))
      .filter((name) => name.startsWith('pgsql-'))
      .map((name) => `/usr/${name}`),
    '/usr',
  ];
  const programs = await existing(
    files,
    folders.map((folder) => `${folder}/bin/postgres`),
  );
  return Promise.all(programs.map((program) => postgresqlAt(ports, program, ctx)));
};

const mysqlServers = async (ports: Ports, ctx: CallContext): Promise<readonly InstalledServer[]> => {
  const [program] = await existing(ports.files, ['/usr/sbin/mariadbd', '/usr/sbin/mysqld']);
  if (program === undefined) return [];
  const { found, printed } = await ask(
    ports,
    [program, '--no-defaults', '--version'],
    /Ver (\d+\.\d\S*)/,
    ctx,
  );
  const product = (['mariadb', 'percona'] as const).find((name) => printed.toLowerCase().includes(name));
  return [{ product: product ?? 'mysql', version: found }];
};

const pulsarServers = async ({ files }: Ports): Promise<readonly InstalledServer[]> => {
  const jars = await listIf(files, '/opt/pulsar/lib');
  const [version] = jars.flatMap((jar) => /pulsar-broker-common-(\d[\w.-]*)\.jar$/.exec(jar)?.[1] ?? []);
  return version === undefined ? [] : [{ product: 'pulsar', version }];
};

export const installedServers = async (ports: Ports, ctx: CallContext): Promise<readonly InstalledServer[]> =>
  (await Promise.all([postgresqlServers(ports, ctx), mysqlServers(ports, ctx), pulsarServers(ports)])).flat();

/** `release`: the version of the agent that asks. */
export const imageTagsOfHost = async (ports: Ports, release: string, ctx: CallContext): Promise<ImageTags> =>
  imageTagsOf(await installedServers(ports, ctx), release);

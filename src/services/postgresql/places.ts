/** Where a PostgreSQL service has its data, its socket and its programs, and who owns them. Pure. */
import { resolve } from 'node:path';
import { unitNameOf } from '../../model/program.ts';
import { markerName } from '../common/marker.ts';
import { ownerOf, serviceFolders } from '../common/places.ts';
import type { Input } from './options.ts';

/** The account that the packages make. */
export const account = 'postgres';

/** The path of a socket has at most 107 bytes, and the server reads the folder as a list. */
const holdsSocket = (folder: string): boolean => Buffer.byteLength(folder) <= 90 && !/[,"\s]/.test(folder);

const fromConfig = ({ config }: Input, path: string): string =>
  resolve(config.foreground?.directory ?? '/', path);

export const placesOf = (input: Input) => {
  const { service, options, config } = input;
  const { settings, data: preset } = serviceFolders(service, config);
  const folder = fromConfig(input, options.directory ?? preset);
  const beside = holdsSocket(folder) ? folder : '/tmp';
  return {
    unit: unitNameOf(service),
    /** May be a mount point. Entries whose names begin with `.hostkeel` are the agent's work in progress. */
    folder,
    /** PGDATA, with the settings files. It gets its name by a rename, once it is whole. */
    data: `${folder}/data`,
    /** In the data, and so in its backups: it says that the agent made the data. */
    marker: `${folder}/data/${markerName}`,
    /** The agent's own files for this service. */
    settings,
    /** Apart from the data: it says that there was data, so that its loss is noticed. */
    witness: `${settings}/has-data`,
    /** What clients trust; the server's key and certificate, in one file so that they change together. */
    authority: `${settings}/authority.pem`,
    certificate: `${settings}/server.pem`,
    /** The authority's seed, if the secret has none. It is in the data, so that a restore keeps the authority. */
    seed: `${folder}/data/.hostkeel-tls`,
    /** The folder of the server's socket. */
    socket: config.foreground === undefined ? '/run/postgresql' : beside,
    port: options.port,
    /** Who owns the files. */
    own: ownerOf(account, config),
    /** Who runs the server and its tools: spread it into a program or a command. Empty without root's rights. */
    as: config.foreground?.account === undefined ? { user: account } : {},
  };
};

export type Places = Readonly<ReturnType<typeof placesOf>>;

/** What a member trusts when it connects to the one at `address`. */
export const pinnedAuthority = (input: Input, address: string): string =>
  `${placesOf(input).settings}/authority-${address}.pem`;

export const pinnedAddressOf = (name: string): string | undefined =>
  /^authority-([\d.]+)\.pem$/.exec(name)?.[1];

export const socketOf = (input: Input): string => `${placesOf(input).socket}/.s.PGSQL.${input.options.port}`;

/** One installation of PostgreSQL. */
export interface Binaries {
  /** The folder of postgres, initdb and psql. */
  readonly bin: string;
  readonly major: number;
  /** With the minor version. */
  readonly version?: string;
  /** pg_stat_statements is not beside them. RPMs have it in a package of its own. */
  readonly lacksStatistics?: true;
}

/** In the order of preference. */
export const majors: readonly number[] = [16, 18, 17, 15];

/**
 * The folders that may hold the programs, best first: Debian's, those of the PostgreSQL project's RPMs, and Amazon Linux's.
 * `wanted`: the major version, if it is settled. `path`: the folders of PATH, which only `agent up` uses.
 */
export const binFolders = (
  input: Input,
  wanted: number | undefined,
  path: readonly string[],
): readonly string[] => {
  if (input.options.bin !== undefined) return [fromConfig(input, input.options.bin)];
  const packaged = [...(wanted === undefined ? [] : [wanted]), ...majors].flatMap((major) => [
    `/usr/lib/postgresql/${major}/bin`,
    `/usr/pgsql-${major}/bin`,
  ]);
  const own = input.config.foreground === undefined ? [] : path.filter((folder) => folder.startsWith('/'));
  return [...new Set([...own, ...packaged, '/usr/bin'])];
};

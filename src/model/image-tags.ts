/** The tags of a machine image that say whether it can take over a host's data, and how their values are made. */

export const imageTagNames = {
  server: 'hostkeel:server',
  collation: 'hostkeel:collation',
  release: 'hostkeel:release',
} as const;

export interface ImageTags {
  /** The series of each installed server, such as `postgresql-17` or `mariadb-11.8`, or `none`. */
  readonly server: string;
  /** The libraries that decide the order of text in indexes, such as `glibc-2.41 icu-76`, or `none`. */
  readonly collation: string;
  /** The agent's version. */
  readonly release: string;
}

export interface InstalledServer {
  readonly product: 'postgresql' | 'mariadb' | 'mysql' | 'percona' | 'pulsar';
  /** Such as `17.6` or `8.0.43-34`. */
  readonly version: string;
  /** Only PostgreSQL takes its collations from libraries; the others bring their own. */
  readonly sortsWith?: readonly { readonly library: 'glibc' | 'icu'; readonly version: string }[];
}

export const seriesOf = ({ product, version }: InstalledServer): string =>
  `${product}-${version
    .split(/\D/)
    .slice(0, product === 'postgresql' ? 1 : 2)
    .join('.')}`;

const listed = (words: readonly string[]): string => [...new Set(words)].toSorted().join(' ') || 'none';

export const imageTagsOf = (servers: readonly InstalledServer[], release: string): ImageTags => ({
  server: listed(servers.map(seriesOf)),
  collation: listed(
    servers.flatMap(({ sortsWith = [] }) => sortsWith.map(({ library, version }) => `${library}-${version}`)),
  ),
  release,
});

/** By the names that they have in EC2. */
export const namedImageTags = (tags: ImageTags): { readonly [name: string]: string } => ({
  [imageTagNames.server]: tags.server,
  [imageTagNames.collation]: tags.collation,
  [imageTagNames.release]: tags.release,
});

/** The specification of a machine image, and the findings from checking an image. */

/** A path with its owner and mode. A package may change those of its own directory. */
export interface Place {
  readonly path: string;
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
}

/** The file that holds the sha256 of the archive from which a directory was unpacked. */
export const archiveMarker = (path: string): string => `${path}/.hostkeel-archive`;

/** A package's exact version, and where to get it if no repository of the host has it. */
export interface ExactPackage {
  /** In the package manager's format. A `*` at the end matches any rest. */
  readonly version: string;
  readonly url?: string | undefined;
  readonly sha256?: string | undefined;
}

export interface Archive {
  readonly url: string;
  readonly sha256: string;
  /** Where the archive is unpacked, without its top folder. */
  readonly path: string;
}

export interface KernelSpec {
  readonly sysctl: { readonly [key: string]: string };
  readonly hugepages?: 'always' | 'madvise' | 'never';
  readonly openFiles?: number;
  /** Mount points of separate volumes. */
  readonly noatime: readonly string[];
}

/** What a file must not hold or be. A specification accepts a finding by this word and the file's path. */
export const findingKinds = [
  'password',
  'private-key',
  'access-key',
  'token',
  'agent-credentials',
  'server-data',
] as const;
export type FindingKind = (typeof findingKinds)[number];

/** The validated image specification. */
export interface ImageSpec {
  readonly image: string;
  readonly packages: readonly (ExactPackage & { readonly name: string })[];
  readonly archives: readonly Archive[];
  readonly users: readonly { readonly name: string; readonly home: string }[];
  readonly directories: readonly Place[];
  /** The services' data directories. They exist and are empty in the image, and belong to the services once it runs. */
  readonly data: readonly Place[];
  readonly files: readonly (Place & { readonly content: string })[];
  /** Files of packages that somebody else changed on purpose, before the image was made. */
  readonly accepted: readonly string[];
  /** Findings that an operator has accepted as harmless. */
  readonly acceptedFindings: readonly { readonly path: string; readonly kind: FindingKind }[];
  readonly units: { readonly enabled: readonly string[]; readonly disabled: readonly string[] };
  readonly kernel: KernelSpec;
}

/** Installed packages: name → version and a digest of the package's contents. */
export type Inventory = ReadonlyMap<string, { readonly version: string; readonly digest: string }>;

/** The result of applying the specification. It is kept in the image, beside the specification. */
export interface ImageRecord {
  readonly v: 1;
  readonly packages: { readonly [name: string]: { readonly version: string; readonly digest: string } };
  readonly sealed: boolean;
}

/** The specification that the image was made from, as it was written. */
export const specPath = '/etc/hostkeel/image.yaml';
export const recordPath = '/etc/hostkeel/image.json';

/** Unless `host.image_max_age` says otherwise. */
export const defaultImageMaxAgeMs = 60 * 86_400_000;

/** What a host tells about the age of its image. */
export interface ImageAge {
  /** Unix time in ms. */
  readonly builtAt: number;
  /** It is older than the host's `host.image_max_age`. */
  readonly old: boolean;
}

export const imageAge = (
  builtAt: number,
  now: number,
  maxAgeMs: number | 'off' = defaultImageMaxAgeMs,
): ImageAge => ({
  builtAt,
  old: maxAgeMs !== 'off' && now - builtAt > maxAgeMs,
});

export interface ImageFinding {
  /** `package mariadb-server`, a path, a unit, a kernel setting. */
  readonly subject: string;
  readonly found: string;
  /** Present if a specification can accept it. The subject is then a path. */
  readonly kind?: FindingKind;
}

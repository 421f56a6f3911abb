/** A cluster's stored configuration: where it is, its versions, and how far each host has come with one. */

export interface StoredConfig {
  /** `ssm:/NAME` or `s3://BUCKET/KEY`. */
  readonly store: string;
}

export type StoreAddress =
  | { readonly kind: 'ssm'; readonly name: string }
  | { readonly kind: 's3'; readonly bucket: string; readonly key: string };

export const parseStore = (text: string): StoreAddress | undefined => {
  const [, name] = /^ssm:((?:\/[^/\s:]+)+)$/.exec(text) ?? [];
  if (name !== undefined) return { kind: 'ssm', name };
  const [, bucket, key] = /^s3:\/\/([^/\s]+)\/(\S*[^/\s])$/.exec(text) ?? [];
  return bucket === undefined || key === undefined ? undefined : { kind: 's3', bucket, key };
};

export interface VersionName {
  readonly store: string;
  /** The store's own: a number in Parameter Store, and a version id in S3. */
  readonly id: string;
  /** When it was stored, Unix ms. A parameter that is deleted and created again repeats its numbers. */
  readonly at: number;
}

export interface ConfigVersion extends VersionName {
  readonly text: string;
  readonly by?: string | undefined;
}

export const nameOfVersion = ({ store, id, at }: VersionName): VersionName => ({ store, id, at });

export const isSameVersion = (a: VersionName | undefined, b: VersionName | undefined): boolean =>
  a !== undefined && b !== undefined && a.store === b.store && a.id === b.id && a.at === b.at;

/** What the first conclusive trial of a version showed. */
export interface TrialOutcome {
  readonly result: 'passed' | 'failed';
  readonly instance: string;
}

/**
 * `blocked`: nothing has failed, and the rest needs other hosts to have the version too, or a switchover. `scheduled`: a restart waits
 * for the maintenance window. `rejected`: the host has gone back to its last good version.
 */
export type RolloutState = 'waiting' | 'trying' | 'scheduled' | 'blocked' | 'taken' | 'rejected';

/** What a host tells its peers. */
export interface RolloutStatus {
  /** The version that it has loaded. */
  readonly loaded?: VersionName | undefined;
  /** The newest that it has seen in the store. */
  readonly newest?: VersionName | undefined;
  /** The version that all should have, which `state` is about: the newest, unless that has failed. */
  readonly target?: VersionName | undefined;
  /** The trial of the newest. */
  readonly outcome?: TrialOutcome | undefined;
  readonly state: RolloutState;
  /** Lower ranks go first. Absent: it can take no turn now, so nobody waits for it. */
  readonly rank?: number | undefined;
}

/** What only an encrypted answer has: a digest would confirm a guessed password, and a reason may quote a server. */
export interface ConfigurationDetails {
  /** Of each section and service, without regard to files, order and comments. */
  readonly digests: { readonly [part: string]: string };
  /** What its rollout waits for. */
  readonly waitsFor?: string | undefined;
  /** It has taken the version, and a server does not run with all of it yet. */
  readonly unapplied?: { readonly state: 'waiting' | 'scheduled'; readonly because: string } | undefined;
  /** Why it has rejected the newest version, or the target. */
  readonly rejection?: string | undefined;
  /** Why it cannot follow the store. */
  readonly failure?: string | undefined;
}

export interface RolloutHost {
  readonly instance: string;
  readonly name: string;
  /** `files`: it does not use the store. */
  readonly state: RolloutState | 'files' | 'unreachable';
  readonly version?: string | undefined;
  readonly because?: string | undefined;
}

export interface RolloutOverview {
  readonly newest: VersionName;
  readonly state: 'done' | 'rolling' | 'scheduled' | 'rolling-back' | 'failed';
  readonly sentence: string;
  readonly hosts: readonly RolloutHost[];
}

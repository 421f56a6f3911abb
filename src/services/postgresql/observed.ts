/** The types of one observation of a PostgreSQL service. */

import type { FileState } from '../../model/files.ts';
import { lastKnown, type Reading } from '../../model/reading.ts';
import type { Secret } from '../../model/secret.ts';
import type { UnitState } from '../../model/units.ts';
import type { Certificate } from '../../tls/certificates.ts';
import type { MaterialProblem } from '../../tls/sources.ts';
import { markerReader, type Parsed } from '../common/marker-file.ts';
import type { BackupsSeen } from './backup/observe.ts';
import type { MemberSeen } from './cluster/observed.ts';
import type { FileKey, Texts } from './edits.ts';
import type { Binaries } from './places.ts';
import type { Creation } from './tuning.ts';

export interface DataMarker extends Creation {
  readonly v: 1;
  readonly profile: 'postgresql';
  readonly service: string;
  /** Differs for each initdb and each clone. */
  readonly id: string;
  /** Its `CloneRecord`. */
  readonly clone?: unknown;
}

export const parseDataMarker = markerReader<DataMarker>(
  ({ profile, service, id }) =>
    profile === 'postgresql' && typeof service === 'string' && typeof id === 'string',
);

export interface Disk {
  /** The entries of the folder, and of the data directory in it. */
  readonly folder: readonly string[];
  readonly data: readonly string[];
  readonly marker: Parsed<DataMarker>;
  /** From PG_VERSION. */
  readonly major: number | undefined;
  /** Where the witness says that there was data. */
  readonly witness: string | undefined;
  readonly files: { readonly [key in FileKey]: FileState };
  /** From postmaster.pid, which a crash leaves behind. */
  readonly server: { readonly port: number; readonly isReady: boolean } | undefined;
  /** postmaster.pid names no process. The server does not start beside such a file. */
  readonly isLockTorn?: true;
  readonly hasSocketFolder: boolean;
}

export interface LoginAnswer {
  /** `silent`: the server takes no connections. `password`: also for a user that does not exist. `full`: no connection is free. */
  readonly kind: 'ok' | 'silent' | 'password' | 'database' | 'full' | 'refused';
  /** The error message of psql; empty after a login. */
  readonly said: string;
  /** After a login: which database it is. The tasks of dependents run again when it changes. */
  readonly dataId?: string;
  /** Why a login that verifies the server's certificate failed. */
  readonly unverified?: string;
}

export interface ServerTls {
  /** The authorities in PEM. */
  readonly trust: string;
  readonly certificate: Certificate;
}

export interface TlsSeen {
  /** With routers, each certificate has all members' addresses. These forms of the authority vouch only for the one at `address`. */
  readonly pinned?:
    | {
        readonly wanted: readonly { readonly address: string; readonly trust: string }[];
        readonly onDisk: readonly string[];
      }
    | undefined;
  readonly onDisk: ServerTls | undefined;
  /** What the options ask for. Undefined if there is a problem. */
  readonly configured: ServerTls | undefined;
  readonly problem: MaterialProblem | undefined;
  /** The seed of `configured`, if it has yet to be stored. */
  readonly newSeed: Secret | undefined;
}

export interface Observed {
  /** Debian's postgresql.service, and whether it starts clusters of Debian's own. */
  readonly umbrella?: { readonly unit: UnitState; readonly hasClusters: boolean };
  readonly unit: Reading<UnitState>;
  readonly disk: Reading<Disk>;
  /** The programs of the version that the options or the data ask for. */
  readonly binaries: Binaries | undefined;
  /** Other versions that were found instead. */
  readonly others: readonly Binaries[];
  /** Another program listens on the port. */
  readonly isPortTaken: boolean;
  /** A single server runs a program that has since been replaced on disk. */
  readonly isReplaced?: boolean;
  /** The entries of the setting shared_preload_libraries that are not installed. */
  readonly missingPreloads?: readonly string[];
  /** Absent if no login was tried: the server is not up, or the secret has no usable login. */
  readonly login: LoginAnswer | undefined;
  /** Absent while TLS is off. */
  readonly tls?: TlsSeen | undefined;
  readonly backups?: BackupsSeen;
  /** Absent for a single server. */
  readonly cluster?: MemberSeen;
}

/** Undefined without data, and if its marker is broken. */
export const markerOf = ({ disk }: Pick<Observed, 'disk'>): DataMarker | undefined => {
  const marker = lastKnown(disk)?.value.marker;
  return marker?.kind === 'ok' ? marker.value : undefined;
};

/** The number of this host's data, which `formed.ts` decodes; undefined without data. Copies and backups keep it. */
export const defaultsOf = (observed: Observed): number | undefined => {
  const marker = markerOf(observed);
  return marker && (marker.defaults ?? 0);
};

export const textsOf = ({ files }: Disk): Texts =>
  Object.fromEntries(Object.entries(files).map(([key, { text }]) => [key, text]));

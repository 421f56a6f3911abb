/** The ports through which profiles read the host. */

import type { Files } from '../../host/files/port.ts';
import type { Http } from '../../host/http/port.ts';
import type { Processes } from '../../host/processes/port.ts';
import type { Sql } from '../../host/sql/port.ts';
import type { Lines } from '../../host/tcp/port.ts';
import type { Units } from '../../host/units/port.ts';
import type { UnmountedVolumes } from '../../host/volumes/port.ts';
import type { CallContext } from '../../model/call.ts';
import type { MemberList } from '../../model/membership.ts';
import type { Reading } from '../../model/reading.ts';

/** The members of another Auto Scaling group than this host's. Never rejects. */
type Groups = (name: string, ctx: CallContext) => Promise<Reading<MemberList>>;

/** The I/O that a profile may use, for reading only: every change to the host is a step. */
export interface ServicePorts {
  readonly files: Files;
  readonly units: Units;
  readonly sql: Sql;
  readonly http: Http;
  readonly lines: Lines;
  /** For checks that are commands. */
  readonly processes: Processes;
  /** Absent below another root. */
  readonly unmountedVolumes?: UnmountedVolumes;
  /** Absent under `agent up`. */
  readonly groups?: Groups;
}

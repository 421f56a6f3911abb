/** The files of a cluster's member. None is in the data directory, which copies and backups take along. Pure. */

import { unitNameOf } from '../../../model/program.ts';
import type { Input } from '../options.ts';
import { placesOf, socketOf } from '../places.ts';
export const memberName = '.hostkeel-member.json';

/** Exists from the start of pg_rewind until the data is whole again. */
export const rewindingName = '.hostkeel-rewinding';

/** Begins the name of data that a rebuild has kept. */
export const keptPrefix = '.hostkeel-kept-';

/** Begins the name of an archive with the WAL that only a former primary had. The agent never removes it. */
export const savedPrefix = '.hostkeel-unacknowledged-';

/** The role by which members log in to each other. */
export const replicator = 'hostkeel_replication';

/** The application_name of the session that checkpoints before a switchover. */
export const checkpointSession = 'hostkeel checkpoint';

/** A setting by which a standby in another region tells a read replica from a voter. */
export const readerSetting = 'hostkeel.reader';

/** Marks the primary of a physical standby. Its value is the position at which it became that. */
export const leadSetting = 'hostkeel.leads';
/** Begins the slots that physical standbys keep on their source. */
export const standbySlotPrefix = 'hostkeel__standby_';

export const memberPlacesOf = (input: Input) => {
  const { folder, settings, socket } = placesOf(input);
  const runtime = `${socket}/hostkeel-${input.service}`;
  return {
    member: `${folder}/${memberName}`,
    /** The next member file. While it exists the data is being replaced, and no server starts on it. */
    order: `${folder}/.hostkeel-order.json`,
    rewinding: `${folder}/${rewindingName}`,
    config: `${settings}/cluster.conf`,
    /** The delayed replica's setting. It is on disk, because a start without it would replay everything. */
    applyDelay: `${folder}/.hostkeel-delay.conf`,
    startScript: `${settings}/start.sh`,
    fillScript: `${settings}/fill.sh`,
    passwords: `${settings}/pgpass`,
    /** The key and certificate with which this member logs in to others, and the authorities of theirs. */
    certificate: `${settings}/member.pem`,
    authority: `${settings}/member-authority.pem`,
    fillUnit: unitNameOf(`${input.service}.fill`),
    /** The settings of the server's role. They are in memory, so a full disk holds up no failover. */
    role: `${runtime}.conf`,
    /** The delay of commits, while there is one. With `max_backlog`, the role's settings include it. */
    delay: `${runtime}.delay`,
    /** Each start creates it, and the agent removes it before a promotion. */
    unpromoted: `${runtime}.standby`,
    /** The primary restarts in order to lower its limits. */
    lowering: `${runtime}.lowering`,
    limits: `${runtime}.limits`,
    /** What `pg_controldata` printed when the unit last stopped. */
    control: `${runtime}.control`,
    fillError: `${runtime}.error`,
    target: { socket: socketOf(input), replication: true } as const,
  };
};

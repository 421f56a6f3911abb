/** What the agent notes about its MySQL or MariaDB server, besides its role. An empty note's condition has ended. Pure. */

import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import { durabilityShape } from '../../protocol/terms/durability-report.ts';
import { epochFields } from '../common/replication/notes.ts';
export const followingNote = declareNote(
  '<service>.following',
  "The server has replicated from the primary, so a later stop is an operator's",
  {
    epoch: field.number('of that primary'),
    source: field.text('its address'),
    credential: field.text('the tag of the replication login that was set'),
    recovery: field.text('the newest recovery that found no successor, and was answered'),
  },
);

export const astrayNote = declareNote(
  '<service>.astray',
  'Somebody has repointed the replica within an epoch',
  {
    epoch: field.number('in which that happened'),
    source: field.text('where it replicates from, or `nobody`'),
    boot: field.text("the id of the host's boot"),
    since: field.number('when it was found, ms since boot'),
  },
);

export const errantNote = declareNote('<service>.errant', 'The replica has errant transactions', {
  gtids: field.list('their names'),
  since: field.number('when they were first seen, Unix ms'),
});

export const strandedNote = declareNote(
  '<service>.stranded',
  'The agent is restarting replication that a recovery has stopped',
  {
    recovery: field.text('its UID'),
  },
);

export const renewalNote = declareNote(
  '<service>.renewal',
  'The agent has stopped replication to set it up again',
  {
    epoch: field.number('in which it did'),
  },
);

export const rebuildNote = declareNote(
  '<service>.rebuild',
  'The data was moved aside for a rebuild, and the new server has not caught up',
  {
    of: field.text('the identity of the old data'),
    at: field.number('when, Unix ms'),
    repairs: field.flag('it is a former primary that repairs itself'),
    copy: z
      .enum(['primary', 'equal'])
      .exactOptional()
      .describe('the new data must be a copy: of the `primary`, or also of a replica found `equal` to it'),
  },
);

export const catchUpNote = declareNote(
  '<service>.catch-up',
  'What a rebuilt server has to apply before its rebuild ends',
  {
    server: field.text('the identity of its data'),
    epoch: field.number('of the primary'),
    needs: field.text("the primary's position when the server was first seen to replicate"),
  },
);

export const openAlterNote = declareNote(
  '<service>.open-alter',
  'The agent has stopped an applier that waited behind an ALTER without an end, and sets replication up again',
  { executed: field.text('the GTIDs that the server had then') },
);

export const logsNote = declareNote('<service>.logs', 'What decides how long binary logs are kept', {
  since: z
    .record(z.string(), z.number())
    .default({})
    .describe('by member, since when it may lack writes, Unix ms'),
  purged: z
    .object({ next: z.string(), written: z.number(), at: z.number(), gone: z.number().exactOptional() })
    .describe("the agent's last purge, or its last attempt"),
});

export const joinedNote = declareNote(
  '<service>.joined',
  'The server started from a backup, and has not caught up',
  {
    server: field.text('the identity of its data'),
  },
);

export const outOfSpaceNote = declareNote(
  '<service>.out-of-space',
  'Replication was set up again, after a full disk had stopped the applier',
  { executed: field.text('the GTIDs that the server had then') },
);

export const tornSourceNote = declareNote(
  '<service>.torn-source',
  "The receiver has stopped at the torn end of one of the primary's binary logs, and was started again",
  { executed: field.text('what the replica had applied by then') },
);

export const drainNote = declareNote(
  '<service>.drain',
  'The replica has stopped receiving, because the primary moves',
  {
    ...epochFields('of that primary'),
    resumes: field.boolean('the agent stopped the receiver, and starts it again if the primary stays'),
    gtids: z
      .string()
      .exactOptional()
      .describe('what it had received; from then on the relay log may be lost'),
    witness: durabilityShape.shape.witness.describe('for what it could vouch then'),
  },
);

export const fencedNote = declareNote('<service>.fenced', "The former primary's clients were disconnected", {
  ...epochFields('which it held'),
  gtids: z.string().exactOptional().describe('what it had executed at the first reading after that'),
});

export const lockedOutNote = declareNote('<service>.locked-out', 'No replica can connect to the primary', {
  start: field.text("systemd's id of the server's start"),
  since: field.number('when that began, ms since boot'),
});

export const localLoginNote = declareNote(
  '<service>.login',
  'The replication account of MySQL or MariaDB was changed on the primary alone',
  {
    tag: field.text("the user's name, and the tags of its passwords"),
    requires: field.text('what it requires of a connection; absent is `none`'),
  },
);

export const savedNote = declareNote('<service>.saved', "A former primary's errant transactions were saved", {
  server: field.text('the identity of its data'),
  executed: field.text('what it had executed then'),
  file: field.text('where they are'),
});

export const ariaLogNote = declareNote(
  '<service>.aria-log',
  "The end of Aria's log on a primary, for a power loss that the file's time does not survive",
  {
    boot: field.text("the id of the host's boot"),
    path: field.text('of the newest log'),
    size: field.number('in bytes'),
    lastPage: field.text('its SHA-256'),
    changedAt: field.number('when it was last written, Unix ms'),
  },
);

export const rollbackNote = declareNote(
  '<service>.rollback',
  "The next start is to roll a crashed primary's last transactions back; they are saved",
  {
    server: field.text('the new identity of its data'),
    log: field.text('its newest binary log'),
    offset: field.number('where the first of them begins'),
    triedIn: z.string().exactOptional().describe('the boot in which the server was last started for that'),
  },
);

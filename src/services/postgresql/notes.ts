/** What the agent notes about its PostgreSQL server, besides its role. Pure. */
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
export const loginNote = declareNote('<service>.login', "The login of PostgreSQL's application was set up", {
  data: field.text('the id of the data in which it was'),
  database: field.text('its database'),
  user: field.text('its user'),
  tag: field.text("the password's tag"),
  form: field.number("which of the password's normal forms was set"),
  at: field.number('when, Unix ms'),
});

export const slotRefreshNote = declareNote(
  '<service>.slot-refresh',
  'The worker that copies logical slots was woken for a switchover',
  { inquiry: field.text('the id of its inquiry') },
);

export const acceptedNote = declareNote(
  '<service>.accepted',
  "The settings that PostgreSQL's program has read",
  {
    tried: field.text('the hash of those that are being tried'),
    hash: field.text('the hash of those that it has accepted'),
  },
);

export const statisticsNote = declareNote(
  '<service>.statistics',
  'The view of pg_stat_statements was created',
  {
    startedAt: field.number('when the server had started that did it, Unix ms'),
  },
);

export const reloadedNote = declareNote('<service>.reloaded', 'The last reload of the server', {
  hash: field.text('of its settings and certificates'),
  writtenAt: field.number('when the record of those settings was written, Unix ms'),
});

export const signalledNote = declareNote(
  '<service>.signalled',
  'The last reload of a server that took no connections yet',
  {
    signalled: field.text("the hash of its role's settings, and systemd's id of its start"),
  },
);

export const replicatorNote = declareNote(
  '<service>.replicator',
  "The password of replication's role was set",
  {
    set: field.text("its tag, and systemd's id of the server's start"),
  },
);

export const warningsNote = declareNote(
  '<service>.warnings',
  "The primary's settings have sent its warnings to the journal ever since its promotion",
  { start: field.text("systemd's id of the server's start") },
);

export const fillNote = declareNote('<service>.fill', "Attempts to copy or rewind a member's data", {
  server: field.text('the identity of the new data'),
  tries: field.number('how many were begun'),
  at: field.number('when the last was, Unix ms'),
  from: field.text('for people: where it takes the data'),
});

export const repositoryNote = declareNote('<service>.backupRepository', 'Where backups go', {
  location: field.text('of the repository'),
});

export const backupTurnNote = declareNote(
  '<service>.backupStarted',
  'The turn for a backup on which this member has acted',
  {
    epoch: field.number('of the primary'),
    by: field.text('the instance whose turn it is'),
    location: field.text('of the repository'),
  },
);

export const checkpointNote = declareNote('<service>.checkpoint', 'A switchover has asked for a checkpoint', {
  id: field.text('of its inquiry'),
  redo: field.text("where the server's last checkpoint began at that time"),
});

export const loweredNote = declareNote(
  '<service>.lowered',
  'The primary restarts unasked to lower its limits',
  {
    settings: field.text('the fingerprint of the settings that lower them'),
    start: field.text("the unit's invocation before the restart"),
  },
);

/** The settings that make a server a primary, a replica or a draining standby. A reload applies them. Pure. */

import { isNoted } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DoWant } from '../../../model/want.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { shareOf } from '../../common/desired-files.ts';
import { mib } from '../../common/options.ts';
import { limitSecondsOf } from '../../common/replication/backlog-option.ts';
import { mutedVoters } from '../../common/replication/in-sync.ts';
import { doStep } from '../../common/wants.ts';
import { hashOf } from '../desired-files.ts';
import { signalledNote } from '../notes.ts';
import { defaultsOf } from '../observed.ts';
import { account, placesOf } from '../places.ts';
import { asked, line } from '../settings.ts';
import { copyingFrom, endWorker } from '../slots/settings.ts';
import { isTuned, tunedWalSize } from '../tuning.ts';
import { conninfoOf, standbyName } from './connection.ts';
import type { ServerState } from './observed.ts';
import { memberPlacesOf } from './places.ts';
import { memberDiskOf, serverOf } from './reports.ts';
import type { Pass } from './steps.ts';
import { noteStep, sqlStep, writeStep } from './steps.ts';

type Values = { readonly [name: string]: string | number | boolean };

/** The agent resets them after an ALTER SYSTEM. */
export const roleSettings: readonly string[] = [
  'primary_conninfo',
  'primary_slot_name',
  'synchronous_standby_names',
  'recovery_min_apply_delay',
  'restore_command',
];

/** No standby has this name, so a server that a person promotes acknowledges no commit. */
export const noStandby = 'hostkeel-promotes';

export const quorumNames = ({ input, facts }: Pick<Pass, 'input' | 'facts'>): string => {
  const excluded = [lastKnown(facts.identity)?.value.instance, ...mutedVoters(input, facts)];
  const names = voterIds(facts)
    .filter((instance) => !excluded.includes(instance))
    .map(standbyName);
  return `ANY ${activeEpoch(facts)?.lossless?.acks ?? 1} (${names.join(', ') || `"${noStandby}"`})`;
};

/** A sender keeps its slot busy, so it must end as soon as a receiver that is cut off gives up. */
const slotOptions = '-ctcp_user_timeout=3000 -ctcp_keepalives_idle=1 -ctcp_keepalives_interval=1';

/** A receiver that gives up soon lets its agent vote. The sender's limit bounds the primary's shutdown. */
export const receivingFrom = (pass: Pass, address: string): Values => {
  const { input, facts, observed } = pass;
  const copying = copyingFrom(pass, address);
  const limit = '-cwal_sender_timeout=15s';
  const options = copying ? `'${limit} ${slotOptions}' dbname=postgres` : limit;
  return {
    primary_conninfo: `${conninfoOf(input, facts, observed, address)} application_name=${standbyName(lastKnown(facts.identity)?.value.instance ?? '')} options=${options}`,
    wal_receiver_timeout: '3s',
    wal_retrieve_retry_interval: '250ms',
    ...copying,
  };
};

/** No query on the standby may hold up the replay. */
export const draining: Values = {
  max_standby_streaming_delay: 0,
  max_standby_archive_delay: 0,
  wal_retrieve_retry_interval: '250ms',
};

/** Bounds the WAL, and what is kept of it for other members, by the size of the disk, unless the options do. */
const retention = ({ input, observed }: Pass): Values => {
  const diskBytes = memberDiskOf(observed)?.totalBytes ?? 0;
  const share = (part: number, most: number): string =>
    `${shareOf(diskBytes, part, 32 * mib, most * mib) / mib}MB`;
  const presets = {
    max_slot_wal_keep_size: share(5, 1_048_576),
    wal_keep_size: share(50, 256),
    ...(isTuned(input, defaultsOf(observed)) && { max_wal_size: tunedWalSize(diskBytes) }),
  };
  return Object.fromEntries(Object.entries(presets).filter(([name]) => !Object.hasOwn(asked(input), name)));
};

const roleFileOf = (pass: Pass, values: Values) => {
  const { input } = pass;
  const delay = limitSecondsOf(input.options) !== undefined && {
    include_if_exists: memberPlacesOf(input).delay,
  };
  const all = { ...retention(pass), ...delay, ...values };
  const fingerprint = hashOf(all);
  const text = Object.entries({ ...all, 'hostkeel.role': fingerprint })
    .map(([name, value]) => `${line(name, value)}\n`)
    .join('');
  return { text, fingerprint };
};

const resetsOf = ({ overridden }: ServerState, values: Values): readonly string[] =>
  overridden
    .filter((name) => roleSettings.includes(name) || Object.hasOwn(values, name))
    .map((name) => `ALTER SYSTEM RESET ${name}`);

const reloadOf = (server: ServerState, values: Values): readonly string[] => [
  ...resetsOf(server, values),
  'SELECT pg_reload_conf()',
  // A worker that waits for a lost primary sees no reload, and the promotion would wait for it.
  ...(server.slotState.receivesBySlot && !values['sync_replication_slots'] ? [endWorker] : []),
];

/** The file and the statements with which one step gives a running server these values. */
export const settingChange = (pass: Pass, server: ServerState, values: Values) => {
  const { role: path, target } = memberPlacesOf(pass.input);
  return {
    target,
    file: { path, mode: 0o640, owner: account, group: account, content: [roleFileOf(pass, values).text] },
    statements: reloadOf(server, values).map((statement) => [statement]),
  };
};

/** Empty once the server runs with these values. One that takes no connections yet is reloaded by a signal. */
export const settingSteps = (pass: Pass, values: Values, because: string): readonly DoWant[] => {
  const { stage, input, observed } = pass;
  const { text, fingerprint } = roleFileOf(pass, values);
  const writing =
    memberDiskOf(observed)?.roleText === text
      ? []
      : [writeStep(pass, memberPlacesOf(input).role, text, because)];
  const server = serverOf(observed);
  if (server === undefined) {
    const signalled = `${fingerprint} ${lastKnown(observed.unit)?.value.invocation}`;
    const notes = signalledNote(input.service).write({ signalled });
    if (writing.length === 0 && isNoted(pass.facts.state, notes)) return [];
    const argv = ['systemctl', 'kill', '--kill-who=main', '--signal=SIGHUP', placesOf(input).unit];
    return [
      ...writing,
      doStep(stage, 'reload', { kind: 'command.run', argv, timeoutMs: 10_000, because }),
      noteStep(pass, notes, because),
    ];
  }
  if (server.roleLoaded === fingerprint && writing.length + resetsOf(server, values).length === 0) return [];
  return [...writing, sqlStep(pass, 'reload', reloadOf(server, values), because)];
};

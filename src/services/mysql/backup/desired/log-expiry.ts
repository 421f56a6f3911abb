/**
 * Stage `<service>/log-expiry`: turns the server's own expiry of binary logs off, and purges the logs that are no longer needed. It
 * is separate from the role stage, which does not wait for it. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Facts } from '../../../../model/facts.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { DesiredStage, DoWant, Want } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { names } from '../../datadir/marker.ts';
import { command, evenFull, note, sql } from '../../desired/steps.ts';
import { logsNote } from '../../notes.ts';
import { type Lacking, markerOf, type Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { neverExpire, purgeTo } from '../expiry.ts';
import { notedLacking } from '../lacking.ts';
import { holdOf, notedPurge } from '../log-hold.ts';

type Hold = NonNullable<ReturnType<typeof holdOf>>;

const MiB = 1024 ** 2;
const spareMiB = 16;

/** Turns the expiry off at runtime. The option file applies only at the next start, and somebody may have set a value. */
const expiryWants = (name: string, { options }: Input, { server }: Observed): readonly Want[] =>
  server.kind === 'unknown' || (server.value.logExpiry ?? 0) === 0
    ? []
    : [
        sql(
          name,
          'set',
          options.socket,
          [neverExpire],
          'the agent purges binary logs once they are no longer needed',
        ),
      ];

/** Keeps a spare file to delete on a full disk: the server records which logs it purges, and waits for space to do so. */
const spareWants = (
  name: string,
  { options }: Input,
  observed: Observed,
  { room, purge }: Hold,
): readonly DoWant[] => {
  const space = lastKnown(observed.datadir)?.value;
  if (space === undefined) return [];
  const path = `${options.datadir}/${names.spare}`;
  const isThere = space.entries.includes(names.spare);
  if (isThere && purge !== undefined && space.freeBytes < spareMiB * MiB)
    return [
      command(name, 'give-room', ['/bin/rm', '-f', '--', path], 'purging binary logs needs some free space'),
    ];
  if (isThere || room !== 'enough') return [];
  // Random data, because some file systems allocate no blocks for zeros.
  const fill = ['/bin/dd', 'if=/dev/urandom', `of=${path}`, 'bs=1M', `count=${spareMiB}`, 'status=none'];
  return [command(name, 'keep-room', fill, 'reserved space lets binary logs be purged on a full disk')];
};

const purgeWants = (name: string, { options }: Input, { purge, room }: Hold): readonly DoWant[] => {
  if (purge === undefined) return [];
  const because =
    room === 'enough' ? 'the oldest binary logs are no longer needed' : 'the disk is filling up';
  return [sql(name, 'purge', options.socket, [purgeTo(purge.next)], because)];
};

const day = 86_400_000;

/** The noted times must not be later than the real ones, and at most a day earlier. So the note is written once a day. */
const isGood = (noted: Lacking, found: Lacking): boolean =>
  isDeepStrictEqual(Object.keys(noted).toSorted(), Object.keys(found).toSorted()) &&
  Object.entries(found).every(([whom, since]) => {
    const before = noted[whom] ?? 0;
    return before <= since && since - before < day;
  });

/** Saves what the others lack, and the last purge, so that both survive a restart of the agent. */
const noteWants = (
  name: string,
  { service }: Input,
  facts: Facts,
  { lacking = {} }: Observed,
  { purge, gone }: Hold,
): readonly Want[] => {
  if (purge === undefined && isGood(notedLacking(facts, service), lacking)) return [];
  const last = notedPurge(facts, service);
  const purged =
    purge === undefined ? last : { ...purge, at: facts.at.wall, ...(gone === undefined ? {} : { gone }) };
  const now = { since: lacking, purged };
  const because = "the other members' replication progress must survive an agent restart";
  return [note(name, 'lacking', { notes: logsNote(service).write(now) }, because)];
};

const holdWants = (name: string, input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const hold = holdOf(input, facts, observed);
  if (hold === undefined) return [];
  return [
    // Purge first: the note cannot be written on a full disk.
    ...[...spareWants(name, input, observed, hold), ...purgeWants(name, input, hold)].map(evenFull),
    ...noteWants(name, input, facts, observed, hold),
  ];
};

export const logExpiryStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const name = `${service}/log-expiry`;
  if (markerOf(observed) === undefined) return [];
  const wants = [...expiryWants(name, input, observed), ...holdWants(name, input, facts, observed)];
  if (wants.length === 0) return [];
  return [sideStage({ service, name, timeoutMs: 60_000 }, wants)];
};

/** What backups add to a PostgreSQL service: their stages, and what comes before a new database. Pure. */

import { areAllUpgraded } from '../../../cluster/members/upgraded.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { backupUnitOf, locationOf } from '../../../model/repository.ts';
import type { DesiredStage, PackageWant, Want } from '../../../model/want.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { beginOfClone } from '../../common/clone-option.ts';
import { textFile } from '../../common/desired-files.ts';
import { stagesFor } from '../../common/desired-stage.ts';
import { timerRemoval, timerWants, unitPathOf } from '../../common/desired-timer.ts';
import { beginOfRewind } from '../../common/replication/rewind.ts';
import { absent, lasting } from '../../common/wants.ts';
import type { Input } from '../options.ts';
import { isPhysical } from '../standby/link.ts';
import { archiveNotesOf } from './archive-script.ts';
import { backedOf, serverOf } from './backed.ts';
import { beginFiles, beginWants, begunWants } from './desired-begin.ts';
import { serverLeaves, serverRemoval, serverWants } from './desired-server.ts';
import { archiveScriptFile, settingsWant } from './desired-settings.ts';
import { repositoryWants, timerFilesOf, timers, turnWants } from './desired-timers.ts';
import type { BackupsSeen } from './observe.ts';
import type { Backed } from './options.ts';
import { configPathOf, repositoryOf } from './options.ts';

export const pgbackrest: PackageWant = {
  kind: 'package',
  anyOf: ['pgbackrest'],
  source: "Debian's, Ubuntu's and the PostgreSQL project's repositories have it",
  because: 'options.backup asks for it',
};

const forStandby = (want: Want): Want =>
  want.kind === 'refuse'
    ? {
        ...want,
        remedy: 'a new standby needs an empty repository that it can read: set backup.target or backup.name',
      }
    : want;

/** For an empty data directory. `create` makes a new database, and is reached only if there is no backup. */
export const beforeCreating = (
  input: Input,
  facts: Facts,
  seen: BackupsSeen | undefined,
  create: readonly Want[],
): readonly Want[] => {
  const { backup, clone } = input.options;
  if ((backup ?? clone) === undefined) return create;
  const backed = backedOf(input);
  const own = backed && settingsWant(backed, facts);
  if (own !== undefined && own.kind !== 'file') return [own];
  const settings = own === undefined ? [] : [own];
  const asked = clone === undefined ? backup?.begin : beginOfClone(clone, backup?.begin);
  // A physical standby's data comes from its source. A repository with backups may be the source's, and is refused.
  const begin = beginOfRewind(facts) ?? (isPhysical(input) ? undefined : asked);
  const beginning = { service: input.service, server: serverOf(input), begin };
  const first = beginWants(beginning, settings, seen ?? { timers: [] }, facts.at.wall);
  const isHeld = first.some(({ kind }) => kind === 'wait' || kind === 'refuse');
  return [
    backup === undefined ? { ...pgbackrest, because: 'options.clone asks for it' } : pgbackrest,
    ...settings,
    ...(backed === undefined ? [] : [archiveScriptFile(backed, facts)]),
    ...(isPhysical(input) ? first.map(forStandby) : first),
    ...(isHeld ? [] : create),
  ];
};

/** pgBackRest needs the writable primary, which a physical standby lacks. Until the record is read, the option stands for it. */
export const takesNoBackups = (input: Input, facts: BaseFacts): boolean =>
  input.options.replication === true &&
  (activeEpoch(facts) === undefined ? isPhysical(input) : activeEpoch(facts)?.standby === true);

const standbyMark = ({ server }: Backed): string => `${archiveNotesOf(server)}.standby`;

const standbyWants = (backed: Backed, facts: Facts, seen: BackupsSeen): readonly Want[] => [
  ...begunWants(backed.service),
  pgbackrest,
  settingsWant(backed, facts),
  archiveScriptFile(backed, facts),
  ...(activeEpoch(facts) === undefined
    ? []
    : [
        lasting(textFile(standbyMark(backed), '', 'a standby archives nothing')),
        ...seen.timers.flatMap((timer) => timerRemoval(timerFilesOf(backed.service, timer))),
      ]),
];

/** The default begins once every agent is upgraded, and then stays. */
export const verifies = ({ backup: { verify } }: Backed, facts: BaseFacts, seen?: BackupsSeen): boolean =>
  verify === undefined
    ? seen?.timers.includes('proof') === true || areAllUpgraded(facts)
    : verify !== 'never';

/** Stages of their own, so that no problem with backups holds up the server or its dependents. */
export const backupStages = (
  input: Input,
  facts: Facts,
  seen: BackupsSeen = { timers: [] },
  hasData = false,
  /** Of the server's programs. */
  major?: number,
): readonly DesiredStage[] => {
  const { service, config } = input;
  const backed = backedOf(input);
  const stage = (part: string, after: readonly string[], wants: readonly Want[]): readonly DesiredStage[] =>
    stagesFor(service, `${service}/${part}`, wants).map((one) => ({
      ...one,
      timeoutMs: 300_000,
      dependsOn: after,
    }));
  if (backed !== undefined && takesNoBackups(input, facts))
    return stage('backups', hasData ? [] : [service], standbyWants(backed, facts, seen));
  const proofs =
    backed === undefined || !verifies(backed, facts, seen)
      ? stage('proofs', [], seen.timers.includes('proof') ? timerRemoval(timerFilesOf(service, 'proof')) : [])
      : stage(
          'proofs',
          [...(backed.isMember ? [service] : []), `${service}/backups`],
          timerWants(timerFilesOf(service, 'proof')),
        );
  const server = backed?.isMember
    ? stage('pgbackrest', [`${service}/backups`], serverWants(backed, seen.tls, major))
    : stage('pgbackrest', [], seen.hasServer ? serverRemoval(input) : []);
  if (backed === undefined) {
    const keys = absent(configPathOf(service, config), 'it holds keys');
    const wants = [
      ...(input.options.clone === undefined ? [] : begunWants(service)),
      ...(seen.timers.includes('backup') ? [keys, ...timerRemoval(timerFilesOf(service, 'backup'))] : []),
    ];
    return [...stage('backups', [service], wants), ...server, ...proofs];
  }
  const wants = [
    ...begunWants(service),
    ...(backed.isMember ? [absent(standbyMark(backed), 'the cluster archives its WAL')] : []),
    pgbackrest,
    settingsWant(backed, facts),
    archiveScriptFile(backed, facts),
    ...timerWants(timerFilesOf(service, 'backup')),
    ...repositoryWants(service, locationOf(repositoryOf(backed)), facts),
    ...(backed.isMember ? turnWants(service, facts, seen.isRunning === true) : []),
  ];
  // A member's server archives long before its stage is ready, which needs the other members.
  return [...stage('backups', backed.isMember && hasData ? [] : [service], wants), ...server, ...proofs];
};

/** What `agent remove` takes away. The repository stays. */
export const backupLeaves = ({ service, options, config }: Input) => {
  if (options.backup === undefined)
    return options.clone === undefined
      ? { units: [], files: [] }
      : { units: [`${backupUnitOf(service, 'begin')}.service`], files: beginFiles(service) };
  const units = timers.flatMap((timer) =>
    ['timer', 'service'].map((end) => `${backupUnitOf(service, timer)}.${end}`),
  );
  const server = options.replication ? serverLeaves({ service, config }) : { units: [], files: [] };
  return {
    units: [...units, ...server.units, `${backupUnitOf(service, 'begin')}.service`],
    files: [...units.map(unitPathOf), ...server.files, ...beginFiles(service), configPathOf(service, config)],
  };
};

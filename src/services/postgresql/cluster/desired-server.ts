/** The stages of a member's server. They are a single server's, with the cluster's data, start and restarts. Pure. */

import type { Facts } from '../../../model/facts.ts';
import type { Program } from '../../../model/program.ts';
import { lastKnown } from '../../../model/reading.ts';
import { restoredName } from '../../../model/repository.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { decideVoters } from '../../../protocol/record/voters/voters.ts';
import { isTerminated } from '../../../protocol/terms/voters.ts';
import { programWants } from '../../common/desired-program.ts';
import { ownStage } from '../../common/desired-stage.ts';
import { create as createEntry } from '../../common/desired-steps.ts';
import { lasting, refuse, waitFor } from '../../common/wants.ts';
import { beforeCreating } from '../backup/desired.ts';
import { desired, extensionWants, groundWants } from '../desired.ts';
import { dataOwnership, uniqueOf } from '../desired-data.ts';
import { softwareWants } from '../desired-software.ts';
import { certificateWants } from '../desired-tls.ts';
import type { Disk, Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { databaseOf } from '../options.ts';
import { placesOf } from '../places.ts';
import { passwordFile } from './connection.ts';
import { withApplyDelay } from './desired-delay.ts';
import { fillWants, orderWants } from './desired-fill.ts';
import { withLowering } from './desired-lowering.ts';
import { governed } from './desired-restart.ts';
import type { MemberDisk, MemberFile } from './observed.ts';
import { memberPlacesOf } from './places.ts';
import { memberProgram, startFiles } from './program.ts';
import { rebuildWants } from './rebuild.ts';
import { incarnationOf, isClosed, isHolder, memberOf, reportBy, serverOf } from './reports.ts';
import type { Pass } from './steps.ts';
import { memberStep, removeStep, untilServer } from './steps.ts';
import { memberCertificateWants, withVerification } from './verification.ts';

const untilRead = (what: string, because: string): readonly Want[] => [
  waitFor('barrier', `${what} is read`, [what], because),
];

const newMember = ({ input, facts, observed }: Pass, server: string) =>
  ({
    v: 1,
    cluster: input.config.cluster.name,
    incarnation: incarnationOf(facts, observed) ?? '',
    server,
  }) as const;

/** Data without a member file is a single server's. It can only begin a cluster. */
const adoptionWants = (pass: Pass, member: MemberFile | undefined): readonly Want[] | undefined => {
  const { input, facts } = pass;
  const { folder, data, witness, unit } = placesOf(input);
  const again = untilServer(pass, 'the member file is read back', 'it decides how the server starts');
  if (member !== undefined && isHolder(facts, member.server))
    return [
      memberStep(pass, { ...member, phase: 'member' }, 'this server has claimed the first epoch'),
      again,
    ];
  if (activeEpoch(facts) !== undefined)
    return [
      refuse(
        `${data} is a single server's, and the cluster has other data already`,
        `to keep that server, remove the option replication here; to join without its data: systemctl stop ${unit}, move ${data} away, and rm ${witness}`,
      ),
    ];
  if (member !== undefined) return undefined;
  if (facts.roles.kind === 'unknown') return untilRead('the role store', facts.roles.because);
  // Restored data has no clients to serve until the first epoch.
  const isRestored = lastKnown(pass.observed.disk)?.value.folder.includes(restoredName);
  const start = isRestored ? ({ phase: 'member', restored: true } as const) : ({ phase: 'single' } as const);
  const because = "this server's data begins the cluster";
  return [
    memberStep(
      pass,
      { ...newMember(pass, uniqueOf(facts, 'adopted').toString('hex')), ...start, adopted: true },
      because,
    ),
    ...(isRestored ? [removeStep(pass, `${folder}/${restoredName}`, because)] : []),
    again,
  ];
};

/** What comes in place of running the server; undefined if the data is this cluster's, or there is none. */
const dataWants = (
  pass: Pass,
  disk: Disk,
  { member: file, order }: MemberDisk,
): readonly Want[] | undefined => {
  const { input, facts, observed } = pass;
  const { binaries, tls } = observed;
  const places = memberPlacesOf(input);
  const member = memberOf(observed);
  const broken = (path: string, because: string) => [
    refuse(
      `${path} cannot be parsed: ${because}`,
      'run the release of the agent that wrote it, or replace this host',
    ),
  ];
  if (order.kind === 'broken') return broken(places.order, order.because);
  if (order.kind === 'ok')
    return binaries === undefined
      ? softwareWants(input, facts.host, input.options.version, observed.others)
      : [
          ...groundWants(input, disk),
          ...extensionWants(input, observed),
          ...(tls ? certificateWants(input, tls) : []),
          ...memberCertificateWants(input, facts, observed),
          ...passwordFile(input, facts),
          ...fillWants(pass, binaries, order.value),
        ];
  if (dataOwnership(input, disk).kind !== 'own') return undefined;
  if (file.kind === 'broken') return broken(places.member, file.because);
  const here = `${input.config.cluster.name}/${incarnationOf(facts, observed)}`;
  if (member !== undefined && `${member.cluster}/${member.incarnation}` !== here)
    return [
      refuse(
        `${placesOf(input).data} belongs to ${member.cluster}/${member.incarnation}, this host to ${here}`,
        'move the data away, or set cluster.incarnation on all hosts when the data moved with them',
      ),
    ];
  return member === undefined || member.phase === 'single'
    ? adoptionWants(pass, member)
    : rebuildWants(pass, member);
};

/** Only the lowest member asks the repository, and only if no other brings data. */
const creatingWants = (pass: Pass, create: readonly Want[]): readonly Want[] => {
  const { input, facts, observed } = pass;
  if (facts.roles.kind === 'unknown') return untilRead('the role store', facts.roles.because);
  if (activeEpoch(facts) !== undefined)
    return orderWants(pass, { method: 'copy', keeps: false }, 'it has no data');
  const blank = [
    memberStep(
      pass,
      { ...newMember(pass, uniqueOf(facts, placesOf(input).data).toString('hex')), phase: 'blank' },
      'the new data is blank',
    ),
    ...create,
  ];
  if ((input.options.backup ?? input.options.clone) === undefined) return blank;
  const voters = decideVoters(facts, input.config);
  if (voters.kind === 'refuse') return [voters];
  if (voters.kind === 'claim') return createEntry(pass.stage, voters, voters.because);
  if (voters.kind === 'wait') return [waitFor('barrier', voters.until, voters.for, voters.because)];
  const [lowest, ...others] = voters.entry.members
    .map(({ instance }) => instance)
    .filter((id) => !isTerminated(facts, id))
    .toSorted();
  if (
    lowest !== lastKnown(facts.identity)?.value.instance ||
    others.some((id) => reportBy(input, facts, id).blank === false)
  )
    return blank;
  const silent = others.filter((id) => reportBy(input, facts, id).blank === undefined);
  return silent.length > 0
    ? [waitFor('barrier', 'every voter has a server', silent, 'any of them may have data')]
    : beforeCreating(input, facts, observed.backups, blank);
};

/** The primary sets up the login, once its commits are acknowledged. */
const loginGate = ({ input, facts, observed }: Pass): readonly Want[] | undefined => {
  const server = serverOf(observed);
  const { login } = observed;
  if (isClosed(input, server) || server?.delaySeconds !== undefined) return [];
  if (server?.readOnly === false && (server.standbyNames === '' || server.acknowledgers > 0))
    return undefined;
  const isUntested = login === undefined || login.kind === 'full';
  if (login?.kind === 'ok' || (isUntested && activeEpoch(facts) !== undefined)) return [];
  const whom = server?.readOnly === false ? 'a replica' : 'the primary';
  return [
    {
      ...waitFor(
        'barrier',
        `the application can log in to ${databaseOf(input)}`,
        [whom],
        login?.kind === 'refused' || login?.kind === 'full'
          ? login.said
          : 'the primary sets the login up once a replica acknowledges',
      ),
      idle: true,
    },
  ];
};

/** A starting server's lock file is empty for a moment too, so a start must have failed. */
const tornLockWants = (pass: Pass): readonly Want[] => {
  const { disk, unit } = pass.observed;
  const hasFailed = unit.kind === 'known' && unit.value.restarts > 0;
  return hasFailed && disk.kind === 'known' && disk.value.isLockTorn
    ? [removeStep(pass, `${placesOf(pass.input).data}/postmaster.pid`, 'a power loss has torn it')]
    : [];
};

const runningWants = (pass: Pass, single: Program, reads: readonly FileWant[]): readonly Want[] => {
  const { input, facts, observed } = pass;
  const files = startFiles(input);
  const wants = programWants(input, {
    program: memberProgram(input, single),
    reads: [...reads, ...files],
    bootId: facts.host.bootId,
  });
  const hasServed = memberOf(observed)?.phase === 'member' && activeEpoch(facts) !== undefined;
  return [
    ...files.map((file) => withApplyDelay(input, file)),
    ...passwordFile(input, facts),
    ...tornLockWants(pass),
    ...wants.flatMap((want): readonly Want[] => {
      if (want.kind === 'file') return [lasting(want)];
      return want.kind === 'unit'
        ? withLowering(pass, {
            ...governed(pass, want),
            ...(hasServed ? { inUse: true } : { noWayBack: true }),
          })
        : [want];
    }),
  ];
};

export const serverStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const pass = { stage: input.service, input, facts, observed };
  const disk = lastKnown(observed.disk)?.value;
  const files = observed.cluster?.files;
  const instead =
    files?.kind === 'unknown'
      ? untilRead(placesOf(input).folder, files.because)
      : disk && files && dataWants(pass, disk, files.value);
  if (instead !== undefined) return [ownStage(input, [], instead)];
  const creating = (create: readonly Want[]) => creatingWants(pass, create);
  if (memberOf(observed)?.phase === 'single') return desired(input, facts, observed, { creating });
  return desired(input, facts, observed, {
    creating,
    lines: (single) => withVerification(input, facts, observed, single),
    certificates: memberCertificateWants(input, facts, observed),
    running: (single, reads) => runningWants(pass, single, reads),
    login: loginGate(pass),
  });
};

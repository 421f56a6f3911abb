/** Profile `postgresql` with `replication: true`: a standby until the role record names it the primary. */

import type { PrimaryOperations, Profile } from '../../../engine/profile/profile.ts';
import { known, lastKnown } from '../../../model/reading.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import { timed } from '../../common/check-verdict.ts';
import { within } from '../../common/observe.ts';
import { actionAdvice } from '../../common/replication/actions.ts';
import { cancelledWarning } from '../../common/replication/cancelled-commits.ts';
import { delayOf } from '../../common/replication/delay.ts';
import { publishEquipment } from '../../common/replication/equipment.ts';
import { tagsOf } from '../../common/replication/follow-up-options.ts';
import { guardedOf } from '../../common/replication/guarded.ts';
import { promotionOf } from '../../common/replication/role-input.ts';
import { dnsNameOf } from '../../common/replication/route53.ts';
import { checkDisk } from '../check-disk.ts';
import { memberTlsMode } from '../desired-tls.ts';
import { observe } from '../observe.ts';
import type { Observed } from '../observed.ts';
import type { PostgresqlOptions } from '../options.ts';
import { placesOf, socketOf } from '../places.ts';
import { slotWatches } from '../slots/index.ts';
import { physicalProblems } from '../standby/link.ts';
import { publishSource, sourceVerdicts } from '../standby/verdict.ts';
import { verdicts } from '../verdicts.ts';
import { cancelsLately } from './cancelled-commits.ts';
import { commitWaits } from './commit-waits.ts';
import { memberStages } from './desired.ts';
import { serverDisk } from './disk.ts';
import { flowControl } from './flow-control.ts';
import { observeMember } from './observe.ts';
import { parseMemberFile } from './observed.ts';
import { memberPlacesOf } from './places.ts';
import { divergence, positions } from './position.ts';
import { presentOf, publishMember } from './present.ts';
import { startFiles } from './program.ts';
import { assessRebuild } from './rebuild.ts';
import { isClosed, isStandbyCluster, memberOf, serverOf, viewOf } from './reports.ts';
import { isWritable, readBasicState } from './server-state.ts';
import { fencingOf } from './steps.ts';
import { memberProblems } from './validate.ts';
import { memberVerdicts, roleOf, servingOf, withLateLogin } from './verdicts.ts';
import { publishVerification, verificationWarning } from './verification.ts';

type Postgresql = Profile<PostgresqlOptions, Observed>;

const primary: PrimaryOperations<PostgresqlOptions, Observed> = {
  probeRole: async (input, base, ports, ctx) => {
    const [server, text] = await Promise.all([
      readBasicState(input, ports, within(ctx, 400)),
      ports.files.read(memberPlacesOf(input).member),
    ]);
    const member = parseMemberFile(text);
    const serving = servingOf(
      server,
      roleOf(input, base, member.kind === 'ok' ? member.value.server : undefined).role,
    );
    return {
      ...serving,
      ...(isClosed(input, server) && { closed: true }),
      ...(delayOf(input, base, server.delaySeconds) !== undefined && { delayed: true }),
    };
  },
  isWritable,
  serverDisk,
  flowControl,
  commitWaits: (input, _facts, _observed, { lossless }) =>
    commitWaits({ socket: socketOf(input), port: input.options.port, acks: lossless?.acks ?? 0 }),
  watches: (input, _, observed) => slotWatches(input, observed),
  guard: {
    serverToGuard: (input, facts, observed, opened) =>
      serverOf(observed)?.isMember === false || memberOf(observed)?.phase === 'single'
        ? undefined
        : guardedOf(
            input.service,
            facts,
            viewOf(observed),
            // The poll takes a standby's primary for writable, and no fence would end that.
            isStandbyCluster(facts) || serverOf(observed)?.leads !== undefined ? undefined : opened,
            fencingOf(input),
            {
              ports: [lastKnown(observed.disk)?.value.server?.port ?? input.options.port],
              replicas: serverOf(observed)?.replicas ?? [],
            },
          ),
    readEffectiveOptions: async (input) => ({ input }),
    // A server that a person promotes acknowledges no commit, and one that an agent has promoted has a lease.
    findUnmanagedServer: async () => undefined,
  },
  decidePromotion: (input, facts, observed, request) =>
    promotionOf(presentOf(input, facts, observed), request),
  assessRebuild,
  errantFinder: () => (_, own, primarys) => divergence(own, primarys),
  drillSettings: (input) => ({
    byAgents: true,
    ...(input.options.durability && { durability: input.options.durability }),
    client: 'agent sql -e',
    server: {
      socket: memberPlacesOf(input).target.socket,
      port: input.options.port,
      unit: placesOf(input).unit,
      protocol: 'postgresql',
      ...(memberTlsMode(input.options) !== 'off' && { authority: placesOf(input).authority }),
    },
    roleStore: input.config.roles.provider,
    lacks: positions.lacks,
    tags: tagsOf(input).length > 0,
    actions: input.options.actions.map(({ name, argv, user }) => ({
      name,
      argv,
      ...(user !== undefined && { user }),
    })),
  }),
};

export const replicated = ({ alone: _, ...single }: Postgresql): Postgresql => ({
  ...single,
  votes: true,
  validate: (input) => [...single.validate(input), ...memberProblems(input), ...physicalProblems(input)],
  advise: ({ options }) => actionAdvice(options.actions),
  render: (input, sample) => [...single.render(input, sample), ...startFiles(input)],
  observe: observeMember,
  desired: memberStages,
  publish: (input, observed, facts) => ({
    ...publishMember(input, observed, facts),
    ...publishEquipment(input.service, facts, observed.cluster?.equipment, serverOf(observed)),
    ...publishVerification(input, facts, observed),
    ...publishSource(input, observed),
  }),
  check: (input, base, ports, ctx, seen) =>
    timed(input.service, async () => {
      const observed = seen ?? (await observeMember(input, base, ports, ctx));
      const own =
        observed.login === undefined && !isClosed(input, serverOf(observed))
          ? await observe(input, base, ports, ctx)
          : observed;
      const warning = verificationWarning(input, base, observed);
      const server = serverOf(observed);
      const isCancelling =
        server?.readOnly === false &&
        server.standbyNames !== '' &&
        (await cancelsLately(input, ports, ctx, base.at.wall));
      const cancelled =
        isCancelling &&
        cancelledWarning('within the last day, clients have cancelled commits that waited for a replica');
      return [
        ...verdicts(input, base, own)
          .map((one) => (server?.delaySeconds === undefined ? one : withLateLogin(one)))
          .map((one) => (one.check === 'tls' && warning ? { ...one, warning } : one)),
        ...memberVerdicts(input, base, observed).map((one) =>
          one.check === 'durability' ? { ...one, ...cancelled } : one,
        ),
        ...sourceVerdicts(input, observed),
        await checkDisk(ports.files, placesOf(input).data, 'fail'),
      ];
    }),
  logUnits: (input) => [placesOf(input).unit, memberPlacesOf(input).fillUnit],
  needs: {
    secretKeys: (input) => [...(single.needs?.secretKeys?.(input) ?? []), 'replication'],
    tags: tagsOf,
    dnsName: ({ options }) => options.route53 && dnsNameOf(options.route53),
  },
  primary,
  data: {
    ...single.data,
    recovers: (_input, { roles, at }) => known(clusterPause(roles, at) === undefined, at),
  },
});

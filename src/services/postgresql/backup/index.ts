/** Adds backups to the profile: their validation, stages, checks and files. */

import { backupsReport } from '../../../cluster/reports/backups.ts';
import type { Profile } from '../../../engine/profile/profile.ts';
import { cloneRecordSchema } from '../../../model/clone-record.ts';
import { lastKnown } from '../../../model/reading.ts';
import { locationOf } from '../../../model/repository.ts';
import { backupPeersOf, publishTurn } from '../../../operations/members/backup-turn.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { tlsMaterial } from '../../../tls/sources.ts';
import { timed } from '../../common/check-verdict.ts';
import { earlierIn } from '../../common/observe.ts';
import { publishRewind } from '../../common/replication/rewind.ts';
import { cloneOf, problemsOfClone } from '../clone/origin.ts';
import { serverOf } from '../cluster/reports.ts';
import { markerOf, type Observed } from '../observed.ts';
import type { PostgresqlOptions } from '../options.ts';
import { backedOf } from './backed.ts';
import { checkBackups } from './check.ts';
import { backupLeaves, backupStages, takesNoBackups, verifies } from './desired.ts';
import { rewindStages } from './desired-rewind-member.ts';
import { certificateSourceOf } from './desired-server.ts';
import { observeBackups } from './observe.ts';
import { backupKeys, backupProblems, repositoryOf } from './options.ts';

type Postgresql = Profile<PostgresqlOptions, Observed>;

export const withBackups = (server: Postgresql): Postgresql => ({
  ...server,
  validate: (input) => {
    const backed = backedOf(input);
    return [
      ...server.validate(input),
      ...(backed ? backupProblems(backed, input.options.settings) : []),
      ...problemsOfClone(input),
    ];
  },
  observe: async (input, base, ports, ctx) => {
    const { service, options, config } = input;
    // The timers on this host belong to the agent that systemd runs.
    if (config.foreground !== undefined) return server.observe(input, base, ports, ctx);
    const earlier = earlierIn<Observed>(base)?.backups;
    if (earlier !== undefined)
      return { ...(await server.observe(input, base, ports, ctx)), backups: earlier };
    // First, so that a restore that has ended is seen with its data.
    const backups = await observeBackups(
      service,
      (options.backup ?? options.clone) !== undefined,
      base.at,
      ports,
      ctx,
    );
    const tls =
      backedOf(input)?.isMember && (await tlsMaterial(certificateSourceOf(input), base, ports.files));
    return {
      ...(await server.observe(input, base, ports, ctx)),
      backups: { ...backups, ...(tls && { tls }) },
    };
  },
  desired: (input, facts, observed) =>
    (input.options.replication ? rewindStages(input, facts, observed) : undefined) ?? [
      ...server.desired(input, facts, observed),
      ...backupStages(
        input,
        facts,
        observed.backups,
        lastKnown(observed.disk)?.value.witness !== undefined,
        observed.binaries?.major,
      ),
    ],
  publish: (input, observed, facts) => {
    const clone = cloneRecordSchema.safeParse(markerOf(observed)?.clone).data;
    const own = { ...server.publish(input, observed, facts), ...serviceReport.write({ clone }) };
    const backed = backedOf(input);
    if (!backed?.isMember || takesNoBackups(input, facts)) return own;
    // A backup through a server that has yet to restart with them could only fail, or be cut short by that restart.
    const archives = serverOf(observed)?.archives !== false;
    const fields = {
      ...own,
      ...observed.backups?.shared,
      ...publishRewind(facts),
      ...backupsReport.write({
        backupRepository: locationOf(repositoryOf(backed)),
        awaitsBatches: true,
        verifies: verifies(backed, facts, observed.backups),
        backsUp: observed.backups?.hasServer === true && archives,
      }),
    };
    // A replica that looked meanwhile would find the same backup due, and make it once more.
    const keepsTurn = observed.backups?.isMaking === true && serverOf(observed)?.readOnly === false;
    const turn = keepsTurn
      ? backupsReport.write({ backupBy: lastKnown(facts.identity)?.value.instance ?? null })
      : publishTurn(input.service, facts, fields);
    return { ...fields, ...(archives && turn) };
  },
  check: async (input, base, ports, ctx, seen) => {
    const own = await server.check(input, base, ports, ctx, seen);
    const backed = backedOf(input);
    if (backed === undefined || takesNoBackups(input, base)) return own;
    const peers = backed.isMember ? [...backupPeersOf(base.peers, input.service).values()] : [];
    return [...own, ...(await timed(input.service, () => checkBackups(backed, ports.files, base.at, peers)))];
  },
  leaves: (input) => {
    const own = server.leaves?.(input) ?? { units: [] };
    const { units, files } = backupLeaves(input);
    return { ...own, units: [...own.units, ...units], files: [...(own.files ?? []), ...files] };
  },
  needs: {
    ...server.needs,
    secretKeys: (input) => [
      ...(server.needs?.secretKeys?.(input) ?? []),
      ...backupKeys(input.options.backup),
    ],
  },
  data: {
    ...server.data,
    clone: cloneOf,
    repository: (input) => {
      const backed = backedOf(input);
      return backed && repositoryOf(backed);
    },
  },
});

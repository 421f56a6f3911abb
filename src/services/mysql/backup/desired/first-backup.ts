/** Has one voter make the first backup of a clone or after a rewind, with or without a schedule. Pure. */

import type { Facts } from '../../../../model/facts.ts';
import { peerStatus } from '../../../../model/peer.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { lineageOf } from '../../../../model/rewind.ts';
import type { DesiredStage } from '../../../../model/want.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { textFile } from '../../../common/desired-files.ts';
import { runningUnit, sideStage } from '../../../common/desired-stage.ts';
import type { Input } from '../../options.ts';
import { besideServer } from './backup-timer.ts';

export const firstBackupUnit = 'hostkeel-first-backup.service';

/** It stays active after its run, until the next boot or rewind. A further run finds the backup, and ends. */
const unitText = (incarnation: string): string => `[Unit]
Description=make the first backup of incarnation ${incarnation}
ConditionFileIsExecutable=/usr/bin/agent

[Service]
Type=exec
ExecStart=/usr/bin/agent first-backup
RemainAfterExit=yes
Restart=on-failure
RestartSec=5min
${besideServer}`;

/** The first replica by id, or else the primary. Undefined until every voter has the data, because a donor makes no backup. */
const makerOf = (service: string, facts: Facts): string | undefined => {
  const self = lastKnown(facts.identity)?.value.instance;
  const voters = (lastKnown(facts.roles)?.value.voters.at(-1)?.members ?? []).map(({ instance }) => {
    const status = peerStatus(facts, instance);
    const isSelf = instance === self;
    const { readOnly, lagSeconds } = isSelf
      ? serverReport.own(facts, service)
      : serverReport.anyAge(status, service);
    return {
      instance,
      streams: lagSeconds !== undefined,
      isPrimary: readOnly === false,
    };
  });
  if (!voters.every(({ isPrimary, streams }) => isPrimary || streams)) return undefined;
  return voters.toSorted(
    (a, b) => Number(a.isPrimary) - Number(b.isPrimary) || (a.instance < b.instance ? -1 : 1),
  )[0]?.instance;
};

export const firstBackupStages = ({ service, options }: Input, facts: Facts): readonly DesiredStage[] => {
  const incarnation = lastKnown(facts.members)?.value.incarnation ?? '';
  if (options.backup === undefined || (options.clone === undefined && lineageOf(incarnation).rewinds === 0))
    return [];
  const maker = makerOf(service, facts);
  if (maker === undefined || maker !== lastKnown(facts.identity)?.value.instance) return [];
  const because = 'restored data needs a backup of its own';
  const file = {
    ...textFile(`/run/systemd/system/${firstBackupUnit}`, unitText(incarnation), because),
    lasting: true,
  } as const;
  const rule = { restart: 'free', restartBecause: 'its last run was for other data' } as const;
  const wants = [file, runningUnit(firstBackupUnit, [file], rule, because)];
  return [sideStage({ service, name: `${service}/first-backup`, timeoutMs: 60_000, because }, wants)];
};

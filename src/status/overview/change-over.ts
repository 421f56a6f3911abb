/** What the overview says of a change-over that is coming or under way, and of agents that have to be upgraded. Pure. */

import { lastKnown } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import { changeOverObstacle, comingChanges } from '../../operations/change-over/decide.ts';
import { hasSafeDefaults, isOutdatedAgent } from '../../protocol/record/change-over.ts';
import { type Change, changeOverReport } from '../../protocol/terms/change-over-report.ts';
import type { Host, OverviewInput } from './input.ts';

/** `keeps` and `gives` are the options that settle the matter at once. */
const texts: { readonly [change in Change]: { name: string; keeps?: string; gives?: string } } = {
  lossless: { name: 'lossless commits', keeps: 'durability: async', gives: 'durability: lossless' },
  failover: { name: 'automatic failover', keeps: 'failover: orchestrator', gives: 'failover: agents' },
  acknowledgements: { name: 'commits that wait for two replicas' },
  tls: { name: 'TLS', keeps: 'tls: off' },
};

const comingRemarks = ({ facts, own }: OverviewInput, hosts: readonly Host[]): readonly string[] => {
  const coming = (comingChanges(facts, own) ?? []).map((change) => texts[change]);
  if (coming.length === 0) return [];
  const options = (kind: 'keeps' | 'gives') => coming.flatMap((one) => one[kind] ?? []).join(', ');
  const oldImage = hosts
    .map(({ status }) => status?.about?.oldImage)
    .find((because) => because !== undefined);
  const obstacle = changeOverObstacle(facts, own);
  const instead = options('gives') && `, or set ${options('gives')} where new hosts read it too`;
  return [
    `the cluster will change over to ${coming.map(({ name }) => name).join(', then ')} (${docPage('change-over')})`,
    ...(obstacle === undefined ? [] : [`the change-over waits: ${obstacle}`]),
    ...(oldImage === undefined
      ? []
      : [
          `the change-over waits until a new host would get this release: ${oldImage}. Give the group a new image${instead}`,
        ]),
    `to hold the change-over back: agent pause --cluster${options('keeps') && `; to do without a part of it, set ${options('keeps')}`}`,
  ];
};

export const changeOverRemarks = (
  input: OverviewInput,
  hosts: readonly Host[],
  service: string,
): readonly string[] => {
  const record = lastKnown(input.facts.roles)?.value;
  if (!hasSafeDefaults(record)) return comingRemarks(input, hosts);
  const those = (meets: (host: Host) => boolean) =>
    hosts
      .filter(meets)
      .map(({ name }) => name)
      .join(', ');
  const outdated = those(({ status }) => isOutdatedAgent(record, status));
  const restarting = those(({ status }) => changeOverReport.anyAge(status, service).restartsToChange);
  const how =
    hosts.length > 1 ? 'the agents restart one at a time, with one switchover' : 'run agent restart';
  return [
    ...(outdated === ''
      ? []
      : [`upgrade the agent on ${outdated}: it replicates, but is not chosen as the primary`]),
    ...(restarting === '' ? [] : [`the change-over needs a restart of the server on ${restarting}: ${how}`]),
    ...(hosts.some(({ status }) => changeOverReport.anyAge(status, service).keepsCertificate)
      ? [
          `the members do not verify each other, because clients may pin the adopted server's certificate: set tls: on, or tls: off (${docPage('mysql/tls')})`,
        ]
      : []),
  ];
};

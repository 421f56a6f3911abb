/** Whether the loss of an availability zone would be survived. It is a warning, and never changes the verdict. Pure. */

import type { Overview, Warning } from '../../model/overview.ts';
import { docPage } from '../../model/remedies.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import type { Host, ZoneRisk } from './input.ts';

/** A static member has no zone. */
export const arePlaced = (hosts: readonly Host[]): boolean =>
  hosts.length > 0 && hosts.every(({ member }) => member.zone !== undefined);

/** The zones without which fewer than `needed` of these hosts are left. `what`: their name, in the plural. */
export const crowded = (hosts: readonly Host[], needed: number, what: string): readonly ZoneRisk[] =>
  [...Map.groupBy(hosts, ({ member }) => member.zone ?? '')]
    .filter(([, within]) => hosts.length - within.length < needed)
    .map(([zone, within]) => ({
      zone,
      because: `${within.length} of ${hosts.length} ${what} are in ${zone}`,
      remedy: `${hosts.length <= needed ? `add ${what}, and ` : ''}spread the hosts over three zones, one host at a time: see Zones in ${docPage('status')}`,
    }));

/** Where a commit waits for `acks` replicas, fewer than that may be lost with the primary. Undefined: commits do not wait. */
export const voterRisks = (
  voters: readonly Host[],
  primary: Host,
  acks: number | undefined,
): readonly ZoneRisk[] | undefined => {
  if (voters.length < 2 || !arePlaced(voters)) return undefined;
  const besides = (host: Host) =>
    voters.filter((other) => other !== host && other.member.zone === host.member.zone);
  const quorum = crowded(voters, quorumOf(voters.length), 'voters');
  if (quorum.length > 0 || acks === undefined || besides(primary).length < acks) return quorum;
  const { zone = '' } = primary.member;
  const alone = voters.find((host) => besides(host).length < acks);
  const names = besides(primary).map(({ name }) => name);
  return [
    {
      zone,
      because: `the primary shares ${zone} with ${names.join(', ')}, so its last commits may be in no other zone, and a failover would wait for a person`,
      remedy:
        alone === undefined
          ? `give the primary a zone of its own: see Zones in ${docPage('status')}`
          : `agent switchover --to ${alone.member.address ?? alone.member.id} --yes`,
    },
  ];
};

/** A good placement is not enough. With anything wrong, the zone may have the last replica that acknowledges. */
export const zonesOf = (
  risks: readonly ZoneRisk[] | undefined,
  survives: boolean | undefined,
  isWell: boolean,
): Pick<Overview, 'zones'> => {
  if (risks === undefined) return {};
  const critical = [...new Set(risks.map(({ zone }) => zone))].toSorted();
  const verdict = critical.length === 0 && survives && (isWell || undefined);
  return { zones: { ...(verdict === undefined ? {} : { survives: verdict }), critical } };
};

export const zoneWarnings = (risks: readonly ZoneRisk[] = []): readonly Warning[] =>
  [...Map.groupBy(risks, ({ remedy }) => remedy)].map(([remedy, alike]) => ({
    kind: 'zones',
    because: `the loss of a zone would NOT be survived: ${alike.map(({ because }) => because).join('; ')}`,
    remedy,
  }));

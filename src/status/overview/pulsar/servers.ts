/** The servers of a Pulsar cluster, each as its agent reports it. Pure. */
import { isCheck } from '../../../cluster/reports/pulsar-checks.ts';
import { zookeeperReport } from '../../../cluster/reports/zookeeper.ts';
import type { FailingCheck } from '../../../model/peer.ts';
import type { ReportOf } from '../../../model/report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import type { Host, OverviewInput } from '../input.ts';

/** Each depends on those before it. */
export const pulsarProfiles = ['zookeeper', 'bookkeeper', 'broker'];

export const nouns: { readonly [profile: string]: string } = {
  zookeeper: 'ZooKeeper server',
  bookkeeper: 'bookie',
  broker: 'broker',
};

/** One service on one host. */
export interface PulsarServer {
  readonly host: Host;
  readonly service: string;
  readonly profile: string;
  readonly published: ReportOf<typeof serviceReport> & ReportOf<typeof zookeeperReport>;
}

export const pulsarServersOf = (
  { profiles }: OverviewInput,
  hosts: readonly Host[],
  profile: string,
): readonly PulsarServer[] =>
  hosts.flatMap((host) =>
    Object.keys(host.services).flatMap((service) => {
      const published = { ...serviceReport.anyAge(host, service), ...zookeeperReport.anyAge(host, service) };
      const isServer = profiles[service] === profile && !published.drained && !published.spare;
      return isServer ? [{ host, service, profile, published }] : [];
    }),
  );

/** The server's checks that do not pass; undefined until reported. */
export const checksOf = ({
  host: { status },
  service,
}: PulsarServer): readonly FailingCheck[] | undefined => {
  return status?.about?.checkedMs === undefined
    ? undefined
    : status.about.checks.filter((c) => c.service === service);
};

/** Whether the process has exited since its last checks. */
export const hasExited = ({ host, service }: PulsarServer): boolean =>
  host.status?.about?.ended?.includes(service) === true;

export const isDelayed = ({ delay }: Pick<FailingCheck, 'delay'>): boolean =>
  delay === 'late' || delay === 'slow';

export const answersLate = (server: PulsarServer): boolean => checksOf(server)?.some(isDelayed) === true;

/** A failure of the server itself that is more than a timeout. */
export const isBroken = (server: PulsarServer): boolean =>
  checksOf(server)?.some(
    (one) =>
      one.level !== 'quorum' &&
      one.parts === undefined &&
      (one.delay === 'stalled' || (one.outcome === 'fail' && !isDelayed(one))),
  ) === true;

/** Whether the server works, by the check that writes to it. Undefined if that is not reported. */
export const works = (server: PulsarServer, writeCheck: 'store' | 'health'): boolean | undefined => {
  const checks = checksOf(server);
  if (checks === undefined || hasExited(server)) return undefined;
  const state = checks.find((one) => isCheck(one, 'state'));
  if (isBroken(server) || state?.outcome === 'degraded') return false;
  const result = checks.find((one) => isCheck(one, writeCheck));
  if (result === undefined || result.delay === 'slow') return true;
  // A bookie that requires a login cannot be probed, so its own state counts.
  if (writeCheck === 'store' && result.outcome === 'unknown' && state === undefined) return true;
  return result.outcome === 'degraded' ? false : undefined;
};

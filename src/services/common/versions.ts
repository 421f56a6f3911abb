/** Compares a service's version across hosts, as the agents publish it in `version`. Pure. */

import { isBefore } from '../../lib/version.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { type CheckVerdict, defineCheck } from './check-verdict.ts';

/** The first version that supports a setting which the agent relies on. Older versions ignore the setting silently. */
export interface MinimumVersion {
  readonly version: readonly [major: number, minor: number];
  /** The guarantee that older versions lack. */
  readonly otherwise: string;
}

/** `own`: this host's version; undefined when the host lacks the service or the service reports none. */
export const versionsVerdict = (
  service: string,
  { identity, peers }: Pick<Facts, 'identity' | 'peers'>,
  own: string | undefined,
  least?: MinimumVersion,
): CheckVerdict => {
  const say = defineCheck('versions', 'quorum', 'one version', 'that unreachable hosts run it too');
  const self = { instance: lastKnown(identity)?.value.instance ?? 'this host', version: own };
  const others = peers.map(({ instance, status }) => ({
    instance,
    version: serviceReport.anyAge(status, service).version,
  }));
  const reported = [self, ...others].filter(({ version }) => version !== undefined);
  const hosts = Map.groupBy(reported, ({ version }) => String(version));
  const versions = [...hosts.keys()].toSorted();
  if (versions.length === 0) return say('unknown', 'not reported', 'no host reports its version');
  const old = least === undefined ? [] : versions.filter((version) => isBefore(version, ...least.version));
  if (least !== undefined && old.length === versions.length)
    return say(
      'degraded',
      old.join(', '),
      `before ${least.version.join('.')} ${least.otherwise}: upgrade it`,
    );
  if (versions.length === 1) return say('pass', versions.join(), `reported by ${reported.length}`);
  const whose = versions.map((version) => {
    const names = hosts.get(version)?.map(({ instance }) => instance);
    return `${version}: ${names?.toSorted().join(', ')}`;
  });
  const because = `${whose.join('; ')}: an upgrade is in progress, or was never finished`;
  return say('degraded', versions.join(', '), because);
};

/** Brings checks that only a host itself can make into the check of the cluster. Pure. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { countedMembers } from '../../protocol/record/digest.ts';
import { type CheckVerdict, defineCheck } from './check-verdict.ts';

/** `own`: the results of this host, if it runs the service. The others' are as old as their last cycle. */
export const hostsVerdict = (
  service: string,
  checks: readonly string[],
  { peers, members }: Pick<Facts, 'peers' | 'members'>,
  own: readonly CheckVerdict[],
  name = 'disks',
): CheckVerdict => {
  const expected = `no host reports a problem with ${checks.join(' or ')}`;
  const say = defineCheck(name, 'quorum', expected, 'anything about hosts in another group');
  const isFailing = ({ check, outcome }: { readonly check: string; readonly outcome: string }): boolean =>
    checks.includes(check) && (outcome === 'fail' || outcome === 'degraded');
  const here = own.filter(isFailing).map(({ check, found, because }) => `${check} ${found} (${because})`);
  const elsewhere = peers.flatMap(({ status }) => {
    const failing = status?.about?.checks.filter((one) => one.service === service && isFailing(one)) ?? [];
    const words = failing.map(
      ({ check, outcome }) => `${check} ${outcome === 'fail' ? 'fails' : 'is degraded'}`,
    );
    return failing.length === 0
      ? []
      : [`${status?.about?.hostname}: ${words.join(', ')} (agent check there says why)`];
  });
  const all = [...(here.length === 0 ? [] : [`this host: ${here.join(', ')}`]), ...elsewhere];
  if (all.length > 0)
    return say('degraded', all.length === 1 ? '1 does' : `${all.length} do`, all.join('; '));
  // A host that has left the group is still asked for a while, and need not answer.
  const list = lastKnown(members)?.value;
  const stays = (instance: string): boolean =>
    list === undefined || countedMembers(list).some(({ id }) => id === instance);
  const silent = peers
    .filter(({ status }) => status === undefined)
    .map(({ instance }) => instance)
    .filter(stays);
  if (silent.length > 0) return say('unknown', 'not reported', `no answer from ${silent.join(', ')}`);
  if (own.length + peers.length === 0) return say('unknown', 'not reported', 'no host is known to run it');
  return say('pass', 'none does', 'their agents say so');
};

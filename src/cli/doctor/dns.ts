/** Tests whether this host could point the cluster's DNS name at itself, and whether the name leads to the primary. */

import type { Collector } from '../../engine/facts/collect.ts';
import type { CallContext } from '../../model/call.ts';
import { addressIn, type DnsName, decideDns, ownerIn, type PrimaryRecord, setsOf } from '../../model/dns.ts';
import { lastKnown } from '../../model/reading.ts';
import type { AgentState } from '../../model/state.ts';
import { formerAddressOf } from '../../protocol/record/voters/listed.ts';
import type { Dns } from '../../providers/dns/port.ts';
import type { Finding, Probe } from './doctor.ts';

/** `record`: what the primary should have written. Its epoch is 0 while there has been none. */
export const tryName = async (
  dns: Dns,
  record: PrimaryRecord,
  ctx: CallContext,
): Promise<Omit<Finding, 'subject'>> => {
  const { zone, name, epoch, address } = record;
  const apex = await dns.apex(record, ctx);
  if (!`.${name}`.endsWith(`.${apex}`))
    return {
      outcome: 'bad',
      found: `${name} is not in zone ${zone}, which is ${apex}`,
      remedy: `let route53.name end with .${apex}, or set another route53.zone_id`,
    };
  // Route 53 has no dry run. It checks the permission, and then refuses to delete records that never exist.
  const absent = setsOf({ ...record, epoch: -1, address: '192.0.2.1' });
  await dns.swap(record, { from: absent, to: absent }, ctx);
  const sets = await dns.read(record, ctx);
  const decision = decideDns(record, sets);
  if ('because' in decision)
    return {
      outcome: decision.kind === 'foreign' ? 'bad' : 'warn',
      found: decision.because,
      remedy: decision.remedy,
    };
  if (epoch === 0) return { outcome: 'ok', found: `this host may change ${name}; there is no primary yet` };
  if (addressIn(sets) === address && ownerIn(sets)?.epoch === epoch)
    return {
      outcome: 'ok',
      found: `${name} leads to ${address}, the primary of epoch ${epoch}; this host may change it`,
    };
  return {
    outcome: 'warn',
    found: `${name} does not match the primary of epoch ${epoch} (${address}): it leads to ${addressIn(sets) ?? 'no address'}`,
    remedy:
      'see agent explain on the primary; if somebody changed the records, agent switchover rewrites them',
  };
};

const fresh = { membersMs: 0, secretsMs: 0, rolesMs: 0 };

export const dnsProbe = (
  dns: () => Promise<Dns>,
  at: DnsName & { readonly cluster: string },
  collector: Pick<Collector, 'base'>,
  state: AgentState,
): Probe => ({
  subject: 'route53',
  needs: ['members'],
  ask: async (signal) => {
    const ctx = { signal, deadlineMs: 5_000 };
    const facts = await collector.base(state, fresh, false, ctx);
    const members = lastKnown(facts.members)?.value;
    const roles = lastKnown(facts.roles)?.value;
    if (members === undefined || roles === undefined)
      return { outcome: 'unknown', found: 'not checked: needs role store first' };
    const epoch = Math.max(0, ...roles.opened.map((entry) => entry.epoch));
    const holder = roles.writers.find((entry) => entry.epoch === epoch)?.holder.instance;
    const address = (holder && formerAddressOf(facts, holder)) ?? '';
    const region = lastKnown(facts.identity)?.value.region;
    return tryName(
      await dns(),
      { ...at, region, incarnation: members.incarnation, epoch, address, ttl: 5 },
      ctx,
    );
  },
});

/**
 * Every broker's agent corrects tenants, and they get a new configuration at different times. So none changes what exists while
 * another declares it differently. Pure.
 */

import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { onceEach } from '../../../lib/once-each.ts';
import { sha256 } from '../../../lib/sha256.ts';
import { isUnobserved } from '../../../model/report.ts';
import { declaredReport } from '../../common/declared/agreement.ts';
import { type BrokerOptions, clusterOf } from '../broker/options.ts';
import { isAt } from '../broker/verdict-messages.ts';
import { factsIn } from '../origin/given.ts';
import { type Change, changesOf } from './changes.ts';
import { namespacesOf, type Tenants } from './options.ts';
import { policiesOf, type Stored, sorted } from './policies.ts';

const idOf = (declaration: unknown): string => sha256(JSON.stringify([declaration])).slice(0, 8);

type Ids = { readonly [subject: string]: string };

/** Agents of different releases compare these, so an unchanged declaration has to keep its id. Every pass publishes them. */
export const versionsOf = onceEach(
  (tenants: NonNullable<Tenants>): Ids =>
    Object.fromEntries([
      ...Object.entries(tenants).map(([name, one]) => [
        `tenant/${name}`,
        idOf(one?.admins && sorted(one.admins)),
      ]),
      ...namespacesOf(tenants).map(({ name, declared }) => [`namespace/${name}`, idOf(policiesOf(declared))]),
    ]),
);

/** The changes, each with the reason why it has to wait, if any. `brokers`: those registered in ZooKeeper. */
export const changesWithObjections = (
  input: ProfileInput<BrokerOptions>,
  { peers }: Pick<BaseFacts, 'peers'>,
  brokers: readonly string[],
  stored: Stored,
): readonly Change[] => {
  const { service, options } = input;
  const changes = changesOf(options.tenants, clusterOf(input), stored, factsIn(options).boundsGrants);
  if (!changes.some(({ alters }) => alters)) return changes;
  const own = versionsOf(options.tenants ?? {});
  const others = peers.map(({ instance, status }) => ({
    name: status?.about?.hostname ?? instance,
    versions: declaredReport.anyAge(status, service).declared,
  }));
  // An agent that is cut off from this one may still reach its broker. Only one side has the majority.
  const acting = peers.filter(
    ({ address, isRefused }) => !isRefused && brokers.some((name) => isAt(name, address)),
  );
  const silent = acting.filter(({ status }) => isUnobserved(status, service));
  const objectionTo = (subject: string): string | undefined => {
    const differing = others.filter(({ versions }) => (versions?.[subject] ?? own[subject]) !== own[subject]);
    if (differing.length > 0)
      return `the configuration differs on ${differing.map(({ name }) => name).join(', ')}`;
    return 2 * silent.length > acting.length
      ? `no agent answers on ${silent.map(({ instance }) => instance).join(', ')}`
      : undefined;
  };
  return changes.map((one) => (one.alters ? { ...one, objection: objectionTo(one.subject) } : one));
};

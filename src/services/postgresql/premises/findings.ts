/** The premises that the clients of a PostgreSQL primary can break, each with the statement that ends it. Pure. */

import { mostNamed, someNames } from '../../../lib/some-names.ts';
import type { BrokenPremise } from '../../../model/premise.ts';
import type { Voter } from '../../../model/roles.ts';
import { standbyName } from '../cluster/connection.ts';
import { replicator } from '../cluster/places.ts';
import { commandIn, sqlName } from '../forecast/cures.ts';
import type { Answers } from './observe.ts';

type Standby = Answers['standbys'][number];

/** Only a voter's name is admitted, so such a standby was made from a member, with its `primary_conninfo`. */
export const outsideStandbys = (
  { standbys }: Pick<Answers, 'standbys'>,
  voters: readonly Voter[],
): readonly BrokenPremise[] => {
  const isAtVoter = ({ name, address }: Standby): boolean =>
    voters.some((voter) => standbyName(voter.instance) === name.toLowerCase() && voter.address === address);
  // If no voter is seen at its address, the network may translate them. Then only a name from two places shows it.
  const isShared = (one: Standby): boolean =>
    standbys.some(
      ({ name, role, address }) =>
        role === replicator && name.toLowerCase() === one.name.toLowerCase() && address !== one.address,
    );
  const others = standbys.filter(
    (one) => one.role !== replicator || (standbys.some(isAtVoter) ? !isAtVoter(one) : isShared(one)),
  );
  if (others.length === 0) return [];
  const names = [...new Set(others.map(({ role, address }) => `${role} at ${address ?? 'the socket'}`))];
  const addresses = [...new Set(others.map(({ address }) => address ?? 'this host'))];
  return [
    {
      name: 'outside-acknowledger',
      because: `a standby that is no voter acknowledges its commits under a voter's name (${someNames(names)})`,
      remedy: 'give that standby or program an application_name of its own, and have it connect again',
      where: someNames(addresses),
    },
  ];
};

export const loweredCommits = (service: string, { lowered }: Answers): readonly BrokenPremise[] => {
  if (lowered.length === 0) return [];
  const names = lowered.map(({ role, database }) =>
    [
      role === null ? 'all roles' : `role ${role}`,
      ...(database === null ? [] : [`database ${database}`]),
    ].join(' in '),
  );
  const statements = lowered.slice(0, mostNamed).map(({ role, database }) => {
    const scope = database === null ? '' : ` IN DATABASE ${sqlName(database)}`;
    return `ALTER ROLE ${role === null ? 'ALL' : sqlName(role)}${scope} RESET synchronous_commit`;
  });
  return [
    {
      name: 'commits-without-wait',
      because: `synchronous_commit is lowered for ${someNames(names)}, whose commits wait for no replica's disk`,
      remedy: `${commandIn(service, 'postgres', ...statements)} # sessions keep the old value until they reconnect`,
    },
  ];
};

/** The worker tells its publisher to forget what it has committed here. By default that commit waits for nothing. */
export const hastySubscriptions = (service: string, { subscriptions }: Answers): readonly BrokenPremise[] => {
  if (subscriptions.length === 0) return [];
  const names = subscriptions.map(({ name, database }) => `${name} in ${database}`);
  const commands = subscriptions
    .slice(0, mostNamed)
    .map(({ name, database }) =>
      commandIn(service, database, `ALTER SUBSCRIPTION ${sqlName(name)} SET (synchronous_commit = on)`),
    );
  return [
    {
      name: 'subscriptions-without-wait',
      because: `a subscription confirms rows to its publisher before a replica has them (${someNames(names)})`,
      remedy: commands.join(' && '),
    },
  ];
};

export const unloggedTables = (service: string, { unlogged }: Answers): readonly BrokenPremise[] => {
  const [first] = unlogged;
  if (first === undefined) return [];
  const names = unlogged.flatMap(({ database, names }) => names.map((name) => `${name} in ${database}`));
  const count = unlogged.reduce((sum, { count }) => sum + count, 0);
  return [
    {
      name: 'volatile-tables',
      because: `no replica has the rows of its unlogged tables (${someNames(names, count)})`,
      remedy: commandIn(
        service,
        first.database,
        ...first.names.map((name) => `ALTER TABLE ${name} SET LOGGED`),
      ),
    },
  ];
};

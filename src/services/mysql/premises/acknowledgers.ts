/**
 * Finds out whether a server that is no voter acknowledges the primary's commits. The primary only counts its semi-synchronous
 * replicas, so the voters are subtracted from that count. Pure.
 */
import { shellWord } from '../../../lib/shell.ts';
import { someNames } from '../../../lib/some-names.ts';
import type { BrokenPremise } from '../../../model/premise.ts';
import type { DialectName } from '../observed.ts';

/** A connection over which the primary sends its binary log. */
export interface Sender {
  readonly user: string;
  readonly address: string;
}

export interface Senders {
  /** All that were connected at the moment of the count. */
  readonly all: readonly Sender[];
  readonly acknowledging: number;
}

export interface OtherVoter {
  readonly address: string;
  /** What its agent says now; undefined if that does not answer. */
  readonly acknowledges: boolean | undefined;
  /** It has confirmed that it is outside the in-sync set. */
  readonly isMute: boolean;
}

interface Cluster {
  readonly voters: readonly OtherVoter[];
  /** The accounts with which members replicate. */
  readonly users: readonly string[];
  /** The primary's own address. */
  readonly address: string;
}

/** At least and at most so many of the acknowledging senders are the voters', and which senders may be somebody else's. */
const attribute = ({ all }: Senders, { voters, users }: Cluster) => {
  const voterOf = ({ user, address }: Sender) =>
    users.includes(user) ? voters.find((voter) => voter.address === address) : undefined;
  const seen = all.flatMap((sender) => voterOf(sender) ?? []);
  if (seen.length > 0)
    return {
      least: new Set(seen.filter(({ acknowledges }) => acknowledges)).size,
      most: seen.filter(({ isMute }) => !isMute).length,
      others: all.filter((sender) => voterOf(sender) === undefined),
    };
  // Either no voter is connected, or the network translates their addresses.
  const withAccount = all.filter(({ user }) => users.includes(user)).length;
  const most = Math.min(withAccount, voters.filter(({ acknowledges }) => acknowledges !== false).length);
  return {
    least: Math.min(most, voters.filter(({ acknowledges }) => acknowledges).length),
    most,
    others: all,
  };
};

const leaving = {
  mariadb: 'STOP SLAVE IO_THREAD; SET GLOBAL rpl_semi_sync_slave_enabled = OFF; START SLAVE IO_THREAD',
  mysql: 'STOP REPLICA IO_THREAD; SET GLOBAL rpl_semi_sync_replica_enabled = OFF; START REPLICA IO_THREAD',
};

/** `before`: the premises that were broken until now. The answer stays as it was while the count allows either. */
export const outsideAcknowledger = (
  senders: Senders | undefined,
  cluster: Cluster,
  dialect: DialectName,
  before: readonly BrokenPremise[],
): readonly BrokenPremise[] => {
  const name = 'outside-acknowledger';
  const unchanged = before.filter((one) => one.name === name);
  if (senders === undefined) return unchanged;
  const { least, most, others } = attribute(senders, cluster);
  if (others.length === 0 || senders.acknowledging <= least) return [];
  if (senders.acknowledging <= most) return unchanged;
  const names = [...new Set(others.map(({ user, address }) => `${user}@${address}`))].toSorted();
  const addresses = [...new Set(others.map(({ address }) => address))].toSorted();
  const ofMembers = [
    cluster.address,
    'localhost',
    '127.0.0.1',
    ...cluster.voters.map(({ address }) => address),
  ];
  // There the client would reach the member's own server.
  const remedy = addresses.some((address) => ofMembers.includes(address))
    ? "ss -tnp state established # lists the programs; turn semi-sync off in the one that reads the binary log beside the member's own server"
    : `${dialect} -e ${shellWord(leaving[dialect])} # or turn semi-sync off in the program that reads the binary log`;
  return [
    {
      name,
      because: `a replica that is no voter acknowledges its commits (${names.length > 1 ? 'one of ' : ''}${someNames(names)})`,
      remedy,
      where: someNames(addresses),
    },
  ];
};

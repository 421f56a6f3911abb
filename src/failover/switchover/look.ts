/** What is looked at before and during a switchover. Pure. */
import type { ArbiterView, SeenServer } from '../../model/arbiter.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import type { Voter, VotersEntry, WriterEntry } from '../../model/roles.ts';
import type { FindErrant } from '../../model/switchover.ts';
import { kinOf } from '../record/epochs.ts';
import { executedOpen, publishedBy } from '../role/voters.ts';

export interface SwitchoverInput {
  readonly facts: Facts;
  /** What this host's agent tells the others. */
  readonly own: PeerStatus;
  readonly errant: FindErrant;
  /** Instance or address; absent: the best one is taken. */
  readonly target?: string;
}

/** What everything is decided from, once it is known. */
export interface SwitchoverLook {
  readonly facts: Facts;
  readonly view: ArbiterView;
  readonly list: VotersEntry;
  readonly top: WriterEntry;
  readonly writer: Voter;
  /** The service whose writer is moved. */
  readonly service: string;
  /** Of this cluster and incarnation, this host's own among them. */
  readonly statuses: ReadonlyMap<string, PeerStatus>;
  readonly errant: FindErrant;
  readonly target?: string;
}

export const statusesOf = ({
  facts,
  own,
}: Pick<SwitchoverInput, 'facts' | 'own'>): ReadonlyMap<string, PeerStatus> =>
  new Map(
    [own, ...kinOf(facts.peers, own.cluster, own.incarnation)].map((status) => [status.instance, status]),
  );

export const seenAt = ({ view }: SwitchoverLook, address: string): SeenServer | undefined =>
  view.servers.find((server) => server.address.host === address);

const answerOf = ({ statuses }: Pick<SwitchoverLook, 'statuses'>, instance: string) => {
  const status = statuses.get(instance);
  return status === undefined ? undefined : { ...status, status };
};

/** What its agent tells of its server. */
export const publishedOf = (look: Pick<SwitchoverLook, 'statuses' | 'service'>, instance: string) =>
  publishedBy(answerOf(look, instance), look.service);

/**
 * What a voter has that the writer neither has nor made; undefined where that cannot be told. Nothing is concluded beside a
 * writer that is not well.
 */
export const errantAt = (look: SwitchoverLook, { instance }: Voter): readonly string[] | undefined => {
  const { errant, service, top, writer } = look;
  const writers = executedOpen(answerOf(look, writer.instance), service, top);
  if (writers === undefined) return [];
  const { executed } = publishedOf(look, instance);
  return executed === undefined ? undefined : errant(top.holder, executed, writers);
};

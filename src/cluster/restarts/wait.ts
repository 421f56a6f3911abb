/** Says for whom a restart waits, and about how long. The text counts no seconds down: commands print each change of it. Pure. */
import { showDuration } from '../../lib/quantity.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { raftReport } from '../reports/raft.ts';
import { describeTicketHolder } from './tickets.ts';

/** About how long a restart takes until its host is known to be healthy, ms. */
const restartMs = 30_000;

/** About how long so many turns take, each with the pause before it, ms. */
export const turnsMs = (turns: number, intervalMs: number): number => turns * (intervalMs + restartMs);

type View = Pick<Facts, 'roles' | 'peers' | 'ticket'>;

const coordinates = ({ status }: PeerAnswer): boolean =>
  raftReport.ofEach(status?.services).some(({ raft }) => raft?.state === 'Leader');

/** The hosts go in the order of their ids, and a coordinator last. */
const goesBefore = ({ peers }: View, peer: PeerAnswer, self: string): boolean => {
  const hasRaft = raftReport.ofEach(peer.status?.services).some(({ raft }) => raft?.state !== undefined);
  const isOwnCoordinator = hasRaft && !peers.some(coordinates);
  return isOwnCoordinator || (!coordinates(peer) && peer.instance < self);
};

export const describeTurn = (view: View, self: string, intervalMs: number): string => {
  const { peers } = view;
  const given = view.ticket ?? peers.find(({ status }) => status?.governor?.ticket)?.status?.governor?.ticket;
  const holder = given ? `${given.instance} has it for ${given.unit}` : describeTicketHolder(view, self);
  const holderId =
    given?.instance ?? lastKnown(view.roles)?.value.tickets?.findLast(({ ended }) => !ended)?.instance;
  const others = peers.filter(({ instance }) => instance !== holderId);
  const said = holder === undefined ? [] : [holder];
  const unwell = others
    .filter(({ status }) => status?.governor?.well !== true)
    .map(({ instance }) => instance);
  if (unwell.length > 0) return [...said, `${unwell.join(', ')} must be healthy first`].join('; ');
  if (holderId === self) return said.join();
  const ahead = others
    .filter((peer) => (peer.status?.governor?.wants.length ?? 0) > 0 && goesBefore(view, peer, self))
    .map(({ instance }) => instance);
  const place = ahead.length === 0 ? 'this host is next' : `this host comes after ${ahead.join(', ')}`;
  const waitMs = turnsMs(ahead.length + said.length, intervalMs) + (holder === undefined ? intervalMs : 0);
  const pause = `restarts are ${showDuration(intervalMs)} apart (timing.restart_interval)`;
  return [...said, `${place}, within about ${showDuration(waitMs)}`, pause].join('; ');
};

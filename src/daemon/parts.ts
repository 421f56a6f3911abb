/** What the daemon hands to each of its loops and operations, and what several of them do with it. */

import type { StatusBoard } from '../engine/cycle/snapshot.ts';
import type { BoundService } from '../engine/profile/bind.ts';
import type { Clock } from '../host/clock/port.ts';
import type { Wakeups } from '../host/clock/wakeups.ts';
import type { StateHolder } from '../host/state/holder.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { Log } from '../model/log.ts';
import type { PeerAnswer } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import type { PeerQuestion, Peers } from '../providers/peers/port.ts';
import type { RunningAgent } from './agent.ts';

interface AllParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly wakeups: Pick<Wakeups, 'wake'>;
  readonly board: StatusBoard;
  readonly state: StateHolder;
  readonly peers: (config: AgentConfig) => Peers;
}

export type Parts<Name extends keyof AllParts> = Pick<AllParts, Name>;

/** Asks the peers that a pass knows. Undefined without any, or before the key has been read. */
export const askPeers = async (
  { peers, agent }: Parts<'peers'> & { readonly agent: Pick<RunningAgent, 'config'> },
  facts: Pick<Facts, 'secrets' | 'peers'> | undefined,
  question: PeerQuestion,
  limits: CallContext,
): Promise<readonly PeerAnswer[] | undefined> => {
  const key = facts && lastKnown(facts.secrets)?.value;
  const others = facts?.peers.map(({ instance, address }) => ({ instance, address })) ?? [];
  return key && others.length > 0 ? peers(agent.config).ask(others, key, question, limits) : undefined;
};

/** This host's replicated database, once a pass has observed it. */
export const observedDatabase = ({
  facts,
  assembled,
}: Pick<RunningAgent, 'facts' | 'assembled'>): BoundService | undefined =>
  assembled?.services.find(({ guards, name }) => guards && facts?.observed[name] !== undefined);

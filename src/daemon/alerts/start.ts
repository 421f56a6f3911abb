/** Connects the notifier to the running agent, its disk and the receivers. */

import { readFile } from 'node:fs/promises';
import type { Snapshot, StatusBoard } from '../../engine/cycle/snapshot.ts';
import { saveInBackground } from '../../host/files/background.ts';
import type { Http } from '../../host/http/port.ts';
import { parseJson } from '../../lib/json.ts';
import type { Paths } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Overview } from '../../model/overview.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { clusterStatuses } from '../../protocol/record/epochs.ts';
import { createAws } from '../../providers/aws/client.ts';
import { publish } from '../../providers/notify/sns.ts';
import { post, webhookUrl } from '../../providers/notify/webhook.ts';
import type { RunningAgent } from '../agent.ts';
import { askPeers, type Parts } from '../parts.ts';
import { Notifier, type NotifierDeps } from './notifier.ts';

export interface AlertsDeps extends Parts<'clock' | 'log' | 'peers'> {
  readonly paths: Pick<Paths, 'state'>;
  readonly agent: Pick<RunningAgent, 'config' | 'facts' | 'status'>;
  readonly board: Pick<StatusBoard, 'latest'>;
  readonly overviews: { cached(): Overview };
  readonly service: { readonly http: Http };
}

const peersMs = 2_000;
const sendMs = 10_000;

const ofCluster = ({ status }: AlertsDeps['agent'], answers: readonly PeerAnswer[]) =>
  status === undefined ? [] : clusterStatuses(answers, status.cluster, status.incarnation);

const observer = ({ agent, board, overviews }: AlertsDeps): NotifierDeps['observe'] => {
  let last: readonly [Facts, Snapshot | undefined] | undefined;
  return () => {
    const { facts, status } = agent;
    const { latest } = board;
    const members = facts && lastKnown(facts.members)?.value.members;
    if (!facts || !status || !members || (facts === last?.[0] && latest === last[1])) return undefined;
    last = [facts, latest];
    return {
      self: status.instance,
      incarnation: status.incarnation,
      overview: overviews.cached(),
      verdicts: latest?.verdicts.length ? latest.verdicts : undefined,
      record: lastKnown(facts.roles)?.value,
      peers: ofCluster(agent, facts.peers),
      hasLeft: (instance) => !members.some(({ id, lifecycle }) => id === instance && lifecycle !== 'gone'),
      mono: facts.at.mono,
    };
  };
};

export const startNotifier = async (deps: AlertsDeps, signal: AbortSignal): Promise<Notifier> => {
  const { clock, log, agent } = deps;
  const path = `${deps.paths.state}/alerts.json`;
  const aws = createAws();
  const secret = () => agent.facts && lastKnown(agent.facts.secrets)?.value;
  const limits = { signal, deadlineMs: sendMs };
  return new Notifier(
    {
      clock,
      log,
      random: Math.random,
      config: () => agent.config.notify,
      origin: () => ({ cluster: agent.config.cluster.name, sender: agent.status?.instance ?? '' }),
      observe: observer(deps),
      askPeers: async (wake) =>
        ofCluster(
          agent,
          (await askPeers(deps, agent.facts, { wake }, { signal, deadlineMs: peersMs })) ?? [],
        ),
      send: (channel, notification) =>
        channel === 'sns'
          ? publish(aws, agent.config.notify?.sns ?? '', notification, limits)
          : post({ http: deps.service.http, env: process.env }, secret(), notification, limits),
      obstacle: (channel) => {
        const url = channel === 'webhook' && agent.facts && webhookUrl(secret());
        return url instanceof Error ? url : undefined;
      },
      save: (shared) => saveInBackground(path, shared),
    },
    parseJson(await readFile(path, 'utf8').catch(() => '')),
  );
};

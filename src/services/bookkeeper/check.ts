/** The bookie's health checks: queries this host's bookie and its ZooKeeper, and evaluates the answers. */
import { clusterPause, pauseWords } from '../../failover/recovery/pause.ts';
import type { CallContext } from '../../model/call.ts';
import { lastKnown } from '../../model/reading.ts';
import { type Judgement, timed } from '../common/judgement.ts';
import { judgeProcess } from '../common/verdicts.ts';
import { judgeVersions } from '../common/versions.ts';
import type { BaseFacts, Check, ProfileInput, ServicePorts } from '../profile.ts';
import { judgeZookeeper } from '../zookeeper/verdict-reach.ts';
import { askInfo, judgeClientPort } from './client-port.ts';
import { bookieOn } from './identity.ts';
import { observe, processOf } from './observe.ts';
import type { Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { unitName } from './places.ts';
import { registryOf } from './registry.ts';
import { fullFrom } from './space.ts';
import {
  judgeBookies,
  judgeCopies,
  judgeDisk,
  judgeIdentity,
  judgeRegistered,
  judgeState,
  judgeVolumes,
} from './verdicts.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** Timeout, ms. A healthy bookie answers within a few ms. */
const clientMs = 900;

/** The cluster-wide checks, which are the same on every host. Pure. */
export const judgeCluster = (
  { service }: Input,
  base: BaseFacts,
  { version, zookeeper }: Observed,
): readonly Judgement[] => {
  const registry = zookeeper.nodes === undefined ? undefined : registryOf(zookeeper.nodes);
  const pause = clusterPause(base.roles, base.at);
  return [
    judgeBookies(registry),
    judgeCopies(registry, pause && pauseWords(pause)),
    judgeVersions(service, base, lastKnown(version)?.value, {
      version: [4, 15],
      otherwise:
        'there is no httpServerHost, and the admin API listens on every address, whatever http_bind says',
    }),
  ];
};

/** The verdicts on one observation. Pure. */
export const judgeAll = (input: Input, base: BaseFacts, observed: Observed): readonly Judgement[] => {
  const { unit, volumes, state, zookeeper, ended } = observed;
  const id = bookieOn(lastKnown(volumes)?.value ?? []);
  const registry = zookeeper.nodes === undefined ? undefined : registryOf(zookeeper.nodes, id);
  return [
    judgeProcess(unit, unitName),
    judgeState(state, ended),
    judgeIdentity(id, volumes),
    judgeDisk(volumes, fullFrom(input.options)),
    judgeVolumes(volumes),
    judgeRegistered(id, registry, zookeeper),
    judgeZookeeper(zookeeper),
    ...judgeCluster(input, base, observed),
  ];
};

/** Probes the bookie's client port. Only the checks do this. */
const clientPort = async (
  port: number,
  { identity }: BaseFacts,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<Judgement> => {
  const host = lastKnown(identity)?.value.address;
  if (host === undefined)
    return judgeClientPort({ kind: 'unreachable', because: 'this host has no address yet' }, port);
  const brief = { signal: ctx.signal, deadlineMs: Math.min(clientMs, ctx.deadlineMs) };
  return judgeClientPort(await lines.ask({ host, port, ...askInfo() }, brief), port);
};

export const check: Check<BookkeeperOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const started = processOf(input, base, ports, ctx);
    const [observed, answers] = await Promise.all([
      observe(input, base, ports, ctx, started),
      started.then(({ listens }) => clientPort(listens.port, base, ports, ctx)),
    ]);
    return [...judgeAll(input, base, observed), answers];
  });

export const cluster: Check<BookkeeperOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => judgeCluster(input, base, await observe(input, base, ports, ctx)));

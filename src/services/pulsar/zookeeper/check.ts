/** The ZooKeeper health checks: queries this host's server, and evaluates the answers. */

import { zookeeperReport } from '../../../cluster/reports/zookeeper.ts';
import type { BaseFacts, Check, ProfileInput } from '../../../engine/profile/profile.ts';
import { capped } from '../../../lib/deadline.ts';
import { lastKnown } from '../../../model/reading.ts';
import { type CheckVerdict, timed } from '../../common/check-verdict.ts';
import { withDelay } from '../../common/verdict-delay.ts';
import { hostsVerdict } from '../../common/verdict-hosts.ts';
import { processStartVerdict } from '../../common/verdict-start.ts';
import { versionsVerdict } from '../../common/versions.ts';
import { definePulsarCheck } from '../define-check.ts';
import { checkSettings } from '../java/settings.ts';
import type { Conf } from './four-letter-commands.ts';
import { inForce, inQuorum } from './in-force.ts';
import { type Ensemble, publishServer } from './members.ts';
import { clientHost, observe } from './observe.ts';
import type { Observed } from './observed.ts';
import type { ZookeeperOptions } from './options.ts';
import { keysIn, placesOf, unitName } from './places.ts';
import { isSpare } from './spare.ts';
import { evaluateDisk, evaluateIdentity, evaluateListen, evaluateServing } from './verdicts.ts';
import { evaluateEnsemble, evaluateFollowers } from './verdicts-ensemble.ts';
import { askWrite, evaluateWrite } from './write-probe.ts';

type Input = ProfileInput<ZookeeperOptions>;

/** The write probe's timeout: as long as brokers and bookies silently wait for a slow disk. */
const writeMs = 3_000;

/** The identity that the server should have, according to its current settings. */
const identityOf = (
  { options }: Input,
  base: BaseFacts,
  ensemble: Ensemble | undefined,
): Conf | undefined => {
  const self = lastKnown(base.identity)?.value.instance;
  const holders = ensemble?.members.map(({ holder }) => holder) ?? [];
  const own = holders.find((h) => h.instance === self);
  if (own === undefined) return undefined;
  const peers = Object.fromEntries(holders.map((h) => [String(h.slot), h.address]));
  return { slot: own.slot, data: options.data, peers };
};

const diskOf = ({ options }: Input, { data }: Observed): CheckVerdict =>
  evaluateDisk(data, lastKnown(data)?.value.fullest ?? options.data);

/** How many took the connection and did not answer in time. They may serve, unless another says that there is no quorum. */
const lateServers = ({ srvr, others }: Observed): number => {
  const kinds = [srvr, ...Object.values(others)].map(({ kind }) => kind);
  return kinds.includes('not-serving') ? 0 : kinds.filter((kind) => kind === 'half-open').length;
};

/** The ensemble-wide checks, which are the same on every host. Pure. */
export const evaluateCluster = (
  { service }: Input,
  base: BaseFacts,
  observed: Observed,
): readonly CheckVerdict[] => [
  evaluateEnsemble(inQuorum(service, base, observed), lateServers(observed)),
  versionsVerdict(service, base, zookeeperReport.decode(publishServer(observed)).version, {
    version: [3, 6],
    otherwise: 'there is no db.autocreate, and a server that lost its data votes as if it had them',
  }),
];

const spare = definePulsarCheck(
  'spare',
  'member',
  'each slot has another holder',
  'that a server would start here',
)('pass', 'no server here', 'this host takes the slot of a server that is gone');

/** The verdicts on one observation. Pure. */
export const evaluateAll = (input: Input, base: BaseFacts, observed: Observed): readonly CheckVerdict[] => {
  const { service } = input;
  if (isSpare(input, base, observed)) return [spare, ...evaluateCluster(input, base, observed)];
  const delay = observed.srvr.kind === 'half-open' ? 'late' : undefined;
  return [
    processStartVerdict(observed.unit, unitName),
    withDelay(evaluateListen(observed.srvr, observed.ports.client_port), delay),
    evaluateIdentity(observed.conf, identityOf(input, base, inForce(service, base, observed))),
    diskOf(input, observed),
    withDelay(evaluateServing(observed.srvr), delay),
    evaluateFollowers(inQuorum(service, base, observed)),
    ...evaluateCluster(input, base, observed),
  ];
};

export const check: Check<ZookeeperOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const { options } = input;
    const observed = await observe(input, base, ports, ctx);
    const host = clientHost(options, base);
    const found = [
      ...evaluateAll(input, base, observed),
      ...(await checkSettings(ports.files, placesOf(options), keysIn, options.settings)),
    ];
    if (!options.write_probe || host === undefined || isSpare(input, base, observed)) return found;

    const port = observed.ports.client_port;
    const written = await ports.lines.ask({ host, port, ...askWrite() }, capped(ctx, writeMs));
    return [...found, evaluateWrite(written)];
  });

export const cluster: Check<ZookeeperOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const observed = await observe(input, base, ports, ctx);
    const own = lastKnown(observed.unit)?.value.load === 'loaded' ? [diskOf(input, observed)] : [];
    return [...evaluateCluster(input, base, observed), hostsVerdict(input.service, ['disk'], base, own)];
  });

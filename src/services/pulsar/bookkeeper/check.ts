/** The bookie's health checks: queries this host's bookie and its ZooKeeper, and evaluates the answers. */

import type { BaseFacts, Check, ProfileInput } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { type CheckVerdict, timed } from '../../common/check-verdict.ts';
import { unlessSlow, withDelay } from '../../common/verdict-delay.ts';
import { hostsVerdict } from '../../common/verdict-hosts.ts';
import { processStartVerdict } from '../../common/verdict-start.ts';
import { versionsVerdict } from '../../common/versions.ts';
import { definePulsarCheck } from '../define-check.ts';
import { checkSettings } from '../java/settings.ts';
import { readMore } from '../zookeeper/reach.ts';
import { evaluateZookeeper } from '../zookeeper/verdict-reach.ts';
import { storeCanaries } from './canary.ts';
import { evaluateCopies } from './copies/verdict.ts';
import { isDrained } from './desired-drain.ts';
import { observe, processOf } from './observe.ts';
import { askPort, observeBookieData } from './observe-data.ts';
import { bookieOn, fullFrom, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { keysIn, placesOf, unitName } from './places.ts';
import { registryOf } from './registry.ts';
import { ensembleMembers, evaluateZones, neededBookies } from './verdict-zones.ts';
import {
  evaluateBookies,
  evaluateDisk,
  evaluateIdentity,
  evaluateRegistered,
  evaluateState,
  evaluateVolumes,
} from './verdicts.ts';
import { evaluateLedgers, evaluateStore, evaluateStores } from './verdicts-data.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** The cluster-wide checks, which are the same on every host. Pure. */
export const evaluateCluster = (
  { service, options, config }: Input,
  base: BaseFacts,
  observed: Observed,
): readonly CheckVerdict[] => {
  const { version, zookeeper } = observed;
  const registry = zookeeper.nodes === undefined ? undefined : registryOf(zookeeper.nodes);
  const servers = options.zookeeper === undefined ? ensembleMembers(config, base) : [];
  return [
    ...(options.racks !== 'zone' ? [] : [evaluateZones(zookeeper.nodes, servers, neededBookies(config))]),
    evaluateBookies(registry),
    evaluateCopies({ service, config }, base, observed),
    versionsVerdict(service, base, lastKnown(version)?.value, {
      version: [4, 15],
      otherwise:
        'there is no httpServerHost, and the admin API listens on every address, whatever http_bind says',
    }),
  ];
};

/** The verdicts on one observation. `readOnly`: the directories that are mounted so. Pure. */
export const evaluateAll = (
  input: Input,
  base: BaseFacts,
  observed: Observed,
  readOnly: readonly string[] = [],
): readonly CheckVerdict[] => {
  const { unit, volumes, state, zookeeper, ended } = observed;
  const id = bookieOn(volumes);
  const registry = zookeeper.nodes === undefined ? undefined : registryOf(zookeeper.nodes, id);
  return [
    processStartVerdict(unit, unitName),
    withDelay(evaluateState(state, ended), observed.silent && 'late'),
    evaluateIdentity(id, volumes),
    evaluateDisk(volumes, fullFrom(input.options), readOnly),
    evaluateVolumes(volumes),
    evaluateRegistered(id, registry, zookeeper),
    evaluateZookeeper(zookeeper),
    ...evaluateCluster(input, base, observed),
  ];
};

/** The verdict on a bookie that was stopped after its drain. */
const evaluateDrained = (): CheckVerdict =>
  definePulsarCheck(
    'drained',
    'self',
    'the other bookies have copies of all its ledgers',
    'that its host can be terminated: agent drain reports that',
  )('pass', 'out of service', 'to use this host for a new bookie, move its data away');

export const check: Check<BookkeeperOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const started = processOf(input, base, ports, ctx);
    const seen = observe(input, base, ports, ctx, started, false);
    const [observed, data, { listen, canary }, settings] = await Promise.all([
      seen,
      seen.then((observed) => observeBookieData(input.options, base, observed, ports, ctx)),
      started.then(({ listens }) => askPort(listens.port, base, ports, ctx)),
      seen.then(() => checkSettings(ports.files, placesOf(input.options), keysIn, input.options.settings)),
    ]);
    if (isDrained(base, observed))
      return [
        evaluateDrained(),
        evaluateZookeeper(observed.zookeeper),
        ...evaluateCluster(input, base, observed),
      ];
    return [
      ...evaluateAll(input, base, observed, data.readOnly),
      listen,
      withDelay(evaluateStore(canary, input.options.journal, listen.outcome === 'pass'), canary.delay),
      evaluateLedgers(data.sample, data.lacksLogs, observed),
      ...settings,
    ];
  });

/** Tries every writable bookie from this host. */
export const cluster: Check<BookkeeperOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const { service, options } = input;
    const { lines } = ports;
    const observed = await observe(input, base, ports, ctx, undefined, false);
    const { zookeeper, volumes, unit } = observed;
    const writable = zookeeper.nodes && registryOf(zookeeper.nodes).writable;
    const [stored, data] = await Promise.all([
      writable &&
        storeCanaries({ lines, read: readMore(lines, zookeeper, ctx) }, writable, base.at.wall, ctx),
      lastKnown(unit)?.value.active === 'active'
        ? observeBookieData(options, base, observed, ports, ctx)
        : undefined,
    ]);
    const own = data && [
      evaluateDisk(volumes, fullFrom(options), data.readOnly),
      evaluateLedgers(data.sample, data.lacksLogs, observed),
    ];
    return [
      ...evaluateCluster(input, base, observed),
      unlessSlow(base, evaluateStores(stored)),
      hostsVerdict(service, ['disk', 'ledgers'], base, own ?? []),
    ];
  });

/** Reaches the ledgers' metadata as this host's bookie or broker does, with their TLS and tokens. */
import { type HostNames, withNames } from '../../../cluster/members/names.ts';
import type { BaseFacts, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import type { AgentConfig } from '../../../model/config.ts';
import { OperatorError, ProviderError } from '../../../model/errors.ts';
import { unknown } from '../../../model/reading.ts';
import { znodesAt } from '../bookkeeper/copies/ledgers.ts';
import { type LedgerView, ledgerViewOf } from '../bookkeeper/copies/view.ts';
import { unmendableLedgers } from '../bookkeeper/doubt/desired.ts';
import { nameOfBookie } from '../bookkeeper/holders.ts';
import { observe } from '../bookkeeper/observe.ts';
import { bookieOn } from '../bookkeeper/observed.ts';
import { type BookkeeperOptions, optionsSchema as bookieSchema } from '../bookkeeper/options.ts';
import { placesOf as bookiePlaces } from '../bookkeeper/places.ts';
import { observeBroker } from '../broker/observe.ts';
import { optionsSchema as brokerSchema } from '../broker/options.ts';
import { placesOf as brokerPlaces, webPlace } from '../broker/places.ts';
import { agentToken, withBearerToken } from '../broker/token.ts';
import { bookieReport } from '../reports.ts';
import { securedArguments } from '../security/secured.ts';
import { changesAt } from '../zookeeper/changes.ts';
import type { GiveUpPorts } from './give-up.ts';

export interface PulsarHost {
  readonly config: AgentConfig;
  /** Those that this host runs. */
  readonly services: readonly { readonly name: string; readonly profile: string }[];
  readonly base: BaseFacts;
  readonly ports: ServicePorts;
  readonly call: CallContext;
  readonly names: HostNames;
}

export interface Ledgers extends Pick<GiveUpPorts, 'read' | 'change'> {
  readonly view: LedgerView;
  readonly lines: ServicePorts['lines'];
  /** Ledgers with an entry of which every copy is damaged. */
  readonly unmendable: readonly string[];
  /** The bookies whose agents find their data. */
  readonly intact: readonly string[];
  readonly nameOf: (bookie: string) => string;
  /** Undefined on a host without a broker. */
  readonly unload: GiveUpPorts['unload'] | undefined;
  /** Undefined on a host without a bookie. */
  readonly bookie: BookkeeperOptions | undefined;
}

/** A broker waits a minute for a topic that does not close. */
const unloadMs = 180_000;

const inputOf = <O>(
  { config, services }: PulsarHost,
  profile: string,
  schema: { parse(options: unknown): O },
): ProfileInput<O> | undefined => {
  const service = services.find((one) => one.profile === profile)?.name;
  return service === undefined
    ? undefined
    : { service, config, options: schema.parse(config.services[service]?.options ?? {}) };
};

const bookieOf = async (host: PulsarHost) => {
  const input = inputOf(host, 'bookkeeper', bookieSchema);
  if (input === undefined) return undefined;
  const given = await securedArguments({ homeOf: bookiePlaces }, [input, host.base, host.ports, host.call]);
  const seen = await observe(...given, undefined, false);
  return {
    options: input.options,
    lines: given[2].lines,
    seen,
    unmendable: unmendableLedgers(input, host.base, seen),
  };
};

const brokerOf = async (host: PulsarHost) => {
  const input = inputOf(host, 'broker', brokerSchema);
  if (input === undefined) return undefined;
  const given = await securedArguments({ homeOf: brokerPlaces }, [input, host.base, host.ports, host.call]);
  const [{ options }, base, { lines, http }] = given;
  const { zookeeper, listens } = await observeBroker(...given);
  const unload = async (namespace: string): Promise<void> => {
    const path = `namespaces/${namespace.split('/').map(encodeURIComponent).join('/')}/unload`;
    const { status, body } = await withBearerToken(agentToken(base), http).request(
      { method: 'PUT', ...webPlace(options, listens, path) },
      { signal: host.call.signal, deadlineMs: unloadMs },
    );
    // A broker's own heartbeat namespace has no policies, and neither has a deleted one.
    if (status >= 300 && status !== 404)
      throw new ProviderError(
        'invalid',
        `the broker did not unload ${namespace}: HTTP ${status} ${body.slice(0, 200)}`,
        'run the same command again',
      );
  };
  return { unload, lines, seen: { zookeeper, volumes: unknown<never>('this host has no bookie') } };
};

export const openLedgers = async (host: PulsarHost): Promise<Ledgers> => {
  const { config, base, call } = host;
  const bookie = await bookieOf(host);
  const broker = await brokerOf(host);
  const server = bookie ?? broker;
  if (server === undefined)
    throw new OperatorError(
      'usage',
      'this host runs neither a bookie nor a broker',
      'run it on a host that does',
    );
  const service =
    Object.keys(config.services).find((name) => config.services[name]?.profile === 'bookkeeper') ?? '';
  const { from, problems } = server.seen.zookeeper;
  const view = ledgerViewOf({ service, config }, base, server.seen);
  if (view === undefined || from === undefined)
    throw new ProviderError(
      'unreachable',
      `ZooKeeper does not serve: ${problems.join('; ')}`,
      'agent status',
    );
  return {
    view,
    lines: server.lines,
    unmendable: [
      ...(bookie?.unmendable ?? []),
      ...base.peers.flatMap(({ status }) => bookieReport.fresh(status, service).unmendable),
    ],
    intact: [
      bookie && bookieOn(bookie.seen.volumes),
      ...base.peers
        .map(({ status }) => bookieReport.fresh(status, service))
        .filter(({ holds }) => holds)
        .map((one) => one.bookie),
    ].flatMap((id) => id ?? []),
    nameOf: (id) => withNames(nameOfBookie(service, base, id), host.names),
    read: znodesAt(server.lines, from, call.signal),
    change: changesAt(server.lines, from, call.signal),
    unload: broker?.unload,
    bookie: bookie?.options,
  };
};

/** A Pulsar cluster of three hosts that each run all three services, as the agent of the first sees it. */
import type { JsonObject } from '../../../src/model/json.ts';
import type { Overview } from '../../../src/model/overview.ts';
import type { FailingCheck, HealthSummary } from '../../../src/model/peer.ts';
import { overviewOf } from '../../../src/status/overview/index.ts';
import { type Forced, inputIn, type State } from './states.ts';

export interface PulsarHost {
  readonly checks?: readonly FailingCheck[];
  /** Its ZooKeeper server does not serve. */
  readonly down?: true;
  readonly noBroker?: true;
  /** The age of its agent's report. */
  readonly ageMs?: number;
  readonly about?: Partial<HealthSummary>;
  /** What its services tell besides. */
  readonly told?: { readonly [service: string]: JsonObject };
}

const counted = { short: 0, bytes: 0, unreachable: 0, lost: 0, topics: [], single: 0, hosts: [] };

const forcedOf = (id: string, { checks = [], down, noBroker, ageMs, about, told }: PulsarHost): Forced => ({
  about: { hostname: `events-${id.slice(2)}`, checks, ...about },
  status: {
    cluster: 'events',
    ...(ageMs !== undefined && { ageMs }),
    services: {
      zookeeper: {
        mode: down ? null : id === 'i-2' ? 'leader' : 'follower',
        serving: !down,
        version: '3.9.3',
        written: '1 2 3',
        slot: Number(id.slice(2)),
        ensemble: down ? null : '1=10.0.0.1 2=10.0.0.2 3=10.0.0.3',
        ...told?.['zookeeper'],
      },
      bookkeeper: { version: '4.17.1', copies: id === 'i-1' ? counted : null, ...told?.['bookkeeper'] },
      ...(noBroker ? {} : { broker: { version: '4.0.4', ...told?.['broker'] } }),
    },
  },
});

export const pulsarOverview = (
  given: { readonly [instance: string]: PulsarHost | 'silent' } = {},
  state: State = {},
  broker: JsonObject = {},
): Overview => {
  const told = (id: string) => forcedOf(id, given[id] === 'silent' ? {} : (given[id] ?? {}));
  const ids = ['i-1', 'i-2', 'i-3'];
  const profiles = { zookeeper: 'zookeeper', bookkeeper: 'bookkeeper', broker: 'broker' };
  const { remembered } = inputIn({ hosts: Object.fromEntries(ids.map((id) => [id, told(id)])) });
  const hosts = Object.fromEntries(
    ids.map((id) => [id, given[id] === 'silent' ? ('silent' as const) : told(id)]),
  );
  const configured = [{ profile: 'broker', options: broker }];
  return overviewOf({ ...inputIn({ ...state, hosts, profiles }), remembered, configured });
};

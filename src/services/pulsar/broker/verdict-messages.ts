/** Checks that the cluster's clients can find a broker that accepts and delivers their messages. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { hasService, isUnobserved } from '../../../model/report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import type { Canary } from '../../common/canary.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import type { Observed } from './observed.ts';

/** One broker as this host reaches it, and as its own agent sees it. */
export interface AskedBroker {
  /** The broker's name in ZooKeeper: "10.0.0.1:8080". */
  readonly name: string;
  readonly canary: Canary;
  /** Whether the broker answers on its own host; undefined if its agent does not report. */
  readonly answers: boolean | undefined;
}

/** A host whose agent reports a broker. */
export interface BrokerHost {
  readonly instance: string;
  readonly address: string;
  readonly answers: boolean;
}

export const brokerHosts = (
  service: string,
  { identity, peers }: Pick<Facts, 'identity' | 'peers'>,
  { unit, version }: Pick<Observed, 'unit' | 'version'>,
): readonly BrokerHost[] => {
  const self = lastKnown(identity)?.value;
  const runsHere = unit.kind === 'known' && unit.value.load === 'loaded';
  const own = { answers: version.kind === 'known' };
  const others = peers.flatMap(({ instance, address, status }) => {
    if (status === undefined || !hasService(status, service)) return [];
    const answers =
      isUnobserved(status, service) || serviceReport.anyAge(status, service).version !== undefined;
    return [{ instance, address, answers }];
  });
  return [...(self !== undefined && runsHere ? [{ ...self, ...own }] : []), ...others];
};

/** `name`: the broker's name in ZooKeeper. */
export const isAt = (name: string, address: string): boolean => name.startsWith(`${address}:`);

export const answersOf = (hosts: readonly BrokerHost[], name: string): boolean | undefined =>
  hosts.find(({ address }) => isAt(name, address))?.answers;

/** Hosts whose broker is not registered, and so gets no clients. */
const unlisted = (hosts: readonly BrokerHost[], brokers: readonly AskedBroker[]): readonly string[] =>
  hosts
    .filter(({ address }) => !brokers.some(({ name }) => isAt(name, address)))
    .map(({ instance }) => `${instance}: ZooKeeper does not list its broker`);

const isGood = ({ canary }: AskedBroker): boolean => canary.kind === 'done';

/**
 * Whether the probe is inconclusive. A broker that is not reached from here may be behind a network fault, unless its own
 * agent says that it is down. A broker that hangs while its agent reports counts as reached. A broker that denies the agent
 * access shows nothing about messages.
 */
const isInconclusive = ({ canary: { kind }, answers }: AskedBroker): boolean =>
  kind === 'none' ? answers !== false : kind === 'barred' || (kind === 'hangs' && answers === undefined);

const problemOf = ({ name, canary }: AskedBroker, denied: string): string =>
  `${name}: ${'because' in canary ? canary.because : ('why' in canary && canary.why) || denied}`;

/**
 * Evaluates the canaries of all brokers. `brokers` is undefined if ZooKeeper did not return the list. `denied`: why a broker
 * would deny the agent access. `cause`: a fault of another service that blocks the brokers.
 */
export const evaluateMessages = (
  brokers: readonly AskedBroker[] | undefined,
  hosts: readonly BrokerHost[],
  { denied, cause }: { readonly denied: string; readonly cause?: string | undefined },
): CheckVerdict => {
  const say = definePulsarCheck(
    'messages',
    'write',
    'each broker writes a message and reads it back',
    'that a client can log in, nor that each topic has an owner',
  );
  if (brokers === undefined)
    return say('unknown', 'not told', 'the list of brokers could not be read from ZooKeeper');
  const away = unlisted(hosts, brokers);
  const good = brokers.filter(isGood);
  const found = `${good.length} of ${brokers.length + away.length} do`;
  const problems = [
    ...brokers.filter((broker) => !isGood(broker)).map((broker) => problemOf(broker, denied)),
    ...away,
  ];
  if (problems.length > 0 && cause !== undefined) problems.unshift(cause);
  if (problems.length === 0 && good.length > 0) return say('pass', found, 'each was asked from this host');
  if (good.length > 0) return say('degraded', found, problems.join('; '));
  if (brokers.some(isInconclusive)) return say('unknown', found, problems.join('; '));
  return say('fail', found, problems.length === 0 ? 'ZooKeeper lists no broker' : problems.join('; '));
};

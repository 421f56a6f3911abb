/**
 * Turns a broker's observations into check results. A fault of another service is named as such, because a broker restart
 * would not fix it. Pure.
 */

import { someNames } from '../../../lib/some-names.ts';
import { counted } from '../../../lib/style.ts';
import type { Canary } from '../../common/canary.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { notStoring, type Stored } from '../bookkeeper/canary.ts';
import { definePulsarCheck } from '../define-check.ts';
import type { Ensembles } from './namespaces.ts';
import type { Metadata } from './observed.ts';

/** What a broker depends on. */
export interface BrokerDependencies {
  readonly metadata: Metadata | undefined;
  /** Empty unless the bookies were tried. */
  readonly stored: Stored;
  readonly ensemble: number;
}

/** The fault in another service that explains a failed canary; undefined if there is none. */
export const dependencyFault = ({ metadata, stored, ensemble }: BrokerDependencies): string | undefined => {
  if (metadata === undefined) return 'ZooKeeper does not serve';
  if (!metadata.initialised) return 'the metadata of the cluster is not there';
  const { writable } = metadata.bookies;
  if (writable.length < ensemble)
    return `${writable.length} bookies take writes, and a topic needs ${ensemble}`;
  return notStoring(stored).join('; ') || undefined;
};

/** Evaluates the canary. `denied`: why a broker would deny the agent access. */
export const evaluateHealth = (
  canary: Canary,
  dependencies: BrokerDependencies,
  denied: string,
): CheckVerdict => {
  const say = definePulsarCheck(
    'health',
    'write',
    'a message is taken and delivered at the address that clients get',
    'that the topics of other namespaces can be reached',
  );
  if (canary.kind === 'done') return say('pass', 'done', 'the broker accepted and delivered the message');
  if (!('because' in canary)) return say('unknown', 'not let in', ('why' in canary && canary.why) || denied);
  if (canary.kind === 'none') return say('fail', 'no answer', canary.because);
  const cause = dependencyFault(dependencies);
  return cause === undefined
    ? say('fail', canary.kind, `${canary.because}; ZooKeeper and the bookies are up`)
    : say(
        'unknown',
        'held up by others',
        `${cause}: a restart of the broker would not help (${canary.because})`,
      );
};

/** Checks that namespaces with topics have policies. `orphaned` is undefined if ZooKeeper could not be read. */
export const evaluateNamespaces = (orphaned: readonly string[] | undefined, which: string): CheckVerdict => {
  const say = definePulsarCheck(
    'namespaces',
    'quorum',
    `${which} has its policies`,
    'that the policies give a client access',
  );
  if (orphaned === undefined) return say('unknown', 'not told', 'see the check zookeeper');
  if (orphaned.length === 0) return say('pass', 'there', 'ZooKeeper has them');

  const because =
    'their topics are there, and clients get TopicNotFound; pulsar-admin namespaces create NAME makes new policies';
  return { ...say('fail', 'lost', `${someNames(orphaned)}: ${because}`), parts: orphaned };
};

export const evaluateMetadata = (metadata: Metadata | undefined, cluster: string): CheckVerdict => {
  const say = definePulsarCheck(
    'metadata',
    'quorum',
    `the metadata of ${cluster} is in ZooKeeper`,
    'that it is right',
  );
  if (metadata === undefined) return say('unknown', 'not told', 'see the check zookeeper');
  return metadata.initialised
    ? say('pass', 'there', 'ZooKeeper has it')
    : say('fail', 'not there', 'without the metadata a broker starts, but serves no client');
};

/**
 * Checks the namespaces that need more bookies than the default, which `storage` covers. Counts the bookies that ZooKeeper
 * lists.
 */
export const evaluateEnsembles = (
  { metadata, ensemble }: BrokerDependencies,
  own: Ensembles | undefined,
): CheckVerdict => {
  const say = definePulsarCheck(
    'ensembles',
    'quorum',
    'each namespace with a wider ensemble has a bookie to spare',
    'anything about the policies of single topics',
  );
  if (metadata === undefined || own === undefined)
    return say('unknown', 'not told', 'see the check zookeeper');
  const count = metadata.bookies.writable.length;
  const tight = [...own].filter(([, size]) => size > ensemble && size >= count);
  if (tight.length === 0) return say('pass', 'each has', 'ZooKeeper has their policies');
  const short = tight.filter(([, size]) => size > count);
  const named = short.length > 0 ? short : tight;
  const needs = named.slice(0, 5).map(([name, size]) => `${name} needs ${size}`);
  const because = `${count} bookies take writes, and ${needs.join(', ')}: add a bookie, or lower the ensemble with pulsar-admin namespaces set-persistence`;
  return {
    ...(short.length > 0
      ? say('fail', 'too few bookies', because)
      : say('degraded', 'none to spare', because)),
    parts: named.map(([name]) => name),
  };
};

/** Enough bookies would be left if those that did not answer in time were only slow. */
export const mayBeSlow = ({ metadata, stored, ensemble }: BrokerDependencies): boolean => {
  const kinds = [...stored.values()].map(({ kind }) => kind);
  const refusing = kinds.filter((kind) => kind === 'refused').length;
  return kinds.includes('hangs') && (metadata?.bookies.writable.length ?? 0) - refusing >= ensemble;
};

/** Having no bookie to spare is a fault only if one is missing. Otherwise it is the size that the owner chose. */
export const evaluateStorage = ({ metadata, stored, ensemble }: BrokerDependencies): CheckVerdict => {
  const expected = `${counted(ensemble, 'writable bookie')}, and one to spare if the cluster has more`;
  const say = definePulsarCheck('storage', 'quorum', expected, 'that their disk space will last');
  if (metadata === undefined) return say('unknown', 'not told', 'see the check zookeeper');
  const { known, writable } = metadata.bookies;
  const failing = notStoring(stored);
  const count = writable.length - failing.length;
  const found = counted(count, 'writable bookie');
  if (count > ensemble && failing.length > 0) return say('degraded', found, failing.join('; '));
  if (count > ensemble) return say('pass', found, 'ZooKeeper lists them');
  const missing = [
    ...failing,
    ...known.filter((id) => !writable.includes(id)).map((id) => `${id} takes no writes`),
  ];
  const because = (summary: string): string => [summary, ...missing].join('; ');
  if (count < ensemble) return say('fail', found, because(`a topic is spread over ${ensemble}`));
  const outcome = missing.length > 0 ? 'degraded' : 'pass';
  return say(outcome, found, because(`a topic needs ${ensemble}, so none can be spared`));
};

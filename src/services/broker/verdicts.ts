/**
 * Turns a broker's observations into check results. A fault of another service is named as such, because a broker restart
 * would not fix it. Pure.
 */
import { type Judgement, judge } from '../common/judgement.ts';
import type { Health } from './health.ts';
import type { Metadata } from './observed.ts';

/** The fault in another service that explains a failed probe; undefined if there is none. */
const elsewhere = (metadata: Metadata | undefined, ensemble: number): string | undefined => {
  if (metadata === undefined) return 'ZooKeeper does not serve';
  if (!metadata.initialised) return 'the metadata of the cluster is not there';
  const { writable } = metadata.bookies;
  return writable.length < ensemble
    ? `${writable.length} bookies take writes, and a topic needs ${ensemble}`
    : undefined;
};

export const judgeHealth = (health: Health, metadata: Metadata | undefined, ensemble: number): Judgement => {
  const say = judge(
    'health',
    'write',
    'a message is written and read back',
    'that any other topic can be reached: the probe needs neither ZooKeeper nor the metadata for its own',
  );
  if (health.kind === 'none') return say('fail', 'no answer', health.because);
  if (health.kind === 'barred') return say('unknown', 'not let in', health.because);
  if (health.kind === 'answer' && health.status === 200) return say('pass', 'done', 'the broker did it');
  const cause = elsewhere(metadata, ensemble);
  const mends = cause === undefined ? '' : `${cause}: a restart of the broker would mend nothing`;
  if (health.kind === 'answer') return say('fail', `HTTP ${health.status}`, mends || health.text);
  const since = `no end for ${Math.round(health.forMs / 1000)} s`;
  return say('fail', 'hangs', `${since}; ${mends || 'ZooKeeper and the bookies are there'}`);
};

export const judgeMetadata = (metadata: Metadata | undefined, cluster: string): Judgement => {
  const say = judge('metadata', 'quorum', `that of ${cluster} is in ZooKeeper`, 'that it is right');
  if (metadata === undefined) return say('unknown', 'not told', 'see the check zookeeper');
  return metadata.initialised
    ? say('pass', 'there', 'ZooKeeper has it')
    : say('fail', 'not there', 'a broker starts without it, and serves nobody');
};

export const judgeStorage = (metadata: Metadata | undefined, ensemble: number): Judgement => {
  const expected = `more than ${ensemble} bookies take writes`;
  const say = judge('storage', 'quorum', expected, 'that they have room for long');
  if (metadata === undefined) return say('unknown', 'not told', 'see the check zookeeper');
  const count = metadata.bookies.writable.length;
  if (count < ensemble) return say('fail', `${count} do`, `a topic is spread over ${ensemble}`);
  if (count > ensemble) return say('pass', `${count} do`, 'ZooKeeper lists them');
  return say('degraded', `${count} do`, 'with one less no topic could be written to');
};

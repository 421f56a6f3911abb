/** What AWS lets the hosts of a cluster do: what `agent iam-policy` prints for their own files, and nothing else. */

import { join } from 'node:path';
import { operatorPolicyOf, policyOf } from '../../src/cli/wiring/iam-policy.ts';
import type { Policy } from '../../src/providers/aws/policy.ts';
import type { Aws } from '../aws/index.ts';
import type { Host } from '../bed/index.ts';

const allow = async (
  aws: Aws,
  hosts: readonly Host[],
  of: (file: string) => Promise<Policy>[],
): Promise<void> => {
  const files = hosts.map(({ root }) => join(root, 'etc/hostkeel/agent.yaml'));
  const policies = await Promise.all(files.flatMap(of));
  await aws.allow({ Statement: policies.flatMap(({ Statement }) => Statement) });
};

/** Call again when the configuration names other AWS resources. `groups`: unless the group has the cluster's name. */
export const allowOwn = (aws: Aws, hosts: readonly Host[], groups?: readonly string[]): Promise<void> =>
  allow(aws, hosts, (file) => [policyOf(file, { groups })]);

/** What `agent iam-policy --doctor` prints, with which the hosts may also read their group's image. */
export const allowReviews = (aws: Aws, hosts: readonly Host[]): Promise<void> =>
  allow(aws, hosts, (file) => [policyOf(file, { reviews: true })]);

/** Gives the hosts an operator's rights for that command. `allowOwn` takes them back. */
export const allowOperator = (aws: Aws, hosts: readonly Host[], command: 'keys' | 'compact'): Promise<void> =>
  allow(aws, hosts, (file) => [policyOf(file, {}), operatorPolicyOf(command, file, {})]);

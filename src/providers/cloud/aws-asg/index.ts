/** An Auto Scaling group as the cluster: identity from metadata, members from Auto Scaling and EC2. */
import type { Clock } from '../../../host/clock/port.ts';
import type { Http } from '../../../host/http/port.ts';
import { budget } from '../../../lib/deadline.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { Identity } from '../../../model/membership.ts';
import type { Aws, AwsSource } from '../../aws/client.ts';
import type { Cloud } from '../port.ts';
import { nameOfSelection, readGroup, readGroupNames, type Selection } from './group.ts';
import { completeHook, prolongHook } from './hooks.ts';
import { readIdentity } from './identity.ts';
import { readMembers } from './members.ts';
import { createMetadata } from './metadata.ts';
import { writeTag } from './tags.ts';

export interface AwsAsgOptions {
  readonly cluster: ClusterConfig;
  readonly http: Http;
  readonly clock: Clock;
  readonly aws: Aws;
  /** Of the metadata service, without a slash at the end. */
  readonly metadata: string;
  /** Ids of the last good list, kept from before a restart of the agent. */
  readonly seen?: () => readonly string[];
}

const noGroup = (instance: string): ProviderError =>
  new ProviderError(
    'not-found',
    `instance ${instance} is in no Auto Scaling group, as far as its tags and the API tell`,
    'attach it to the group, or set cluster.group',
  );

const withoutSelf = (group: string, instance: string): ProviderError =>
  new ProviderError(
    'not-found',
    `the group ${group} came without this instance ${instance}: a partial answer, or it was detached; the last complete list is kept`,
    'if it was detached on purpose, stop the agent; else nothing to do: it is asked again',
  );

/** All groups with the tags, where the configuration has some; else this instance's own. */
const selectionOf = (cluster: ClusterConfig, { instance, group }: Identity): Selection => {
  if (cluster.groupTags !== undefined) return { tags: cluster.groupTags };
  const name = group ?? cluster.group;
  if (name === undefined) throw noGroup(instance);
  return { name };
};

/** The API's word, else the configuration's, which also stands in where the API may not be asked. */
const groupOf = async (
  source: AwsSource,
  identity: Identity,
  configured: string | undefined,
): Promise<{ readonly asked?: string; readonly group?: string }> => {
  try {
    const asked = (await readGroupNames(source, [identity.instance])).get(identity.instance);
    if (asked !== undefined) return { asked, group: asked };
  } catch (error) {
    if (!(error instanceof ProviderError) || configured === undefined) throw error;
  }
  return configured === undefined ? {} : { group: configured };
};

export const createAwsAsg = (options: AwsAsgOptions): Cloud => {
  const { cluster, aws } = options;
  const mono = (): number => options.clock.now().mono;
  const metadata = createMetadata({ http: options.http, clock: options.clock, endpoint: options.metadata });
  /** Ids of the last list: only by asking for them again does one learn that a member is gone for good. */
  let before: readonly string[] = [];
  /** Asked once where the tag is not in the metadata: an instance seldom changes its group. */
  let asked: string | undefined;

  return {
    async identify(ctx) {
      const left = budget(ctx, mono);
      const identity = await readIdentity(metadata, left());
      if (identity.group !== undefined) return identity;
      if (asked !== undefined) return { ...identity, group: asked };
      const found = await groupOf(aws.source(identity.region, left), identity, cluster.group);
      asked = found.asked;
      return found.group === undefined ? identity : { ...identity, group: found.group };
    },

    async departs(ctx) {
      return (await metadata.get('autoscaling/target-lifecycle-state', ctx)) === 'Terminated';
    },

    async members(identity, ctx) {
      const selection = selectionOf(cluster, identity);
      const group = nameOfSelection(selection);
      const source = aws.source(identity.region, budget(ctx, mono));
      const reading = await readGroup(source, selection);
      if (!reading.instances.has(identity.instance)) throw withoutSelf(group, identity.instance);
      const read = await readMembers(source, selection, reading, [...before, ...(options.seen?.() ?? [])]);
      before = read.members.map((member) => member.id);
      const incarnation = cluster.incarnation ?? reading.unique;
      return { group, incarnation, desired: reading.desired, ...read };
    },

    async tag({ instance, region }, tag, ctx) {
      await writeTag(aws.source(region, budget(ctx, mono)), instance, tag);
    },

    async release({ instance, region, group = cluster.group }, hook, ctx) {
      await completeHook(aws.source(region, budget(ctx, mono)), { instance, group }, hook);
    },

    async prolong({ instance, region, group = cluster.group }, hook, ctx) {
      await prolongHook(aws.source(region, budget(ctx, mono)), { instance, group }, hook);
    },
  };
};

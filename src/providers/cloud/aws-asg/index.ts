/** An Auto Scaling group as the cluster: identity from metadata, members from Auto Scaling and EC2. */

import type { Clock } from '../../../host/clock/port.ts';
import type { Http } from '../../../host/http/port.ts';
import { budget } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { hasFault, ProviderError } from '../../../model/errors.ts';
import type { Identity } from '../../../model/membership.ts';
import { reloadAgent } from '../../../model/remedies.ts';
import type { Aws, AwsSource } from '../../aws/client.ts';
import type { Cloud } from '../port.ts';
import { nameOfSelection, readGroup, readGroupNames, type Selection } from './group.ts';
import { completeHook, prolongHook } from './hooks.ts';
import { groupTag, readIdentity } from './identity.ts';
import { readLaunchImages } from './launch-images.ts';
import { readMembers } from './members.ts';
import { createMetadata, type Metadata } from './metadata.ts';
import { readNotice } from './notices.ts';
import { readOwnTags, writeTag } from './tags.ts';

export interface AwsAsgOptions {
  readonly cluster: ClusterConfig;
  readonly http: Http;
  readonly clock: Clock;
  readonly aws: Aws;
  /** The URL of the metadata service, without a trailing slash. */
  readonly metadata: string;
  /** The hosts run routers, so any of them takes a load balancer's clients to the primary. */
  readonly routed?: boolean;
  /** Ids of the last good list, kept from before a restart. The cloud is asked about those that have left since. */
  readonly seen?: () => readonly string[];
  /** An instance's tags in that list. */
  readonly tagsSeen?: (instance: string) => Identity['tags'] | undefined;
}

/** The timeout for each API if remembered tags can stand in, in ms. A writable primary's agent has only seconds to start. */
const briefMs = 1_500;

const targetState = 'autoscaling/target-lifecycle-state';

/** Rejects for an instance in a warm pool. The group does not list those; only the instance's metadata shows it. */
const refuseWarmed = async (metadata: Metadata, instance: string, ctx: CallContext): Promise<void> => {
  const state = await metadata.get(targetState, ctx);
  if (!state?.startsWith('Warmed:')) return;
  throw new ProviderError(
    'not-found',
    `instance ${instance} waits in the warm pool of its group (${state}), and belongs to no cluster`,
    'nothing to do: it joins when the group puts it into service',
  );
};

const noGroup = (instance: string): ProviderError =>
  new ProviderError(
    'not-found',
    `instance ${instance} is in no Auto Scaling group, according to its tags and the API`,
    `attach it to the group or set cluster.group, then: ${reloadAgent}`,
  );

const withoutSelf = (group: string, instance: string): ProviderError =>
  new ProviderError(
    'not-found',
    `the group ${group} came without this instance ${instance}: a partial answer, or it was detached; the last complete list is kept`,
    'if it was detached on purpose, stop the agent; otherwise nothing to do: the agent retries',
  );

/** All groups with the tags, where the configuration has some; else this instance's own. */
const selectionOf = (cluster: ClusterConfig, { instance, group }: Identity): Selection => {
  if (cluster.groupTags !== undefined) return { tags: cluster.groupTags };
  const name = group ?? cluster.group;
  if (name === undefined) throw noGroup(instance);
  return { name };
};

const readOwnGroup = async (source: AwsSource, cluster: ClusterConfig, identity: Identity) => {
  const selection = selectionOf(cluster, identity);
  const reading = await readGroup(source, selection);
  if (reading.instances.has(identity.instance)) return { selection, reading };
  throw withoutSelf(nameOfSelection(selection), identity.instance);
};

/** The group according to the API, or else the configuration. The call may fail if the group is configured or remembered. */
const groupOf = async (
  source: AwsSource,
  identity: Identity,
  configured: string | undefined,
  remembered: string | undefined,
): Promise<{ readonly asked?: string; readonly group?: string }> => {
  try {
    const asked = (await readGroupNames(source, [identity.instance])).get(identity.instance);
    if (asked !== undefined) return { asked, group: asked };
  } catch (error) {
    if (!(error instanceof ProviderError) || (configured ?? remembered) === undefined) throw error;
  }
  return configured === undefined ? {} : { group: configured };
};

/** If the metadata shows no tags, the API is asked for the tags and the group. That happens once, and after a reload. */
const identifier = (options: AwsAsgOptions, metadata: Metadata): Cloud['identify'] => {
  const { cluster, aws, clock } = options;
  let asked: string | undefined;
  let tags: Identity['tags'] | undefined;
  return async (ctx) => {
    const left = budget(ctx, () => clock.now().mono);
    const identity = await readIdentity(metadata, left());
    const { instance, region } = identity;
    if (identity.group !== undefined) return identity;
    const remembered = options.tagsSeen?.(instance);
    const source = aws.source(region, () => left(remembered === undefined ? undefined : briefMs));
    const found =
      asked === undefined
        ? await groupOf(source, identity, cluster.group, remembered?.[groupTag])
        : { asked, group: asked };
    asked = found.asked;
    tags ??= await readOwnTags(source, { instance, isInGroup: asked !== undefined }, remembered);
    const group = found.group ?? tags[groupTag];
    return { ...identity, tags, ...(group === undefined ? {} : { group }) };
  };
};

export const createAwsAsg = (options: AwsAsgOptions): Cloud => {
  const { cluster, aws } = options;
  const mono = (): number => options.clock.now().mono;
  const metadata = createMetadata({ http: options.http, clock: options.clock, endpoint: options.metadata });
  /** Ids of the last list. Only asking for them again shows that a member is gone for good. */
  let before: readonly string[] = [];
  const identify = identifier(options, metadata);

  return {
    identify,

    async departs(ctx) {
      return (await metadata.get(targetState, ctx)) === 'Terminated';
    },

    notice: (ctx) => readNotice(metadata, budget(ctx, mono)),

    async members(identity, ctx) {
      const left = budget(ctx, mono);
      const source = aws.source(identity.region, left);
      const { selection, reading } = await readOwnGroup(source, cluster, identity).catch(
        async (error: unknown) => {
          if (hasFault(error, 'not-found', 'invalid'))
            await refuseWarmed(metadata, identity.instance, left());
          throw error;
        },
      );
      const group = nameOfSelection(selection);
      const read = await readMembers(source, selection, reading, [...before, ...(options.seen?.() ?? [])]);
      before = read.members.map((member) => member.id);
      const incarnation = cluster.incarnation ?? reading.unique;
      const balanced = reading.balanced && options.routed !== true;
      return { group, incarnation, desired: reading.desired, ...read, ...(balanced ? { balanced } : {}) };
    },

    async launchImages({ instance, region, group = cluster.group }, ctx) {
      if (group === undefined) throw noGroup(instance);
      return readLaunchImages(aws.source(region, budget(ctx, mono)), group);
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

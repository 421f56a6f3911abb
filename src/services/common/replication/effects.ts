/**
 * Sets tags and DNS, and runs actions, once this server's epoch is active (the follow-up rule in
 * docs/internals/protocol.md). They follow the record, not an event, so they also happen after a promotion whose hooks never
 * ran.
 *
 * They are separate stages: a failed one blocks no other, and the server serves without them. An action runs at least once.
 * It runs twice if the agent crashes after it has finished but before that is recorded.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { showDuration } from '../../../lib/quantity.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import type { Member, MemberList } from '../../../model/membership.ts';
import { declareNote, isNoted } from '../../../model/note.ts';
import { type Known, lastKnown } from '../../../model/reading.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import { type EffectRecord, type EffectRef, effectOf } from '../../../model/state.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { knownClaim } from '../../../protocol/record/epochs.ts';
import { formerAddressOf } from '../../../protocol/record/voters/listed.ts';
import { sideStage } from '../desired-stage.ts';
import { doStep } from '../wants.ts';
import { type ActionEnvironment, fillArguments } from './actions.ts';
import type { ServerView } from './driver.ts';
import type { FollowUpOptions } from './follow-up-options.ts';
import { roleTag, tagsOf } from './follow-up-options.ts';
import { epochFields } from './notes.ts';
import { recordedRole } from './recorded-role.ts';
import { dnsNameOf } from './route53.ts';
import { effected, note } from './steps.ts';

type Input = ProfileInput<FollowUpOptions>;
type Action = FollowUpOptions['actions'][number];

/** The epoch in which this server is the primary. */
interface PrimaryEpoch {
  readonly entry: ClaimEntry;
  /** The previous primary. */
  readonly previous: ClaimEntry | undefined;
  readonly incarnation: string;
  readonly region: string | undefined;
}

const primaryEpochOf = (input: Input, facts: Facts, observed: ServerView): PrimaryEpoch | string => {
  const self = lastKnown(facts.identity)?.value;
  const { identity: server, state } = observed;
  const holder = self && server !== undefined ? { instance: self.instance, server } : undefined;
  const { role } = recordedRole(facts, input.service, input.config.cluster.name, holder);
  if (role.kind !== 'writer') return role.kind === 'replica' ? 'another server is the primary' : role.because;
  if (state === undefined || state.readOnly) return 'this server is not writable';
  if (state.standby) return 'the cluster follows its source';
  const record = lastKnown(facts.roles)?.value;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const entry = record?.writers.find(({ epoch }) => epoch === role.epoch);
  if (entry === undefined || incarnation === undefined) return 'the incarnation is not known';
  const opened = new Set(record?.opened.map(({ epoch }) => epoch));
  const earlier = (record?.writers ?? []).filter(({ epoch }) => epoch < entry.epoch && opened.has(epoch));
  const previous = earlier.toSorted((a, b) => b.epoch - a.epoch)[0];
  return { entry, incarnation, previous, region: self?.region };
};

const refOf = ({ entry, incarnation }: PrimaryEpoch, name: string): EffectRef => ({
  incarnation,
  epoch: entry.epoch,
  name,
});

/** Whether a member gets the role tag. A group strips all tags from a leaving instance, and none can be set after that. */
const isTagged = ({ lifecycle, tags }: Member, isPrimary: boolean): boolean =>
  lifecycle === 'leaving'
    ? isPrimary
      ? Object.keys(tags).length > 0
      : tags[roleTag] === 'writer'
    : ['joining', 'active', 'standby'].includes(lifecycle);

/**
 * The order of tagging: the old primary, the other replicas, then this host, so that no two members are tagged `writer`.
 * Members that cannot be tagged come last, or the primary would have no tag for as long as another zone is down.
 */
const rank = (writing: PrimaryEpoch, state: Facts['state'], { id, tags, undescribed }: Member): number => {
  if (id === writing.entry.holder.instance) return 2;
  if (undescribed || effectOf(state, refOf(writing, `tag ${id}`))?.result === 'failed') return 3;
  return tags[roleTag] === 'writer' ? 0 : 1;
};

const tagWants = (
  stage: string,
  writing: PrimaryEpoch,
  { state }: Facts,
  members: Known<MemberList>,
): readonly Want[] => {
  const { holder, epoch } = writing.entry;
  const listed = members.value.members.filter((member) => isTagged(member, member.id === holder.instance));
  return listed
    .toSorted((a, b) => rank(writing, state, a) - rank(writing, state, b))
    .flatMap((member): readonly Want[] => {
      const { id, tags } = member;
      const value = id === holder.instance ? 'writer' : 'replica';
      const effect = refOf(writing, `tag ${id}`);
      const before = effectOf(state, effect);
      // The member list was read before the tag was set, so it cannot show the tag yet.
      const isFresh = before?.result === 'done' && before.at >= members.at.wall;
      if (tags[roleTag] === value || isFresh) return [];
      const because = `epoch ${epoch} is ${holder.instance}'s`;
      const { region } = writing;
      const place = region === undefined ? {} : { region };
      return [
        doStep(stage, id, {
          kind: 'cloud.tag',
          instance: id,
          ...place,
          key: roleTag,
          value,
          because,
          effect,
        }),
      ];
    });
};

export const route53Note = declareNote('<service>.route53', 'What this host last wrote to Route 53', {
  zone: field.text('the hosted zone'),
  name: field.text('the name of the record'),
  cluster: field.text('its owner'),
  ...epochFields('of the primary'),
  address: field.text('of this host'),
  ttl: field.number('in seconds'),
});

/** The note holds what was written, so that a change of the options is written in the same epoch too. */
const dnsWants = (
  stage: string,
  { service, options, config }: Input,
  facts: Facts,
  writing: PrimaryEpoch,
): readonly Want[] => {
  const address = lastKnown(facts.identity)?.value.address;
  if (options.route53 === undefined || address === undefined) return [];
  const { entry, incarnation, region } = writing;
  const { zone, name } = dnsNameOf(options.route53);
  const owner = { cluster: config.cluster.name, incarnation, epoch: entry.epoch };
  const record = { zone, name, ...owner, address, ttl: options.route53.ttl_seconds };
  const notes = route53Note(service).write(record);
  if (isNoted(facts.state, notes)) return [];
  const because = `epoch ${entry.epoch} is active`;
  const effect = refOf(writing, `route53 ${name}`);
  return [
    doStep(stage, name, { kind: 'dns.point', record: { ...record, region }, because, effect }),
    note(stage, 'written', { notes }, `${name} points to this host`),
  ];
};

/** A value that does not exist is empty: the first epoch has no previous primary. */
const environmentOf = (
  input: Input,
  facts: Facts,
  { entry, previous, incarnation }: PrimaryEpoch,
): ActionEnvironment => {
  const cluster = input.config.cluster.name;
  const old = previous?.holder.instance;
  return {
    HOSTKEEL_CLUSTER: cluster,
    HOSTKEEL_EPOCH: String(entry.epoch),
    HOSTKEEL_KEY: `${cluster}/${incarnation}/${entry.epoch}`,
    HOSTKEEL_REASON: entry.reason,
    HOSTKEEL_WRITER_INSTANCE: entry.holder.instance,
    HOSTKEEL_WRITER_ADDRESS: formerAddressOf(facts, entry.holder.instance) ?? '',
    HOSTKEEL_OLD_WRITER_INSTANCE: old ?? '',
    HOSTKEEL_OLD_WRITER_ADDRESS: (old && formerAddressOf(facts, old)) ?? '',
  };
};

/**
 * Gives up on a failing action, so that one that pages somebody does not do so for days. The limit is on how long it was
 * tried, not how long ago: this host may have been paused or off since. `agent resume --retry` grants one more try.
 */
const givenUp = (
  stage: string,
  { state }: Facts,
  { name, retry_seconds }: Action,
  { at, since = at, detail = 'no reason was given' }: EffectRecord,
): Want | undefined => {
  const limitMs = retry_seconds * 1000;
  if (at - since < limitMs || state.stages[stage]?.failures === 0) return undefined;
  return {
    kind: 'refuse',
    exit: 'failed',
    because: `action ${name} is not tried again in this epoch, after ${showDuration(limitMs)} of failures: ${detail}`,
    remedy: `do the action's work by hand, or fix it and retry: agent resume --retry ${stage}`,
  };
};

const actionWants = (
  stage: string,
  input: Input,
  facts: Facts,
  writing: PrimaryEpoch,
  action: Action,
): readonly Want[] => {
  const effect = refOf(writing, `action ${action.name}`);
  const before = effectOf(facts.state, effect);
  if (before?.result === 'done') return [];
  const end = before && givenUp(stage, facts, action, before);
  if (end !== undefined) return [end];
  const env = environmentOf(input, facts, writing);
  return [
    doStep(stage, action.name, {
      kind: 'command.run',
      argv: fillArguments(action.argv, env),
      ...(action.argv.some((word) => word.includes('$')) && { expandsVariables: true as const }),
      ...(action.user === undefined ? {} : { user: action.user }),
      env,
      timeoutMs: action.timeout_seconds * 1000,
      because: `action ${action.name}: epoch ${writing.entry.epoch} is active`,
      effect,
    }),
  ];
};

/** Notes for the failover timeline when a majority had acknowledged the epoch, which is before the activation. */
const majorityWants = (stage: string, facts: Facts): readonly Want[] => {
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const top = knownClaim(facts);
  if (facts.claimed === undefined || incarnation === undefined || facts.claimed.epoch !== top?.epoch)
    return [];
  const at = Math.floor(facts.at.wall - (facts.at.mono - facts.claimed.mono));
  const effect = { incarnation, epoch: top.epoch, name: 'acknowledged by a majority', at };
  if (effectOf(facts.state, effect) !== undefined) return [];
  return [effected(note(stage, 'majority', {}, `a majority acknowledged epoch ${top.epoch}`), effect)];
};

/** The stages for tags, DNS and actions. Pure. */
export const effectStages = (input: Input, facts: Facts, observed: ServerView): readonly DesiredStage[] => {
  const { service, options, config } = input;
  const writing = primaryEpochOf(input, facts, observed);
  const members = lastKnown(facts.members);
  const timeoutMs = config.services[service]?.stage.timeoutMs ?? 300_000;
  const stage = (name: string, wants: readonly Want[]): DesiredStage => ({
    ...sideStage({ service, name, timeoutMs }, wants),
    shouldRun: {
      run: typeof writing !== 'string' || wants.length > 0,
      because: typeof writing === 'string' ? writing : `epoch ${writing.entry.epoch} is active here`,
    },
  });
  const name = `${service}/effects`;
  const hasTags = tagsOf(input).length > 0 && members !== undefined;
  const tags = typeof writing === 'string' || !hasTags ? [] : tagWants(name, writing, facts, members);
  const dns = `${service}/route53`;
  const pointing = typeof writing === 'string' ? [] : dnsWants(dns, input, facts, writing);
  return [
    stage(name, [...majorityWants(name, facts), ...tags]),
    ...(options.route53 === undefined ? [] : [stage(dns, pointing)]),
    ...options.actions.map((action) => {
      const part = `${name}/${action.name}`;
      return stage(part, typeof writing === 'string' ? [] : actionWants(part, input, facts, writing, action));
    }),
  ];
};

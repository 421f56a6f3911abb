/** Where the secret is, and which of its values each member has applied: `agent keys`. It has no value itself. Pure. */

import type { HostNames } from '../../cluster/members/names.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import { columns } from '../../lib/columns.ts';
import { type AgentConfig, hasPeers } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { keysWithOther } from '../../model/key-names.ts';
import type { KeysStatus, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { WeakKey } from '../../model/secret.ts';
import { countedMembers } from '../../protocol/record/digest.ts';
import { voterIds } from '../../protocol/record/voters/listed.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';

export interface MemberKeys {
  readonly name: string;
  readonly keys?: KeysStatus;
  /** Why `keys` is absent. */
  readonly because?: string;
}

export interface KeysReport {
  readonly schema: 'hostkeel/keys/1';
  readonly secret: AgentConfig['secrets'] & { readonly region?: string };
  readonly weak: readonly WeakKey[];
  /** The keys that hold passwords of PostgreSQL. */
  readonly passwords: readonly string[];
  /** The keys that hold passwords of users who can have two at once. */
  readonly userKeys?: readonly string[];
  /** A service, on whichever host, backs up with pgBackRest, which cannot change the key of a repository. */
  readonly repository: boolean;
  /** This host is the first. */
  readonly members: readonly MemberKeys[];
}

interface KeysInput {
  readonly facts: Pick<Facts, 'identity' | 'members' | 'peers' | 'roles' | 'secrets'>;
  readonly own: PeerStatus;
  readonly names: HostNames;
  readonly config: AgentConfig;
  readonly services: readonly Pick<BoundService, 'profile' | 'secretKeys'>[];
}

/** Whoever answers, votes or counts as a member. A stopped instance in a warm pool reads the secret when it starts. */
const othersOf = ({ facts, own }: KeysInput): readonly string[] => {
  const list = lastKnown(facts.members)?.value;
  const voters = voterIds(facts);
  const all = [
    ...(list === undefined ? [] : countedMembers(list).map(({ id }) => id)),
    ...facts.peers.flatMap(({ instance, status }) => (status || voters.includes(instance) ? [instance] : [])),
  ];
  return [...new Set(all)].filter((id) => id !== own.instance);
};

const membersOf = (input: KeysInput): readonly MemberKeys[] => {
  const { facts, own, names, config } = input;
  const member = (id: string, status: PeerStatus | undefined, silence = 'not asked yet'): MemberKeys => {
    const name = names[id] ?? id;
    if (status === undefined) return { name, because: `its agent does not answer (${silence})` };
    return status.keys === undefined
      ? { name, because: 'its agent is starting, or cannot read the secret' }
      : { name, keys: status.keys };
  };
  if (!hasPeers(config)) return [member(own.instance, own)];
  return [
    member(own.instance, own),
    ...othersOf(input).map((id) => {
      const peer = facts.peers.find(({ instance }) => instance === id);
      return member(id, peer?.status, peer?.because);
    }),
    ...(facts.members.kind === 'unknown'
      ? [{ name: 'the member list', because: facts.members.because }]
      : []),
  ];
};

export const keysReport = (input: KeysInput): KeysReport => {
  const { facts, config, services } = input;
  const bundle = lastKnown(facts.secrets)?.value;
  const region = lastKnown(facts.identity)?.value.region;
  const reports = serviceReport.ofEach(input.own.services);
  const userKeys = reports.flatMap((report) => report.userKeys);
  return {
    schema: 'hostkeel/keys/1',
    secret: { ...config.secrets, ...(region === undefined ? {} : { region }) },
    weak: bundle?.weak ?? [],
    passwords: services
      .flatMap(({ profile, secretKeys = [] }) => (profile === 'postgresql' ? secretKeys.slice(0, 1) : []))
      .concat(reports.flatMap((report) => report.passwordKeys)),
    ...(userKeys.length > 0 && { userKeys }),
    repository: Object.values(config.services).some(
      ({ profile, options }) => profile === 'postgresql' && options['backup'] !== undefined,
    ),
    members: membersOf(input),
  };
};

export const keysText = ({ secret, weak, members }: KeysReport): string => {
  const all = [...new Set(members.flatMap(({ keys }) => Object.keys(keys?.ids ?? {})))].sort();
  return [
    `secret ${secret.credentials}; equal ids mean equal values, and all ids change with "peer"`,
    ...columns(
      [
        ['HOST', ...all],
        ...members.map(({ name, keys }) => [name, ...all.map((key) => keys?.ids[key] ?? '-')]),
      ],
      2,
    ),
    ...members.flatMap(({ name, keys, because }) => {
      if (keys === undefined) return [`${name}: ${because}`];
      return keys.unfinished.length === 0 ? [] : [`${name}: has not finished ${keys.unfinished.join(', ')}`];
    }),
    ...keysWithOther(all).map(
      (key) => `"${key}" has two values; to finish its rotation: agent keys resume ${key}`,
    ),
    ...weak.map(({ because }) => `weak: ${because}`),
  ].join('\n');
};

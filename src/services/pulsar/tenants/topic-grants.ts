/** Finds grants on single topics that give a declared role more than it is declared to have. Pulsar adds them to the namespace's. Pure. */
import { type Policies, sorted } from './policies.ts';

export interface TopicGrant {
  readonly topic: string;
  readonly role: string;
  /** The actions that are not declared. */
  readonly excess: readonly string[];
  /** The role is declared without any action. */
  readonly isBarred: boolean;
}

export const excessGrants = (wanted: Policies, present: Policies): readonly TopicGrant[] => {
  const declared = new Map(Object.entries(wanted.auth_policies?.namespace_auth ?? {}));
  return Object.entries(present.auth_policies?.destination_auth ?? {}).flatMap(([topic, roles]) =>
    Object.entries(roles).flatMap(([role, actions]) => {
      const allowed = declared.get(role);
      if (!allowed) return [];
      const excess = sorted(actions).filter((action) => !allowed.includes(action));
      return excess.length === 0 ? [] : [{ topic, role, excess, isBarred: allowed.length === 0 }];
    }),
  );
};

export const describeGrant = ({ topic, role, excess }: TopicGrant): string =>
  `${role} has a grant of its own on ${topic} (${excess.join(', ')})`;

/** Below the admin API. Undefined for a name that would lead to another resource than a topic of this namespace. */
export const grantPath = (namespace: string, { topic, role }: TopicGrant): string | undefined => {
  const [, domain, own, name = ''] = /^((?:non-)?persistent):\/\/([^/]+\/[^/]+)\/(.+)$/s.exec(topic) ?? [];
  return own !== namespace || /^\.\.?$/.test(name)
    ? undefined
    : `${domain}/${namespace}/${encodeURIComponent(name)}/permissions/${role}`;
};

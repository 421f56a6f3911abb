/** Reads what the primary and its successor have answered to an inquiry before a switchover (docs/failover.md). Pure. */
import { isFields } from '../../lib/json.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import type { Inquiry, Objection } from '../../model/switchover.ts';
import { serviceOf } from '../role/voters.ts';
import { statusesOf } from './look.ts';

export interface Answers {
  /** Both have answered. An agent of an earlier release never does. */
  readonly complete: boolean;
  readonly blockers: readonly Objection[];
}

export const answersTo = ({ id, from, to }: Inquiry, facts: Facts, own: PeerStatus): Answers => {
  const statuses = statusesOf({ facts, own });
  const foundOn = (instance: string): readonly string[] | undefined => {
    const { blockers } = statuses.get(instance)?.services[serviceOf(own) ?? ''] ?? {};
    const found = isFields(blockers) && blockers['id'] === id ? blockers['found'] : undefined;
    return Array.isArray(found) ? found.map(String) : undefined;
  };
  const objections = (instance: string, what: string): readonly Objection[] =>
    (foundOn(instance) ?? []).map((found) => ({
      because: `${instance} could not ${what}: ${found}`,
      remedy: 'wait until that has ended, or disconnect it: agent switchover --force --yes',
    }));
  return {
    complete: foundOn(from) !== undefined && foundOn(to) !== undefined,
    blockers: [...objections(from, 'become read-only'), ...objections(to, 'apply the last commits')],
  };
};

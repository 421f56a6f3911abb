/**
 * Since when each server with a role is seen open, or closed (the reopening and closing rules in docs/roles.md). A pass
 * that could not see it is a break: what it was meanwhile is not known. In memory only, and pure.
 */
import type { ArbiterView } from '../../model/arbiter.ts';
import type { Openness, SeenServers } from '../../model/facts.ts';
import type { JsonObject } from '../../model/json.ts';
import { lastKnown, type Reading } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
import { lastOpened } from '../record/epochs.ts';

export interface OpennessBy {
  readonly [service: string]: Openness;
}

/** `published`: what each service tells of itself; one with a role tells `readOnly`. `mono`: before it was looked at. */
export const trackOpenness = (
  before: OpennessBy,
  published: readonly (readonly [service: string, told: JsonObject])[],
  mono: number,
): OpennessBy =>
  Object.fromEntries(
    published.flatMap(([service, told]) => {
      const readOnly = told['readOnly'];
      if (typeof readOnly !== 'boolean') return [];
      const last = before[service];
      const openness = last?.open === !readOnly ? last : { open: !readOnly, since: mono };
      return [[service, openness] as const];
    }),
  );

/** A server that does not live is a break, and so is another epoch: the arbiter is some seconds behind with an opening. */
export const trackServers = (
  before: SeenServers | undefined,
  view: Reading<ArbiterView> | undefined,
  roles: Reading<RoleRecord>,
  mono: number,
): SeenServers | undefined => {
  const record = lastKnown(roles)?.value;
  const epoch = record && lastOpened(record)?.epoch;
  if (view?.kind !== 'known' || epoch === undefined) return undefined;
  const told = view.value.servers.flatMap(({ alive, address, readOnly }) =>
    alive ? [[address.host, { readOnly }] as const] : [],
  );
  return { epoch, by: trackOpenness(before?.epoch === epoch ? before.by : {}, told, mono) };
};

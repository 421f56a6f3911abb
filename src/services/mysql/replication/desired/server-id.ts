/** Allocates a unique server_id for a server's data. Pure. */

import type { Facts } from '../../../../model/facts.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Want } from '../../../../model/want.ts';
import { countedMembers } from '../../../../protocol/record/digest.ts';
import { encode } from '../../../../protocol/record/entries.ts';
import { readBack } from '../../../common/replication/steps.ts';
import type { Marker } from '../../datadir/marker.ts';
import { create, waitFor } from '../../desired/steps.ts';
import { type RoleContext, rewriteMarker } from './context.ts';

/**
 * Creates the id in the role store, then writes `marker` with it. Ids only go up, from `base`. Hosts that join together each try a
 * different one, so that they do not collide.
 */
export const identityWants = (
  place: Pick<RoleContext, 'stage' | 'input'> & { readonly instance: string },
  facts: Facts,
  marker: Marker,
  base = 0,
): readonly Want[] => {
  if (facts.roles.kind === 'unknown') {
    return [waitFor('barrier', 'a server_id is allocated', ['the role store'], facts.roles.because)];
  }
  const { stage, instance } = place;
  const { server } = marker;
  const ids = facts.roles.value.serverIds;
  const own = ids.find((entry) => entry.holder.instance === instance && entry.holder.server === server);
  if (own !== undefined) {
    const because = `server-id/${own.serverId} is this server's`;
    return rewriteMarker(place, { ...marker, serverId: own.serverId }, because);
  }
  const served = new Set(ids.map((entry) => entry.holder.instance));
  const members = lastKnown(facts.members)?.value;
  const waiting = members === undefined ? [] : countedMembers(members).filter((m) => !served.has(m.id));
  const rank = waiting.findIndex((m) => m.id === instance);
  const next = Math.max(base, ...ids.map((entry) => entry.serverId)) + 1 + Math.max(0, rank);
  const entry = encode.serverId(next, { instance, server });
  return [create(stage, entry, 'this server has no server_id yet'), readBack(entry.key)];
};

/** Compares what a server is equipped with to what its data and the primary need. Pure. */
import * as z from 'zod';
import { lastActivated } from '../../../cluster/record/epochs.ts';
import { seriesOf } from '../../../failover/election/candidates.ts';
import { publishedIn } from '../../../failover/role/voters.ts';
import { sha256 } from '../../../lib/sha256.ts';
import type { Facts } from '../../../model/facts.ts';
import type { JsonObject } from '../../../model/json.ts';
import { lastKnown } from '../../../model/reading.ts';

/** Each item is named for people: `plugin ed25519`, `library pg_cron`. */
export interface Equipment {
  readonly offers: readonly string[];
  /** What a successor of this server must offer. */
  readonly needs: readonly string[];
  /** What the data needs, and this host does not have. */
  readonly missing: readonly string[];
  /** How many named time zones it knows. */
  readonly zones: number;
  /** The effective values that should be equal on all members. */
  readonly settings: { readonly [name: string]: string };
}

/** A primary's. Settings go by digests, because a value may hold a password. */
const standardShape = z.object({
  needs: z.array(z.string()),
  zones: z.number(),
  settings: z.record(z.string(), z.string()),
});

const digestsOf = ({ settings }: Equipment) =>
  Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, sha256(value).slice(0, 4)]));

/** Releases of the time zone database differ by a few names. */
const zoneShare = 0.95;
const mostShown = 10;

/**
 * The primary publishes its standard, and a replica what it `lacks` and in which settings it `differs`. While the primary is
 * silent, that stays as it was: it counts when a successor is chosen.
 */
export const publishEquipment = (
  service: string,
  { roles, peers, publishedBefore }: Facts,
  own: Equipment | undefined,
  server: { readonly readOnly: boolean } | undefined,
): JsonObject => {
  const record = lastKnown(roles)?.value;
  const holder = record && lastActivated(record)?.holder.instance;
  const primary = peers.find(({ instance }) => instance === holder)?.status?.services[service];
  const standard = standardShape.safeParse(primary?.['standard']).data;
  const listed = (lacks: readonly string[], differs: readonly string[] = []): JsonObject => ({
    ...(lacks.length > 0 && { lacks: [...new Set(lacks)].slice(0, mostShown) }),
    ...(differs.length > 0 && { differs: differs.slice(0, mostShown) }),
  });
  if (own !== undefined && server?.readOnly === false)
    return {
      ...listed(own.missing),
      standard: { needs: [...own.needs], zones: own.zones, settings: digestsOf(own) },
    };
  const before = publishedIn(publishedBefore?.[service]);
  if (own === undefined || standard === undefined) return listed([...(own?.missing ?? []), ...before.lacks]);
  // Another series has other plugins and defaults.
  if (seriesOf(before.version) !== seriesOf(publishedIn(primary).version)) return listed(own.missing);
  const digests = digestsOf(own);
  return listed(
    [
      ...own.missing,
      ...standard.needs.filter((item) => !own.offers.includes(item)),
      ...(own.zones < standard.zones * zoneShare ? ['time zones'] : []),
    ],
    Object.keys({ ...digests, ...standard.settings })
      .toSorted()
      .filter((name) => digests[name] !== standard.settings[name]),
  );
};

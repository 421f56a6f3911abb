/** Compares what a server is equipped with to what its data and the primary need. Pure. */

import * as z from 'zod';
import { sha256 } from '../../../lib/sha256.ts';
import type { Facts } from '../../../model/facts.ts';
import { peerStatus } from '../../../model/peer.ts';
import type { Published } from '../../../model/report.ts';
import { declareReport } from '../../../model/report.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { seriesOf } from '../../../protocol/succession/election/candidates.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';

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

export const equipmentReport = declareReport('A primary', {
  standard: z
    .object({ needs: z.array(z.string()), zones: z.number(), settings: z.record(z.string(), z.string()) })
    .describe(
      'what a successor must offer, how many time zones it knows, and digests of its settings, which may hold passwords',
    ),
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
): Published => {
  const primary = peerStatus({ peers }, activeEpoch({ roles })?.holder.instance);
  const { standard } = equipmentReport.anyAge(primary, service);
  const listed = (lacks: readonly string[], differs: readonly string[] = []): Published =>
    serverReport.write({
      lacks: lacks.length > 0 ? [...new Set(lacks)].slice(0, mostShown) : undefined,
      differs: differs.length > 0 ? differs.slice(0, mostShown) : undefined,
    });
  if (own !== undefined && server?.readOnly === false)
    return {
      ...listed(own.missing),
      ...equipmentReport.write({
        standard: { needs: own.needs, zones: own.zones, settings: digestsOf(own) },
      }),
    };
  const before = serverReport.own({ published: publishedBefore }, service);
  if (own === undefined || standard === undefined) return listed([...(own?.missing ?? []), ...before.lacks]);
  // Another series has other plugins and defaults.
  if (seriesOf(before.version) !== seriesOf(serverReport.anyAge(primary, service).version))
    return listed(own.missing);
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

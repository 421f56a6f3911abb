/** Whose turn it is to make a cluster's next backup. Only the primary decides, and publishes it as `backupBy`. Pure. */

import { datedIn } from '../../cluster/backup-peers.ts';
import { isFields } from '../../lib/json.ts';
import type { Facts } from '../../model/facts.ts';
import type { JsonObject } from '../../model/json.ts';
import { lastKnown } from '../../model/reading.ts';
import { publishedIn } from '../role/voters.ts';

/** `because`: why no replica can, so that the primary does it. */
export type Turn = { readonly replica: string } | { readonly because: string };

const mostLagSeconds = 3_600;

const obstacleOf = (fields: JsonObject, newestAt: number): string | undefined => {
  const { streams, passive, replicatesFrom, lagSeconds = 0 } = publishedIn(fields);
  const { backsUp, halted, failedBackup: failed } = fields;
  if (!streams || (passive ?? halted) !== undefined) return 'does not replicate';
  if (lagSeconds > mostLagSeconds) return `is ${lagSeconds} s behind the primary`;
  if (backsUp !== true) return 'is not set up for backups';
  if (!isFields(failed)) return undefined;
  const { at, because, source = replicatesFrom } = failed;
  return Number(at) > newestAt && source === replicatesFrom ? `has failed: ${because}` : undefined;
};

/** Each replica has one attempt at a backup with each primary. `newestAt`: when the newest one ended. */
export const turnAmong = (peers: ReadonlyMap<string, JsonObject>, newestAt: number): Turn => {
  const all = [...peers]
    .map(([id, fields]) => ({ id, obstacle: obstacleOf(fields, newestAt) }))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const fit = all.find(({ obstacle }) => obstacle === undefined);
  if (fit !== undefined) return { replica: fit.id };
  return { because: all.map(({ id, obstacle }) => `${id} ${obstacle}`).join('; ') || 'there is no replica' };
};

/** `own`: what else this member publishes. */
export const publishTurn = (
  service: string,
  facts: Pick<Facts, 'peers' | 'identity'>,
  own: JsonObject,
): JsonObject => {
  const peers = new Map(
    facts.peers.map(({ instance, status }) => [instance, status?.services[service] ?? {}]),
  );
  const others = [...peers.values()];
  // A backup needs its WAL archived, and that waits for a replica.
  if (own['readOnly'] !== false || (others.length > 0 && !others.some(({ streams }) => streams === true)))
    return {};
  const turn = turnAmong(
    peers,
    Math.max(...[own, ...others].map((one) => datedIn(one, 'newestBackup')?.at ?? 0)),
  );
  return { backupBy: 'replica' in turn ? turn.replica : (lastKnown(facts.identity)?.value.instance ?? null) };
};

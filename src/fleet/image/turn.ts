/**
 * The host whose turn it is, as a tag of its group. So any machine can go on with a roll, and the processes that a roll has suspended
 * are told from those that an operator has. Pure.
 */
import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
import type { Group } from '../port.ts';

export const turnTag = 'hostkeel:roll';

/** A reboot may fail a health check. `Terminate` also covers a scale-in, a refresh and the maximum lifetime. */
export const replacingProcesses = ['HealthCheck', 'ReplaceUnhealthy', 'AZRebalance', 'Terminate'];

/** A tag's value has at most 256 characters. */
const turnShape = z.object({
  host: z.string(),
  /** The image with which it last worked. If `to` is the same, it is on its way back. */
  from: z.string(),
  to: z.string(),
  /** The beginning of the digest of its configuration before. */
  configuration: z.string(),
  suspended: z.array(z.string()).readonly(),
});

export type Turn = Readonly<z.output<typeof turnShape>>;

export const turnOf = ({ tags }: Pick<Group, 'tags'>): Turn | undefined =>
  turnShape.safeParse(parseJson(tags.get(turnTag) ?? '')).data;

export const shortDigest = (digest: string): string => digest.slice(0, 12);

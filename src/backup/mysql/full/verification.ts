/** The result of a backup's last verification. It lies beside the manifest, so that it is copied and removed with the backup. */
import * as z from 'zod';
import { parseJson } from '../../../lib/json.ts';
import { putText, type StoredFile, type StoreFolder } from '../../store/port.ts';

const schema = z.object({
  v: z.literal(1),
  at: z.iso.datetime(),
  /** Why the backup did not restore. Absent if it did. */
  failed: z.string().optional(),
  /** Its binary logs replay only up to, and without, the second `at`. */
  replayStops: z.object({ at: z.iso.datetime(), because: z.string() }).optional(),
});

export type Verification = z.output<typeof schema>;

const keyOf = ({ folder }: StoreFolder, id: string): string => `${folder}/${id}/verification.json`;

/** `files`: those of this backup. */
export const readVerification = async (
  place: StoreFolder,
  id: string,
  files: readonly StoredFile[],
  signal: AbortSignal,
): Promise<Verification | undefined> => {
  if (files.every(({ key }) => key !== keyOf(place, id))) return undefined;
  return schema.safeParse(parseJson((await place.store.read(keyOf(place, id), signal)) ?? '')).data;
};

export const writeVerification = (
  place: StoreFolder,
  id: string,
  result: Verification,
  signal: AbortSignal,
): Promise<void> => putText(place.store, keyOf(place, id), `${JSON.stringify(result)}\n`, signal);

export const hasFailed = ({ verification }: { readonly verification?: Verification }): boolean =>
  verification?.failed !== undefined;

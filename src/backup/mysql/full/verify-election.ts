/**
 * Coordinates verifications (test restores) through files at the backup target: since when they are wanted, which backup was
 * verified last, and which host could run the next. Each incarnation has its own folder for this, next to the backups.
 */
import { isFields, parseJson } from '../../../lib/json.ts';
import { putText } from '../../store/port.ts';
import type { BackupCatalog } from './catalog.ts';
import { type BackupCandidate, isTurnNow } from './election.ts';
import { type IncarnationId, incarnationHash } from './manifest.ts';

/** The interval of a host's verification timer, ms. */
export const verifyPollMs = 3_600_000;
/** After this time the turn passes to the next host, ms. A host that cannot verify must not block the others. */
const turnMs = 24 * 3_600_000;

export interface SharedVerifyState {
  /** Since when verifications are wanted. All times here are by the target's clock, in ms since 1970. */
  readonly wanted?: number;
  /** The last verified backup; absent if this incarnation has none. */
  readonly proved?: { readonly id: string; readonly at: number };
}

export const verifyCatalog = (
  { store, folder }: BackupCatalog,
  incarnationId: IncarnationId,
): BackupCatalog => ({
  store,
  folder: `${folder}/proofs/${incarnationHash(incarnationId)}`,
});

const nameOf = ({ folder }: BackupCatalog, what: keyof SharedVerifyState): string => `${folder}/${what}.json`;

const textOf = (fields: object): string => `${JSON.stringify({ v: 1, ...fields })}\n`;

/** Reads the shared state, and records that verifications are wanted if no host has yet. Here and below, `catalog` is their folder. */
export const readVerifyState = async (
  catalog: BackupCatalog,
  signal: AbortSignal,
): Promise<SharedVerifyState> => {
  const { store, folder } = catalog;
  const poll = async () => {
    const files = await store.list(folder, signal);
    return (what: keyof SharedVerifyState) => files.find(({ key }) => key === nameOf(catalog, what))?.at;
  };
  let timeOf = await poll();
  if (timeOf('wanted') === undefined) {
    await store.create(nameOf(catalog, 'wanted'), textOf({}), signal);
    timeOf = await poll();
  }
  const wanted = timeOf('wanted');
  const at = timeOf('proved');
  const id = at === undefined ? undefined : await readLastVerified(catalog, signal);
  return {
    ...(wanted === undefined ? {} : { wanted }),
    ...(at !== undefined && typeof id === 'string' ? { proved: { id, at } } : {}),
  };
};

/** Publishes to all hosts that this backup was verified. */
export const writeLastVerified = (catalog: BackupCatalog, id: string, signal: AbortSignal): Promise<void> =>
  putText(catalog.store, nameOf(catalog, 'proved'), textOf({ id }), signal);

/** The id of the backup that was verified last. */
export const readLastVerified = async (
  catalog: BackupCatalog,
  signal: AbortSignal,
): Promise<string | undefined> => {
  const fields = parseJson((await catalog.store.read(nameOf(catalog, 'proved'), signal)) ?? '');
  return isFields(fields) && typeof fields['id'] === 'string' ? fields['id'] : undefined;
};

/** Half a poll interval early counts as due. Otherwise each verification would run one interval later than the last. */
export const isVerifyDue = ({ proved }: SharedVerifyState, verify: number, now: number): boolean =>
  proved === undefined || now - proved.at >= verify - verifyPollMs / 2;

export const isTurnToVerify = (
  catalog: BackupCatalog,
  candidate: BackupCandidate,
  is: 'replica' | 'writer' | 'idle',
  signal: AbortSignal,
): ReturnType<typeof isTurnNow> => isTurnNow(catalog, candidate, is, verifyPollMs, signal, turnMs);

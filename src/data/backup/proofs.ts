/**
 * What the hosts tell each other of proofs, at the target: since when they are wanted, which backup was last proved, and who could do
 * the next one. Each life of a cluster has a folder of its own for that, among the backups but none of them.
 */
import { isFields, parseJson } from '../../lib/json.ts';
import { type Life, markOfLife } from './manifest.ts';
import type { Shelf } from './shelf.ts';
import { isTurnNow, type Speaker } from './turn.ts';

/** Between two looks of a host (its timer), ms. */
export const proofLookMs = 3_600_000;
/** Then it is the next host's turn: one that cannot prove any must not keep the others from it, ms. */
const turnMs = 24 * 3_600_000;

export interface Proofs {
  /** Since when; by the target's clock, ms since 1970, as all times here. */
  readonly wanted?: number;
  /** Absent: none of this life of the cluster was. */
  readonly proved?: { readonly id: string; readonly at: number };
}

export const proofShelf = ({ store, folder }: Shelf, life: Life): Shelf => ({
  store,
  folder: `${folder}/proofs/${markOfLife(life)}`,
});

const nameOf = ({ folder }: Shelf, what: keyof Proofs): string => `${folder}/${what}.json`;

const textOf = (said: object): string => `${JSON.stringify({ v: 1, ...said })}\n`;

/** Notes that proofs are wanted, if nobody did. `shelf`: that of proofs, here and below. */
export const readProofs = async (shelf: Shelf, signal: AbortSignal): Promise<Proofs> => {
  const { store, folder } = shelf;
  const look = async () => {
    const files = await store.list(folder, signal);
    return (what: keyof Proofs) => files.find(({ key }) => key === nameOf(shelf, what))?.at;
  };
  let timeOf = await look();
  if (timeOf('wanted') === undefined) {
    await store.create(nameOf(shelf, 'wanted'), textOf({}), signal);
    timeOf = await look();
  }
  const [wanted, at] = [timeOf('wanted'), timeOf('proved')];
  const said = at === undefined ? '' : await store.read(nameOf(shelf, 'proved'), signal);
  const fields = parseJson(said ?? '');
  const id = isFields(fields) ? fields['id'] : undefined;
  return {
    ...(wanted === undefined ? {} : { wanted }),
    ...(at !== undefined && typeof id === 'string' ? { proved: { id, at } } : {}),
  };
};

/** For all hosts. */
export const noteProved = async (shelf: Shelf, id: string, signal: AbortSignal): Promise<void> => {
  const body = (async function* () {
    yield Buffer.from(textOf({ id }));
  })();
  await shelf.store.put(nameOf(shelf, 'proved'), body, signal);
};

/** Half a look early is on time, else each would be a look later than the last. */
export const isProofDue = ({ proved }: Proofs, verify: number, now: number): boolean =>
  proved === undefined || now - proved.at >= verify - proofLookMs / 2;

export const isTurnToProve = (
  shelf: Shelf,
  speaker: Speaker,
  is: 'replica' | 'writer' | 'idle',
  signal: AbortSignal,
): ReturnType<typeof isTurnNow> => isTurnNow(shelf, speaker, is, proofLookMs, signal, turnMs);

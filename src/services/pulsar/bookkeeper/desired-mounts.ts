/**
 * Remembers on the host which directories were on their own volumes. A blank directory on the root disk in such a place
 * means a missing mount, and no new bookie may start there. Pure.
 */
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import type { Reading } from '../../../model/reading.ts';
import type { DesiredStage, RefuseWant } from '../../../model/want.ts';
import { noteStage } from '../../common/desired-stage.ts';
import { refuse } from '../../common/desired-steps.ts';
import type { BookieVolume } from './observed.ts';

export const volumesNote = declareNote('<service>.volumes', "A bookie's volumes", {
  mounted: field.list('the directories that were mounts, so that a missing one is detected'),
});

const notedIn = (service: string, { state }: Pick<Facts, 'state'>): readonly string[] =>
  volumesNote(service).read(state).mounted;

/** Refuses a start while a recorded mount is missing. */
export const mountRefusal = (
  service: string,
  facts: Pick<Facts, 'state'>,
  volumes: readonly BookieVolume[],
): RefuseWant | undefined => {
  const noted = notedIn(service, facts);
  const missing = volumes
    .filter(({ path, marker, onRoot }) => onRoot && marker.kind === 'absent' && noted.includes(path))
    .map(({ path }) => path);
  if (missing.length === 0) return undefined;
  return refuse(
    `no volume is mounted at ${missing.join(', ')}, where there was one: a new bookie would begin on the root disk`,
    'mount it, or a blank one where it is lost; if the root disk is meant, name other directories in the options journal and ledgers',
  );
};

/** An optional stage, present only while the saved list needs an update. */
export const mountStages = (
  service: string,
  facts: Pick<Facts, 'state'>,
  volumes: Reading<readonly BookieVolume[]>,
): readonly DesiredStage[] => {
  if (volumes.kind === 'unknown') return [];
  const noted = notedIn(service, facts);
  const mounted = volumes.value
    .filter(({ path, marker, onRoot }) => (marker.kind === 'ok' ? !onRoot : noted.includes(path)))
    .map(({ path }) => path);
  if (mounted.length === noted.length && mounted.every((path) => noted.includes(path))) return [];
  const because = 'the mounts are recorded so that a missing one is detected';
  return [noteStage(service, 'volumes', volumesNote(service).write({ mounted }), because)];
};

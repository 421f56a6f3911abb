/** Chooses the source's server to follow. Pure. */
import type { SourceServer } from './observed.ts';

/** A replica comes first: a primary also sends commits that no replica has acknowledged, and that its successor may lack. */
const rank = ({ readOnly, streams, leads }: SourceServer): number =>
  readOnly && streams ? 0 : !readOnly || leads ? 1 : 2;

/** `current` is kept unless another is better. `refusing` has turned the receiver away, and the next in order gets its turn. */
export const chooseSource = (
  servers: readonly SourceServer[],
  current?: string,
  refusing?: string,
): SourceServer | undefined => {
  const kept = refusing === undefined ? current : undefined;
  const cost = (one: SourceServer): number => rank(one) - (one.host === kept ? 0.5 : 0);
  const ranked = servers.toSorted((a, b) => cost(a) - cost(b));
  return ranked[ranked.findIndex(({ host }) => host === refusing) + 1] ?? ranked[0];
};

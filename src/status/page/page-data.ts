/** Puts together what the page is sent. The daemon loads this when a page first asks. Pure. */

import type { Overview } from '../../model/overview.ts';
import type { EpochReport } from '../../operations/history/epochs.ts';
import { headline } from '../overview/text.ts';
import { type PageData, pageSchema } from './data.ts';
import { movesOf } from './moves.ts';

export const pageData = (overview: Overview, epochs: readonly EpochReport[]): PageData => ({
  schema: pageSchema,
  headline: headline(overview),
  overview,
  moves: movesOf(epochs, overview.members, overview.at),
});

/** The option `forecasts`: whether a stop that is near degrades the cluster. Pure. */

import * as z from 'zod';
import { docPage } from '../../../model/remedies.ts';

export const forecastsOption = z
  .enum(['degrade', 'warn'])
  .optional()
  .describe(
    `what a stop that is near, as by wraparound or a sequence's end, does to the health; absent: degrade (${docPage('forecasts')})`,
  );

export type ForecastsOption = z.output<typeof forecastsOption>;

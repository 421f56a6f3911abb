/** What an agent publishes about the premises of lossless failover (the premise rule in docs/internals/protocol.md). Pure. */
import * as z from 'zod';
import { breachOf } from '../../model/premise.ts';
import { declareReport, type Reporter } from '../../model/report.ts';
import { comparisonReport } from './comparison-report.ts';

const brokenShape = z
  .array(
    z.object({
      name: z.string(),
      because: z.string(),
      remedy: z.string(),
      where: z.string().optional(),
      waived: z.boolean().optional(),
    }),
  )
  .readonly();

export const observationShape = z.object({
  epoch: z.number(),
  number: z.number().describe('counts the changes within the epoch'),
  broken: brokenShape,
  cancels: z
    .boolean()
    .optional()
    .describe('a primary of this cluster has answered a commit whose wait a client had killed or cancelled'),
});

/** What a writable primary has found. */
export type Observation = Readonly<z.output<typeof observationShape>>;

export const aftermathShape = z.object({
  name: z.string(),
  endedAt: z.number().optional().describe('Unix ms; absent while it lasts'),
});

/** A broken premise that may have left the members' data different. */
export type Aftermath = Readonly<z.output<typeof aftermathShape>>;

export const premisesReport = declareReport('The premises of a database server', {
  brokenPremises: brokenShape.default([]).describe('on a replica: those that its own server breaks'),
  primaryPremises: observationShape.describe(
    "the newest observation of a primary's premises that this agent knows; absent if none was ever broken",
  ),
  aftermath: aftermathShape.describe(
    "a broken premise of this server after which the members' data has not been compared",
  ),
});

/** Whether the primary of that epoch was last seen to commit without a voter. It then has to be fenced as under the long terms. */
export const skipsWaitIn = (epoch: number, newest: Observation | undefined): boolean =>
  newest?.epoch === epoch && newest.broken.some(({ name }) => breachOf(name).skipsWait);

/** Why a replica's data may not be the primary's. Undefined if nothing says so. */
export const whyDiffers = (status: Reporter, service: string): string | undefined => {
  const { differingTables, awaitsComparison } = comparisonReport.anyAge(status, service);
  if (differingTables.length > 0)
    return `its data differs from the primary's in ${differingTables.join(', ')}`;
  return awaitsComparison ? 'its tables outside InnoDB have not been compared since it crashed' : undefined;
};

/** Why a replica is promoted only if no other can be. */
export const whyLastChoice = (status: Reporter, service: string): string | undefined =>
  whyDiffers(status, service) ?? premisesReport.anyAge(status, service).brokenPremises[0]?.because;

/** What a broker's agent publishes about the premises of a Pulsar cluster's survival. Pure. */
import * as z from 'zod';
import { declareReport } from '../../model/report.ts';

const premise = z.object({
  /** `acknowledgements`, `copies` or `placement`. A later release may have others. */
  kind: z.string(),
  /** False while it is only close to breaking. */
  isBroken: z.boolean(),
  /** A clause for the sentence of the status. */
  summary: z.string(),
  because: z.string(),
  remedy: z.string(),
});

export type Premise = Readonly<z.output<typeof premise>>;

export const brokerPremisesReport = declareReport(
  "A broker's view of its settings, policies and subscriptions",
  {
    premises: z
      .array(premise)
      .readonly()
      .default([])
      .describe('the premises of survival that its last check found broken, or close to breaking'),
  },
);

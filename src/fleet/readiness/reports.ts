/** Reads the JSON of a host's agent. Only the fields that the operator's side uses are kept. */
import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
import type { Overview } from '../../model/overview.ts';
import { brief } from '../text.ts';
import type { Answer } from './probe.ts';

const text = z.string();
const outcome = z.enum(['pass', 'degraded', 'fail', 'unknown']);

const check = z.object({
  verdicts: z.array(z.object({ service: text, check: text, level: text, outcome: text, because: text })),
});

const member = z.object({
  instance: text,
  name: text,
  address: text.exactOptional(),
  zone: text.exactOptional(),
  self: z.boolean(),
  parts: z.array(z.object({ service: text, role: text, version: text.exactOptional() })),
  state: text,
  health: outcome,
  primary: z.literal(true).exactOptional(),
  follows: text.exactOptional(),
  lagSeconds: z.number().exactOptional(),
  note: text.exactOptional(),
});

const overview = z.object({
  cluster: text,
  alone: z.literal(true).exactOptional(),
  outcome,
  sentence: text,
  at: z.number(),
  survives: z.boolean().exactOptional(),
  moving: z.literal(true).exactOptional(),
  members: z.array(member),
  problems: z.array(
    z.object({
      severity: outcome.exclude(['pass']),
      because: text,
      remedy: text,
      cause: z.number().exactOptional(),
    }),
  ),
}) satisfies z.ZodType<Overview>;

const pause = z.object({ by: text, reason: text }).exactOptional();

const status = z.object({
  converged: z.boolean(),
  sentence: text,
  members: z.object({ group: text.exactOptional(), incarnation: text.exactOptional() }),
  stages: z.array(z.object({ name: text, required: z.boolean(), result: text, reason: text, exit: text })),
  pending: z.array(z.object({ subject: text, window: z.object({}).optional() })),
  paused: pause,
  clusterPause: pause,
  refusedConfiguration: text.exactOptional(),
  configuration: z.object({ because: text.exactOptional(), remedy: text.exactOptional() }).exactOptional(),
  cluster: overview.exactOptional(),
});

export type Checks = z.infer<typeof check>;
export type Status = z.infer<typeof status>;

export const checksIn = (answer: Answer | undefined): Checks | undefined =>
  check.safeParse(parseJson(answer?.stdout ?? '')).data;
export const statusIn = (answer: Answer | undefined): Status | undefined =>
  status.safeParse(parseJson(answer?.stdout ?? '')).data;
export const versionIn = (answer: Answer | undefined): string | undefined =>
  z.object({ version: text }).safeParse(parseJson(answer?.stdout ?? '')).data?.version;

/** How the host's files differ from those in force, with the remedy. */
export const unappliedIn = (status: Status | undefined): string | undefined => {
  const { because, remedy = '' } = status?.configuration ?? {};
  return because && `${brief(because)} (${brief(remedy)})`;
};

/** The error message for an answer that contains no report. */
export const complaintIn = (command: string, answer: Answer | undefined): string =>
  `${command}: ${brief(answer?.stderr.replace(/^agent: /, '') ?? '') || (answer?.code === 124 ? 'no answer in time' : 'its answer cannot be read')}`;

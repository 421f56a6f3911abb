/** Runs the agent's commands on the hosts of a roll, and reads their answers. */
import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
import { exitCodes } from '../../model/errors.ts';
import { endsByItself } from '../../model/root-replacement.ts';
import type { Fleet } from '../port.ts';
import { runJob, textOf } from '../remote/job.ts';
import { brief } from '../text.ts';
import type { Objection } from './objections.ts';

export interface Answer {
  /** Undefined if the command did not run to its end. */
  readonly code: number | undefined;
  readonly stdout: string;
  /** Its errors, or why it has no result. */
  readonly complaint: string;
}

export const onHost = async (fleet: Fleet, id: string, argv: readonly string[]): Promise<Answer> => {
  let answer: Answer = { code: undefined, stdout: '', complaint: 'no answer' };
  await runJob(fleet, [id], { argv, seconds: 600, comment: 'hostkeel: fleet image' }, async (_, result) => {
    const { stdout = '', stderr = '' } = (await textOf(result)) ?? {};
    const complaint = result.miss?.because ?? (stderr.trim() || stdout).replace(/^agent: /, '');
    answer = { code: result.code, stdout, complaint: brief(complaint, 400) };
  });
  return answer;
};

const rootReport = z.object({
  configuration: z.string(),
  obstacles: z.array(z.object({ kind: z.string(), because: z.string(), remedy: z.string() })),
  tags: z.record(z.string(), z.string()).optional(),
});

export interface RootAnswer {
  readonly report?: z.output<typeof rootReport>;
  /** What an operator has to remove. */
  readonly lasting: readonly Objection[];
  /** What may end by itself. */
  readonly passing: readonly (Objection & { readonly kind?: string })[];
}

export const askRoot = async (fleet: Fleet, id: string, words: readonly string[]): Promise<RootAnswer> => {
  const { code, stdout, complaint } = await onHost(fleet, id, [
    'agent',
    'root',
    ...words,
    '--format',
    'json',
  ]);
  const report = rootReport.safeParse(parseJson(stdout)).data;
  if (report !== undefined) {
    // The roll itself moves the writes.
    const isPassing = (one: { readonly kind: string }): boolean =>
      endsByItself(one) || one.kind === 'primary';
    const { obstacles } = report;
    return {
      report,
      lasting: obstacles.filter((one) => !isPassing(one)),
      passing: obstacles.filter(isPassing),
    };
  }
  const failure = {
    because: `agent root ${words[0]}: ${complaint}`,
    remedy: `agent fleet wait --select ${id}`,
  };
  return code === exitCodes.refused.code || code === exitCodes.usage.code
    ? { lasting: [failure], passing: [] }
    : { lasting: [], passing: [failure] };
};

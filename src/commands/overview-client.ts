/** Asks this host's daemon for its look at the cluster. */
import type { CommandContext } from '../cli/command.ts';
import type { OverviewReport } from '../model/overview.ts';
import { askDaemon } from './daemon-client.ts';

/** Undefined without a daemon, and from one of an earlier release: an upgrade restarts it after the files are there. */
export const askOverview = async ({ paths, signal }: CommandContext): Promise<OverviewReport | undefined> => {
  const answer = await askDaemon(paths, 'GET', '/overview', { signal, deadlineMs: 5_000 });
  return answer?.status === 200 ? (answer.body as OverviewReport) : undefined;
};

/** What `agent cutover` gives the job of any database. */

import type { BackupOptions } from '../backup/backups.ts';
import { WrongHost } from '../model/errors.ts';
import type { Overview } from '../model/overview.ts';
import { reloadAgent } from '../model/remedies.ts';
import type { Objection } from '../model/switchover.ts';
import type { CutoverReport } from './report.ts';

export interface CutoverOptions extends BackupOptions {
  readonly action: CutoverReport['action'];
  readonly goes: boolean;
  readonly isGone: boolean;
  readonly skipsCheck: boolean;
  /** The names of differences, besides those of `source.accept`. */
  readonly accepts: readonly string[];
  readonly waitMs: number;
  readonly overview: Overview;
  /** Has the agent begin a pass. */
  readonly wake: () => Promise<unknown>;
  readonly doing: (line: string) => void;
}

/** `isActive`: the server itself confirms it. */
export const requirePrimary = ({ members }: Overview, isActive = true): void => {
  const primary = members.find((member) => member.primary);
  if (!isActive || !primary?.self)
    throw new WrongHost(
      'primary',
      'this host is not the active primary',
      primary && !primary.self ? `run it on ${primary.name}` : 'agent status',
    );
};

export type Outcome = Omit<CutoverReport, 'schema' | 'action'>;

/** Objections to a demotion: an agent without the option would make its server writable after a failover, and so would Orchestrator. */
export const withoutSourceObjections = ({ withoutSource = ['this host'] }: Overview): readonly Objection[] =>
  withoutSource.map((name) => ({
    because: `the agent of ${name} does not report the option source`,
    remedy: `set it there, and run ${reloadAgent}`,
  }));

/** What `agent cutover` gives the job of any database. */
import type { BackupOptions } from '../backup/backups.ts';
import { WrongHost } from '../model/errors.ts';
import type { Overview } from '../model/overview.ts';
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

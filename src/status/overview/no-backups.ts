/** Tells a database without a backup target that it has no backups. That may be meant, so it is a remark. Pure. */
import { docPage } from '../../model/remedies.ts';
import type { OverviewInput } from './input.ts';

const pages = { mysql: docPage('mysql/backups'), postgresql: docPage('postgresql/backups') };

export const noBackupsRemarks = ({ configured = [], here }: OverviewInput): readonly string[] => {
  // Under `agent up` there are no timers to make any.
  if (here?.foreground) return [];
  return Object.entries(pages)
    .filter(([database]) =>
      configured.some(({ profile, options }) => profile === database && !options['backup']),
    )
    .map(([, page]) => `there are no backups: set the option backup.target (${page})`);
};

/** Says how the configuration on disk differs from the one in force. Pure. */
import type { OnDisk } from '../../model/in-force.ts';
import type { OverviewReport, Warning } from '../../model/overview.ts';
import type { StatusReport } from './status.ts';

const restart = 'systemctl restart --no-block hostkeel';
const mostNames = 5;

export const fileList = (files: readonly string[]): string =>
  files.slice(0, mostNames).join(', ') +
  (files.length > mostNames ? ` and ${files.length - mostNames} more` : '');

/** Undefined if they are the same. */
export const differenceOf = (disk: OnDisk): Pick<Warning, 'because' | 'remedy'> | undefined => {
  const finding = (how: string, remedy: string) => ({ because: `the configuration on disk ${how}`, remedy });
  switch (disk.state) {
    case 'in-force':
      return undefined;
    case 'applying':
      return finding('is loaded, and no full cycle has applied it yet', 'agent once');
    case 'changed':
      return finding(`differs from the one in force: ${fileList(disk.files)}`, 'agent once');
    case 'needs-restart':
      return finding(`needs a restart of the agent: it changes ${disk.keys.join(', ')}`, restart);
    case 'invalid':
      return finding(
        `is invalid, so the agent would not start again: ${disk.error}`,
        'agent config validate',
      );
  }
};

/** A host has not converged to files that are not in force. */
export const statusWith = (status: StatusReport, disk: OnDisk | undefined): StatusReport => {
  if (disk === undefined) return status;
  const difference = differenceOf(disk);
  if (difference === undefined) return { ...status, configuration: disk };
  const withRemedy = `${difference.because} (${difference.remedy})`;
  const sentence = status.converged ? withRemedy : `${withRemedy}; ${status.sentence}`;
  return { ...status, converged: false, sentence, configuration: { ...disk, ...difference } };
};

/** A warning, because clients are served as before. */
export const overviewWith = (overview: OverviewReport, disk: OnDisk | undefined): OverviewReport => {
  const difference = disk && differenceOf(disk);
  if (difference === undefined) return overview;
  return { ...overview, warnings: [{ kind: 'configuration', ...difference }, ...(overview.warnings ?? [])] };
};

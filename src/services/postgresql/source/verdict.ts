/** The check `source` of a cluster that is one side of a move. Pure. */
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { sourceCheck, sourceLagVerdict } from '../../common/source-verdict.ts';
import type { FollowStatus } from './names.ts';

const shown = 5;

export const sourceVerdicts = (status: FollowStatus): readonly CheckVerdict[] => {
  const { direction, host = 'its source', doing, lagSeconds, problems } = status;
  if (direction === 'none') return [];
  const more =
    problems.length > shown ? [`${problems.length - shown} more, which agent cutover --check lists`] : [];
  const because = [...problems.slice(0, shown).map((one) => one.because), ...more].join('; ');
  const remedy = [...new Set(problems.slice(0, shown).map((one) => one.remedy))].join('. Also: ');
  if (direction === 'back')
    return [
      problems.length > 0
        ? { ...sourceCheck('degraded', 'the way back', because), remedy }
        : {
            ...sourceCheck('pass', 'the way back', `it is ${lagSeconds ?? '?'} s behind`),
            warning: {
              kind: 'limits',
              because: `${host} follows this cluster, which keeps WAL for it`,
              remedy: 'once you need no way back: agent cutover --detach --yes',
            },
          },
    ];
  if (problems.length > 0)
    return [
      {
        ...sourceCheck('degraded', lagSeconds === undefined ? 'not following' : 'it differs', because),
        remedy,
      },
    ];
  return [
    lagSeconds === undefined
      ? {
          ...sourceCheck('degraded', 'copying', doing ?? 'it is connecting'),
          remedy: 'wait: agent status --watch',
        }
      : sourceLagVerdict(host, lagSeconds),
  ];
};

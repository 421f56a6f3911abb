/** The check `disk`. Little space is a warning, so that the exit codes of `agent check` do not depend on a disk that others share. */
import type { Files } from '../../host/files/port.ts';
import { messageOf } from '../../lib/message.ts';
import { freeRatioMeasure, lowFreeRatio } from '../../model/disk-space.ts';
import { type CheckVerdict, defineCheck } from '../common/check-verdict.ts';

/** `whenFull`: a cluster's member fails, so that the other hosts show it. */
export const checkDisk = async (
  files: Pick<Files, 'space'>,
  data: string,
  whenFull: 'pass' | 'fail' = 'pass',
): Promise<CheckVerdict> => {
  const say = defineCheck(
    'disk',
    'self',
    '10 % free for the data and the WAL; otherwise a warning',
    'that the space will last',
  );
  const read = async (path: string) => {
    const { freeBytes, totalBytes } = await files.space(path);
    return { path, ratio: totalBytes === 0 ? 1 : freeBytes / totalBytes };
  };
  try {
    // pg_wal may be a link to another volume.
    const [tables, wal] = await Promise.all([read(data), read(`${data}/pg_wal`)]);
    const { path, ratio } = wal.ratio < tables.ratio ? wal : tables;
    const found = `${(ratio * 100).toFixed(1)} % free`;
    const because = `the disk of ${path} has only ${found}`;
    return {
      ...say(ratio < lowFreeRatio.critical ? whenFull : 'pass', found, 'a full disk stops the server'),
      measure: freeRatioMeasure(ratio),
      ...(ratio < lowFreeRatio.warning && {
        warning: { kind: 'limits', because, remedy: 'grow the volume, or remove what fills it' },
      }),
    };
  } catch (error) {
    return say('unknown', 'not seen', messageOf(error));
  }
};

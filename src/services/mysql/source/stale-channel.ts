/** Removes the files of a standby's channel to its source while MariaDB is down. Pure. */
import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { command } from '../desired/steps.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { channel } from './statements.ts';

/** A power loss can empty them, and the server then refuses to start. Each activation sets the channel up anew anyway. */
export const staleChannelWants = (
  { service, options }: Input,
  { dialect, unit, server, datadir }: Observed,
): readonly Want[] => {
  const isDown = unit.kind === 'known' && ['inactive', 'failed'].includes(unit.value.active);
  const names = (lastKnown(datadir)?.value.entries ?? []).filter((name) =>
    new RegExp(`-${channel}\\.(info|index|\\d+)$`).test(name),
  );
  if (dialect !== 'mariadb' || !isDown || server.kind === 'known' || names.length === 0) return [];
  const paths = ['multi-master.info', ...names].map((name) => `${options.datadir}/${name}`);
  return [
    command(
      service,
      'channel',
      ['rm', '-f', '--', ...paths],
      'only an active primary follows the source',
      'mysql',
    ),
  ];
};

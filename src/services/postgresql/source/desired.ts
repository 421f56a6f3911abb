/** Stage `<service>/source`: the primary runs the unit that follows a source by logical replication. Pure. */

import type { DesiredStage, Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { runningUnit, sideStage } from '../../common/desired-stage.ts';
import { unitPathOf } from '../../common/desired-timer.ts';
import { absent, removeForGood } from '../../common/wants.ts';
import { commandUnit } from '../backup/desired-timers.ts';
import { hashOf } from '../desired-files.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { statusPath } from './names.ts';

export const isLogical = ({ options }: Input): boolean => options.source?.replication === 'logical';

export const followUnitOf = ({ service }: Input): string => `hostkeel-${service}.source.service`;

/** The source's password is in memory, not in the subscription, so no backup has it. */
export const passwordFileOf = (input: Input): string =>
  `${placesOf(input).socket}/hostkeel-${input.service}.source`;

/** The authorities by which the source is verified, unless an option names a file. */
export const authoritiesFileOf = (input: Input): string => `${passwordFileOf(input)}.pem`;

export const sourceStage = (input: Input, isPrimary: boolean): DesiredStage => {
  const { service, options } = input;
  const unit = followUnitOf(input);
  const because = 'only a primary with the option source follows that';
  const lines = `# Options ${hashOf([options.source, options.users])}\nType=exec\nRestart=always\nRestartSec=3\n`;
  const file = textFile(
    unitPathOf(unit),
    commandUnit(`follow the source of ${service}`, 'follow-source', lines),
    because,
  );
  const running = runningUnit(
    unit,
    [file],
    { restart: 'free', restartBecause: 'replication goes on without it' },
    because,
  );

  const wants: readonly Want[] =
    isPrimary && isLogical(input)
      ? [file, { ...running, noWayBack: true }]
      : [
          { ...running, running: false, ifPresent: true },
          removeForGood(service, passwordFileOf(input), because),
          ...[authoritiesFileOf(input), statusPath, file.path].map((path) => absent(path, because)),
        ];
  return sideStage({ service, name: `${service}/source`, timeoutMs: 60_000 }, wants);
};

/**
 * Makes `systemctl restart postgresql` and its siblings reach the server. Debian's unit of that name only stands for Debian's own
 * clusters, and without any it succeeds and does nothing. No dependency ties it to the server's unit, so it has no part in a fence.
 */

import type { Profile } from '../../engine/profile/profile.ts';
import { lastKnown } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { Want } from '../../model/want.ts';
import { textFile } from '../common/desired-files.ts';
import { stagesFor } from '../common/desired-stage.ts';
import { earlierIn, unitOf } from '../common/observe.ts';
import { absent, doStep, lasting } from '../common/wants.ts';
import type { Observed } from './observed.ts';
import type { Input, PostgresqlOptions } from './options.ts';
import { placesOf } from './places.ts';
import { serverIsDown, umbrellaScript, umbrellaUnit } from './umbrella-script.ts';

const folder = `/etc/systemd/system/${umbrellaUnit}.d`;
/** Only Debian's packages have it. The postgresql.service of an RPM is a server, and fails without its data. */
const template = '/lib/systemd/system/postgresql@.service';
/** Debian's generator lists the clusters that the unit starts. */
const debianClusters = `/run/systemd/generator/${umbrellaUnit}.wants`;

const pathsOf = ({ service }: Input) =>
  [`${folder}/hostkeel-${service}.conf`, `${folder}/hostkeel-${service}.sh`] as const;

const dropInText = (input: Input, script: string): string => `[Unit]
Description=PostgreSQL, which runs as ${placesOf(input).unit} (see agent status ${input.service})
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh ${script} start
ExecReload=/bin/sh ${script} reload
ExecStopPost=/bin/sh ${script} stop
SyslogIdentifier=postgresql
TimeoutStopSec=infinity
# After a refused restart the server still runs, and a failed unit would pass nothing on.
Restart=on-failure
RestartSec=0
RestartPreventExitStatus=${serverIsDown}
`;

const activation = (stage: string, { active, needsDaemonReload }: UnitState): readonly Want[] => {
  const because = `only an active ${umbrellaUnit} passes a stop, a restart or a reload on`;
  const run = (name: string, ...args: readonly string[]): Want =>
    doStep(stage, name, {
      kind: 'command.run',
      argv: ['systemctl', name, ...args],
      timeoutMs: 30_000,
      because,
    });
  return [
    ...(needsDaemonReload ? [run('daemon-reload')] : []),
    // Its script may wait for the agent.
    ...(active === 'inactive' || active === 'failed' ? [run('start', '--no-block', umbrellaUnit)] : []),
  ];
};

const wantsOf = (input: Input, stage: string, { umbrella, binaries, unit }: Observed): readonly Want[] => {
  if (umbrella === undefined || binaries === undefined) return [];
  if (umbrella.hasClusters)
    return pathsOf(input).map((path) =>
      absent(path, `${umbrellaUnit} stands for Debian's own clusters here`),
    );
  const [dropIn, script] = pathsOf(input);
  const because = 'systemctl restart postgresql reaches this server';
  return [
    lasting(textFile(script, umbrellaScript(input, binaries.bin), because)),
    lasting(textFile(dropIn, dropInText(input, script), because)),
    ...(lastKnown(unit)?.value.active === 'active' ? activation(stage, umbrella.unit) : []),
  ];
};

type Server = Profile<PostgresqlOptions, Observed>;

const observeUmbrella = async (
  ...[{ config }, , { files, units }, ctx]: Parameters<Server['observe']>
): Promise<Observed['umbrella']> => {
  if (config.foreground !== undefined || !(await files.exists(template))) return undefined;
  const [unit, clusters] = await Promise.all([unitOf(units, umbrellaUnit, ctx), files.list(debianClusters)]);
  return unit.load === 'loaded' ? { unit, hasClusters: clusters.length > 0 } : undefined;
};

export const withUmbrella = ({ leaves, ...server }: Server): Server => ({
  ...server,
  observe: async (...given) => {
    const [seen, umbrella] = await Promise.all([
      server.observe(...given),
      given[1].earlier === undefined
        ? observeUmbrella(...given).catch(() => undefined)
        : earlierIn<Observed>(given[1])?.umbrella,
    ]);
    return umbrella ? { ...seen, umbrella } : seen;
  },
  desired: (input, facts, observed) => {
    const stage = `${input.service}/systemctl`;
    const own = stagesFor(input.service, stage, wantsOf(input, stage, observed));
    return [...server.desired(input, facts, observed), ...own];
  },
  ...(leaves && {
    leaves: (input) => {
      const { files = [], folders = [], ...rest } = leaves(input);
      return input.config.foreground === undefined
        ? { ...rest, files: [...files, ...pathsOf(input)], folders: [...folders, folder] }
        : leaves(input);
    },
  }),
});

/** Builds a service's text files, and a systemd unit for a service that ships without one. Pure. */

import type { FileWant } from '../../model/want.ts';
import { mib } from './options.ts';
import { type UnitPlaces, unitPlaces } from './places.ts';
import { sandbox } from './sandbox.ts';
import { rootFile } from './wants.ts';

/** Marks a file as the agent's: the files that a distribution ships lack this line. */
export const heading = '# Written by hostkeel; changes are undone.\n';

/** Owned by root and readable by all: not for secrets. */
export const textFile = (path: string, text: string, because: string): FileWant =>
  rootFile(path, [`${heading}${text}`], because);

/** A share of the host's memory in whole MiB, within bounds. */
export const shareOf = (memoryBytes: number, part: number, least: number, most: number): number =>
  Math.floor(Math.min(Math.max(memoryBytes / part, least), most) / mib) * mib;

export interface UnitText {
  readonly description: string;
  /** The unit starts nothing without these files. */
  readonly guard?: { readonly paths: readonly string[]; readonly because: string };
  /** The paths that the service may write to. */
  readonly volumes: readonly string[];
  /** The working directory. */
  readonly directory: string;
  readonly user: string;
  readonly command: readonly string[];
  /** Services that it still needs while it stops: when the host shuts down, they stop after it. */
  readonly needs?: readonly string[];
  /** Stop timeout in seconds; longer than a clean shutdown takes. */
  readonly stopSeconds: number;
  /** The process exits when its work is done. Absent: it is meant to keep running. */
  readonly ends?: true;
  /** The process exits with 0 after some failures. */
  readonly failsWithZero?: boolean;
  /** Further lines of its sandbox. */
  readonly more?: string;
}

export const unitFile = (
  { unitPath, environmentPath, logDirectory }: UnitPlaces,
  {
    description,
    guard,
    volumes,
    directory,
    user,
    command,
    needs = [],
    stopSeconds,
    ends,
    failsWithZero,
    more = '',
  }: UnitText,
): FileWant => {
  const written = [...new Set(volumes)].join(' ');
  const conditions = (guard?.paths ?? []).map((path) => `ConditionPathExists=${path}\n`).join('');
  const guarded = guard === undefined ? '' : `# ${guard.because}\n${conditions}`;
  const mounts = written === '' ? '' : `RequiresMountsFor=${written}\n`;
  const writable = written === '' ? '' : `ReadWritePaths=${written}\n`;
  const restart = failsWithZero ? 'always' : 'on-failure';
  const text = `[Unit]
Description=${description}
After=${['network.target', ...needs.map((name) => unitPlaces(name).unitName)].join(' ')}
${guarded}${mounts}StartLimitIntervalSec=120
StartLimitBurst=10

[Service]
Type=exec
User=${user}
Group=${user}
WorkingDirectory=${directory}
EnvironmentFile=${environmentPath}
ExecStart=${command.join(' ')}
Restart=${ends === true ? 'no' : restart}
RestartSec=2
SuccessExitStatus=143
TimeoutStopSec=${stopSeconds}
LimitNOFILE=65536
LogsDirectory=${logDirectory}
UMask=0027
NoNewPrivileges=true
CapabilityBoundingSet=
ProtectSystem=strict
${writable}ProtectHome=true
${sandbox}${more}
[Install]
WantedBy=multi-user.target
`;
  return textFile(unitPath, text, 'the distribution ships no unit');
};

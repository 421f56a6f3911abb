/** Writes a program as a systemd unit, with its environment and its delay between restarts. Pure. */
import { forgetAfterMs, type Limits, type Program, type Restart, unitNameOf } from '../../model/program.ts';
import { environmentLines } from '../../model/secret.ts';
import type { FileWant } from '../../model/want.ts';
import { heading, textFile } from './desired-files.ts';
import { unitPlaces } from './places.ts';
import { sandbox } from './sandbox.ts';

/** systemd expands `%` in most settings. */
const literal = (text: string): string => text.replaceAll('%', '%%');

const escaped = (character: string): string => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;

/** One word of a command line, which reaches the program unchanged (systemd.service(5), "Command lines"). */
const word = (text: string): string =>
  /^[\w/.,:=@+-]+$/.test(text)
    ? text
    : `"${literal(text).replaceAll(/[^ !#-[\]-~\u0080-\u{10ffff}]/gu, escaped)}"`;

/** systemd does not look for a program in the unit's own PATH, nor in its working directory. `env` does both. */
export const commandOf = (argv: readonly string[]): string =>
  (argv[0]?.startsWith('/') === true ? argv : ['/usr/bin/env', '--', ...argv]).map(word).join(' ');

/**
 * RestartSteps= needs systemd 254, and never resets the delay. So the unit waits the first delay by RestartSec=, and this
 * script waits for the rest before each start. NRestarts is 0 when a person or the agent starts the unit.
 */
const backoffScript = (
  unit: string,
  { backoffMs, maxBackoffMs }: Restart,
): string => `note=/run/${unit}.backoff
clock() { read -r up _ </proc/uptime; now=$((\${up%.*} * 1000 + 1\${up#*.} * 10 - 1000)); }
started=0 delay=0
if [ "$(systemctl show --property=NRestarts --value ${unit})" != 0 ]; then
  [ ! -s "$note" ] || read -r started delay <"$note"
  clock
  [ $((now - started)) -lt ${forgetAfterMs + backoffMs} ] || delay=0
  delay=$((delay == 0 ? ${backoffMs} : delay * 2 < ${maxBackoffMs} ? delay * 2 : ${maxBackoffMs}))
  [ "$delay" -le ${backoffMs} ] || sleep "$((delay - ${backoffMs}))e-3"
fi
clock
echo "$now $delay" >"$note"
`;

/** A program that may exit stays active after a clean exit, so that it is not mistaken for one that never started. */
const restartLines = ({ policy, backoffMs, maxBackoffMs }: Restart, script: string): readonly string[] => [
  ...(policy === 'always' ? [] : ['RemainAfterExit=yes']),
  ...(policy === 'never'
    ? []
    : [
        `Restart=${policy === 'always' ? 'always' : 'on-failure'}`,
        `RestartSec=${backoffMs}ms`,
        `ExecStartPre=-+/bin/sh ${script}`,
        `TimeoutStartSec=${maxBackoffMs + 90_000}ms`,
      ]),
];

/** With swap, a program over its limit would slow the host down instead of being killed. */
export const limitLines = ({ memory, cpus }: Limits = {}): readonly string[] => [
  ...(memory === undefined ? [] : [`MemoryMax=${memory}`, 'MemorySwapMax=0']),
  ...(cpus === undefined ? [] : [`CPUQuota=${Math.round(cpus * 100)}%`]),
];

const sandboxLines = (writes: readonly string[]): readonly string[] => [
  'CapabilityBoundingSet=',
  'ProtectSystem=strict',
  'ProtectHome=true',
  ...writes.map((path) => `ReadWritePaths="${literal(path).replaceAll(/["\\]/g, '\\$&')}"`),
  sandbox.trimEnd(),
  // Runtimes list the host's addresses through it.
  'RestrictAddressFamilies=AF_NETLINK',
];

export const systemdFiles = (service: string, program: Program): readonly FileWant[] => {
  const { unitName, unitPath, environmentPath } = unitPlaces(service);
  const { description, argv, user, directory, restart, stop, after } = program;
  const script = `${environmentPath}.backoff`;
  const lines = [
    '[Unit]',
    `Description=${literal(description).replaceAll(/[\s\\]+/g, ' ')}`,
    `After=${['network.target', ...after.map(unitNameOf)].join(' ')}`,
    'StartLimitIntervalSec=0',
    '',
    '[Service]',
    'Type=exec',
    ...(user === undefined ? [] : [`User=${user}`]),
    ...(directory === undefined ? [] : [`WorkingDirectory=${literal(directory)}`]),
    `EnvironmentFile=${environmentPath}`,
    // The colon keeps systemd from replacing $NAME in the arguments.
    `ExecStart=:${commandOf(argv)}`,
    ...restartLines(restart, script),
    ...(program.before ?? []).map((command) => `ExecStartPre=:${commandOf(command)}`),
    // Not every host has /bin/kill. systemd replaces $MAINPID before the shell reads the line.
    ...(program.reloadSignal === undefined
      ? []
      : [`ExecReload=/bin/sh -c "kill -s ${program.reloadSignal.slice(3)} \${MAINPID}"`]),
    `SyslogIdentifier=${service}`,
    `KillSignal=${stop.signal}`,
    'KillMode=mixed',
    `TimeoutStopSec=${stop.timeoutMs}ms`,
    'LimitNOFILE=65536',
    'NoNewPrivileges=yes',
    ...limitLines(program.limits),
    ...(program.writes === undefined ? [] : sandboxLines(program.writes)),
  ];
  const environment: FileWant = {
    ...textFile(environmentPath, '', 'its unit reads it'),
    mode: 0o600,
    content: [heading, ...environmentLines(program.environment)],
  };
  return [
    environment,
    ...(restart.policy === 'never'
      ? []
      : [textFile(script, backoffScript(unitName, restart), 'it delays restarts')]),
    textFile(unitPath, `${lines.join('\n')}\n`, 'it defines how the program runs'),
  ];
};

/** The reports of `agent config apply`, `status` and `history`. Pure. */
import { columns } from '../../lib/columns.ts';
import { showMoment } from '../../lib/moment.ts';
import { showDuration } from '../../lib/quantity.ts';
import type { Exit } from '../../model/errors.ts';
import { showWindow, type WindowTimes } from '../../model/maintenance.ts';
import type { RolloutHost, RolloutOverview, TrialOutcome } from '../../model/stored-config.ts';

export interface ChangeCost {
  /** The sections and services whose values change. */
  readonly changes: readonly string[];
  readonly restarts: readonly string[];
  /** What the primary's restart takes: a switchover, or an interruption where there is no other voter. */
  readonly primary?: 'switchover' | 'interruption' | undefined;
  /** After the switchover, the new primary restarts too. */
  readonly restartsPrimary?: true | undefined;
  /** About how long the restarts take on all hosts, without the wait for a window. */
  readonly seconds?: number | undefined;
  readonly window?: WindowTimes | undefined;
  /** The changed services of which no asked host could tell. */
  readonly unknown: readonly string[];
}

export interface ConfigPreview {
  readonly schema: 'hostkeel/config-preview/1';
  readonly cost: ChangeCost;
  readonly warnings: readonly string[];
}

export interface ConfigStatus extends Omit<RolloutOverview, 'newest'> {
  readonly schema: 'hostkeel/config-status/1';
  readonly store: string;
  readonly region: string;
  /** The id of the newest version. */
  readonly version?: string | undefined;
}

export interface HistoryEntry {
  readonly version: string;
  /** Unix ms. */
  readonly at: number;
  readonly by?: string | undefined;
  readonly trial?: TrialOutcome | undefined;
  /** The keys that differ from the version before. Absent for the oldest. */
  readonly keys?: readonly string[] | undefined;
}

export interface ConfigHistory {
  readonly schema: 'hostkeel/config-history/1';
  readonly store: string;
  readonly versions: readonly HistoryEntry[];
}

export const exitOfRollout: { readonly [state in ConfigStatus['state']]: Exit } = {
  done: 'ok',
  failed: 'failed',
  'rolling-back': 'failed',
  rolling: 'pending',
  scheduled: 'pending',
};

export const costText = ({
  changes,
  restarts,
  primary,
  restartsPrimary,
  seconds,
  window,
  unknown,
}: ChangeCost): string => {
  if (changes.length === 0 && restarts.length === 0) return 'cost: nothing, no value changes on the hosts';
  const parts = [
    restarts.length === 0
      ? 'a reload on each host'
      : `restarts of ${restarts.join(', ')}, one host at a time`,
    primary === 'switchover' && 'a switchover',
    restartsPrimary && 'then no writes while the new primary restarts to lower a limit',
    primary === 'interruption' && 'no writes while the only server restarts',
    window && `waiting for the maintenance window, ${showWindow(window)}`,
    unknown.length > 0 && `perhaps restarts of ${unknown.join(', ')}`,
    seconds !== undefined && `about ${showDuration(seconds * 1_000)} in all`,
  ];
  return `cost: ${parts.filter(Boolean).join('; ')}`;
};

const stateWords: { readonly [state in RolloutHost['state']]: string } = {
  waiting: 'waiting',
  trying: 'on trial',
  blocked: 'on trial',
  scheduled: 'on trial',
  taken: 'in force',
  rejected: 'gone back',
  files: 'uses only its files',
  unreachable: 'does not answer',
};

export const hostCells = ({ name, version, state, because = '' }: RolloutHost): readonly string[] => [
  name,
  version === undefined ? '' : `version ${version}`,
  stateWords[state] ?? state,
  because,
];

export const configStatusText = ({ store, sentence, hosts }: ConfigStatus): string =>
  [`${store}: ${sentence}`, ...columns(hosts.map(hostCells), 2)].join('\n');

export const historyText = ({ store, versions }: ConfigHistory): string => {
  if (versions.length === 0) return `${store} holds no configuration`;
  const rows = versions.map(({ version, at, by = '', trial, keys = [] }) => [
    version,
    showMoment(at),
    by,
    trial?.result ?? 'none',
    [...keys.slice(0, 3), ...(keys.length > 3 ? [`${keys.length - 3} more`] : [])].join(', '),
  ]);
  return columns([['VERSION', 'STORED', 'BY', 'TRIAL', 'CHANGES'], ...rows]).join('\n');
};

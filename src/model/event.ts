/**
 * The log of a cluster's events, of which each agent keeps a copy. Copies merge in any order to the same log. It is only shown:
 * no decision rests on it. Pure.
 */

export const eventKinds = [
  'command',
  'primary',
  'members',
  'restart',
  'configuration',
  'alert',
  'repair',
] as const;

/** Why the process before ended. `stopped`: in order, by somebody's request or by itself. `all-hosts-lost` is of the whole cluster. */
export type RestartCause =
  | 'stopped'
  | 'settings'
  | 'switchover'
  | 'fence'
  | 'crash'
  | 'watchdog'
  | 'out-of-memory'
  | 'timeout'
  | 'reboot'
  | 'host-lost'
  | 'all-hosts-lost';

export interface ClusterEvent {
  /** The same on every host that records this event. */
  readonly id: string;
  /** ms since the Unix epoch, by the clock of the host that recorded it. */
  readonly at: number;
  /** One of `eventKinds`, or another of a newer agent. */
  readonly kind: string;
  /** It leaves the cluster, so it quotes no server, no error and no value of a setting. */
  readonly summary: string;
  /** Where it happened. Absent: in the cluster as a whole. */
  readonly instance?: string | undefined;
  /** Who asked for it. */
  readonly by?: string | undefined;
  /**
   * Of a command: `running`, `unknown` if it or its host died, or the name of its exit code. `elsewhere` is not shown: the command
   * did nothing, and the host that has to run it records it.
   */
  readonly outcome?: string | undefined;
  readonly exitCode?: number | undefined;
  readonly endedAt?: number | undefined;
  /** Of a restart: one of `RestartCause`, or another of a newer agent. Absent if it is not known. */
  readonly cause?: string | undefined;
  /** With the cause `host-lost`: the last sign of life before it. */
  readonly downSince?: number | undefined;
}

/** Each kind has its own limit, so that a service that keeps crashing displaces no command. */
export const keptEvents = { commands: 200, ofOtherKind: 50 };

/** One line that is safe for a terminal. The lengths keep a full log within a peer's answer. */
const line = (value: unknown, length: number): string | undefined => {
  if (typeof value !== 'string' || value === '') return undefined;
  const cut = value.length > length ? `${value.slice(0, length - 1)}…` : value;
  return cut.replaceAll(/[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu, '?');
};

const whole = (value: unknown): number | undefined =>
  typeof value === 'number' && value >= 0 && value < 8e15 ? Math.round(value) : undefined;

const decodeEvent = (value: { readonly [K in keyof ClusterEvent]?: unknown } | null): ClusterEvent[] => {
  const id = line(value?.id, 300);
  const at = whole(value?.at);
  const kind = line(value?.kind, 32);
  const summary = line(value?.summary, 256);
  if (!value || !id || at === undefined || !kind || !summary) return [];
  return [
    {
      id,
      at,
      kind,
      summary,
      instance: line(value.instance, 255),
      by: line(value.by, 170),
      outcome: line(value.outcome, 32),
      exitCode: whole(value.exitCode),
      endedAt: whole(value.endedAt),
      // These come last, so that a copy with them sorts before one without.
      cause: line(value.cause, 32),
      downSince: whole(value.downSince),
    },
  ];
};

/** A bad entry loses only itself. */
export const decodeEvents = (value: unknown): readonly ClusterEvent[] =>
  Array.isArray(value) ? value.flatMap(decodeEvent) : [];

const progressOf = ({ endedAt, outcome }: ClusterEvent): number =>
  endedAt !== undefined ? 2 : outcome === 'unknown' ? 1 : 0;

const compareTexts = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

/** The copy that knows most, and else the earliest. */
const betterCopy = (a: ClusterEvent, b: ClusterEvent): ClusterEvent => {
  const order =
    progressOf(b) - progressOf(a) || a.at - b.at || compareTexts(JSON.stringify(a), JSON.stringify(b));
  return order <= 0 ? a : b;
};

const byTime = (a: ClusterEvent, b: ClusterEvent): number => a.at - b.at || compareTexts(a.id, b.id);

/** The newest events of each kind, oldest first. */
export const mergeEvents = (...logs: readonly (readonly ClusterEvent[])[]): readonly ClusterEvent[] => {
  const all = [...Map.groupBy(logs.flat(), ({ id }) => id).values()].map((same) => same.reduce(betterCopy));
  return [...Map.groupBy(all.sort(byTime), ({ kind }) => kind)]
    .flatMap(([kind, some]) =>
      some.slice(kind === 'command' ? -keptEvents.commands : -keptEvents.ofOtherKind),
    )
    .sort(byTime);
};

/** The daemon's answer to `agent events`. */
export interface KnownEvents {
  readonly events: readonly ClusterEvent[];
  /** The members whose newest events may be missing: they did not answer. */
  readonly unanswered: readonly string[];
}

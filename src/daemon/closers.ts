/**
 * Whether something stands ready to close this host's server when its agent dies or hangs (the lease rule in
 * docs/roles.md). Whoever succeeds it counts on that: without it there is no lease.
 */
import type { Clock } from '../host/clock/port.ts';
import type { Units } from '../host/units/port.ts';
import { messageOf } from '../lib/message.ts';
import type { Guarded } from '../model/lease.ts';
import { startAgent } from '../model/remedies.ts';
import type { UnitCommands } from '../model/units.ts';

type Asked = Pick<Units, 'commands'>;
export type Environment = { readonly [name: string]: string | undefined };

const closing = 'hostkeel-close.service';
const own = 'hostkeel.service';
/** Between two looks, ms: each starts a process. */
const lookMs = 5_000;
/** A busy machine may take so long to answer, ms. */
const askMs = 5_000;

interface Look {
  readonly at: number;
  readonly answer: Promise<void>;
  /** Undefined while nothing is missing, or nothing is known yet. */
  missing?: string;
  /** Why nothing is known yet, though it was asked for. */
  doubt?: string;
}

const looks = new WeakMap<Asked, Look>();

/** In any path and below any wrapper. Later versions keep these words: the running agent outlives the unit files of its package. */
const closes = /\bclose-after-lease\b/;
const startsCloser = /\b(re)?start\b.*\bhostkeel-close\b/s;

const undone = (unit: string): string =>
  `remove the drop-in that changes it (systemctl cat ${unit}), then systemctl daemon-reload`;

const faultOf = ({ load, start }: UnitCommands): readonly [what: string, remedy: string] | undefined => {
  if (load === 'masked') return ['is masked', `systemctl unmask ${closing}`];
  if (load === 'not-found') return ['is not-found', 'install the package again'];
  // Without any command it is bad-setting.
  if (load !== 'loaded') return [`is ${load}`, undone(closing)];
  return start.some((command) => closes.test(command))
    ? undefined
    : ['does not run agent close-after-lease', undone(closing)];
};

/** One that was masked or removed while it ran has no commands any more: hostkeel-end.service follows its end. */
const startsNobody = ({ load, stopPost }: UnitCommands): boolean =>
  load === 'loaded' && !stopPost.some((command) => startsCloser.test(command));

const lackOf = async (units: Asked): Promise<string | undefined> => {
  const limits = { signal: AbortSignal.timeout(askMs), deadlineMs: askMs };
  const [closer, agent] = await units.commands([closing, own], limits);
  const fault = closer && faultOf(closer);
  const soNobody = 'and nobody would close the server after the end of its agent';
  if (fault !== undefined) return `${closing} ${fault[0]}, ${soNobody}: ${fault[1]}`;
  return agent !== undefined && startsNobody(agent)
    ? `${own} does not start ${closing} at its end, ${soNobody}: ${undone(own)}`
    : undefined;
};

const lookAt = (units: Asked, now: number): Look => {
  const before = looks.get(units);
  if (before !== undefined && now - before.at < lookMs) return before;
  const look: Look = {
    at: now,
    ...(before?.missing === undefined ? {} : { missing: before.missing }),
    answer: lackOf(units).then(
      (missing) => {
        if (missing === undefined) delete look.missing;
        else look.missing = missing;
      },
      (error: unknown) => {
        // What was known stands.
        if (before === undefined || before.doubt !== undefined)
          look.doubt = `${closing} could not be asked for: ${messageOf(error)}`;
      },
    ),
  };
  looks.set(units, look);
  return look;
};

/** systemd tells whom it starts with Type=notify whether it watches it. */
const unwatched = ({ NOTIFY_SOCKET, WATCHDOG_USEC }: Environment): string | undefined => {
  if (NOTIFY_SOCKET === undefined)
    return `this agent runs outside of ${own}, and nobody would close the server after its end or while it hangs: end it, then ${startAgent}`;
  return WATCHDOG_USEC === undefined
    ? `systemd does not watch the agent, and nobody would close the server while it hangs: remove WatchdogSec= from the drop-ins of ${own}`
    : undefined;
};

/** What is missing. An open server is not closed for an answer that is late, and a closed one not opened without one. */
export const missingCloser = async (
  units: Asked,
  { open }: Pick<Guarded, 'open'>,
  clock: Pick<Clock, 'now'>,
  environment: Environment,
): Promise<string | undefined> => {
  const look = lookAt(units, clock.now().mono);
  if (!open) await look.answer;
  return unwatched(environment) ?? look.missing ?? (open ? undefined : look.doubt);
};

/** For people. It has looks of its own: no lease rests on an answer that was got for them. */
export const closerLook = (units: Asked, clock: Pick<Clock, 'now'>, environment: Environment) => {
  const apart: Asked = { commands: (names, limits) => units.commands(names, limits) };
  return async (): Promise<string | undefined> => {
    const look = lookAt(apart, clock.now().mono);
    await look.answer;
    return unwatched(environment) ?? look.missing;
  };
};

/** Runs the checks of a described service side by side, and turns their findings into verdicts. */

import { secretKeysIn, secretText } from '../../../config/secret-text.ts';
import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import { messageOf } from '../../../lib/message.ts';
import { runningMs } from '../../../lib/running.ts';
import type { CallContext } from '../../../model/call.ts';
import type { AgentConfig } from '../../../model/config.ts';
import { commandRule } from '../../../model/instance-metadata.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import { Secret, type Text } from '../../../model/secret.ts';
import type { UnitState } from '../../../model/units.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { attempt, unitOf } from '../../common/observe.ts';
import { type Check, type Kind, localPortOf, namesOf, type Probes } from './check.ts';
import type { ProbeContext, Prober } from './finding.ts';
import { doubtOf } from './holder.ts';
import { http } from './http.ts';
import { command, disk, fileAge, systemd } from './local.ts';
import { quoted } from './quote.ts';
import { tcp } from './tcp.ts';

export interface Checked {
  readonly service: string;
  readonly checks: readonly Check[];
  /** The service's unit. Absent for a service without one, and for `wait_for`. */
  readonly unit?: string | undefined;
  /** These three are for `command`. */
  readonly user?: string | undefined;
  readonly directory?: string | undefined;
  readonly environment?: { readonly [name: string]: Text } | undefined;
  readonly config: AgentConfig;
}

const probers: { readonly [K in Kind]: Prober<Probes[K]> } = {
  tcp,
  http,
  command,
  systemd,
  file_age: fileAge,
  disk,
};
const proberOf = <K extends Kind>(kind: K): Prober<Probes[K]> => probers[kind];

const probeContextOf = (input: Checked, base: BaseFacts, ports: ServicePorts): Omit<ProbeContext, 'ctx'> => {
  const { service, user, directory, environment, config } = input;
  const bundle = lastKnown(base.secrets)?.value;
  const secrets = [
    ...Object.values(bundle?.credentials ?? {}).map(({ password }) => password),
    ...Object.values(environment ?? {}).flatMap((text) => text.filter((part) => part instanceof Secret)),
  ];
  return {
    ports,
    now: Date.now,
    fill: (template) => {
      const text = secretText(template, bundle);
      if (text !== undefined) return text;
      const key = secretKeysIn(template).find((one) => bundle?.credentials[one] === undefined);
      const why = base.secrets.kind === 'unknown' ? base.secrets.because : 'add it to the secret';
      throw new Error(`the secret's key "${key}" is not available: ${why}`);
    },
    quote: (text, also = []) => quoted(text, [...secrets, ...also]),
    runAs: {
      description: `a check of ${service}`,
      ...commandRule(config.services[service]?.instanceMetadata),
      ...(user === undefined || config.foreground?.account !== undefined ? {} : { user }),
      ...(directory === undefined ? {} : { directory }),
      ...(environment === undefined ? {} : { environment }),
    },
  };
};

type Result = Pick<Verdict, 'outcome' | 'found' | 'because'>;

const assumed: Result = { outcome: 'pass', found: 'not run', because: 'a preview runs no check' };

const resultOf = async (check: Check, context: ProbeContext): Promise<Result> => {
  try {
    const { holds, found, because } = await proberOf(check.kind).run(check, context);
    return { outcome: holds ? 'pass' : check.countsAs, found, because };
  } catch (error) {
    context.ctx.signal.throwIfAborted();
    return { outcome: 'unknown', found: 'not seen', because: messageOf(error) };
  }
};

/**
 * One verdict for each check, in their order. Each check gets its own time limit, whatever the deadline of `ctx`. Rejects only
 * when the caller aborts.
 */
export const runChecks = async (
  input: Checked,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<readonly Verdict[]> => {
  const { service, checks, unit, config } = input;
  const context = probeContextOf(input, base, ports);
  const names = namesOf(checks);
  let seen: Promise<Reading<UnitState>> | undefined;
  const verdictOf = async (check: Check, at: number): Promise<Verdict> => {
    const began = runningMs();
    const limits = { signal: ctx.signal, deadlineMs: check.timeoutMs };
    const result = config.isUnapproved ? assumed : await resultOf(check, { ...context, ctx: limits });
    const prober = proberOf(check.kind);
    const verdict = {
      service,
      check: names[at] ?? check.kind,
      level: check.level,
      expected: prober.expected(check),
      ...result,
      doesNotProve: prober.doesNotProve(check),
      durationMs: Math.round(runningMs() - began),
    };
    const port = localPortOf(check, lastKnown(base.identity)?.value.address);
    if (result.outcome !== 'pass' || unit === undefined || port === undefined) return verdict;
    seen ??= attempt(base.at, () => unitOf(ports.units, unit, ctx));
    const doubt = await doubtOf(
      { port, unit: await seen, config, isProxied: check.proxy === true },
      ports,
      ctx,
    );
    if (doubt === undefined) return verdict;
    return { ...verdict, outcome: doubt.isSure ? check.countsAs : 'unknown', because: doubt.because };
  };
  return Promise.all(checks.map(verdictOf));
};

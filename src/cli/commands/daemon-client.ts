/** Talks to the daemon of this host over its root-only socket. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createHttp } from '../../host/http/node.ts';
import type { Paths } from '../../model/config.ts';
import { type Exit, hasFault, OperatorError } from '../../model/errors.ts';
import type { OverviewReport } from '../../model/overview.ts';
import type { CommandContext, Options } from '../command.ts';

export const socketOf = (paths: Paths): string => join(paths.runtime, 'agent.sock');

export interface DaemonAnswer {
  readonly status: number;
  readonly body: unknown;
}

/** A listener reports its own errors as plain text. */
const parsed = (body: string): unknown => {
  try {
    return JSON.parse(body);
  } catch {
    return { error: body.trim() };
  }
};

/** Turns an error answer into an OperatorError, in the daemon's own words if it gives a remedy. */
export const refusalOf = ({ status, body }: DaemonAnswer): OperatorError => {
  const { error, remedy, exit } = (body ?? {}) as { error?: string; remedy?: string; exit?: Exit };
  if (error !== undefined && remedy !== undefined && exit !== undefined)
    return new OperatorError(exit, error, remedy);
  return new OperatorError(
    'tempfail',
    `the agent cannot answer yet: ${error || `it answered ${status}`}`,
    'try again in a moment; if this persists, see journalctl -u hostkeel',
  );
};

/** Undefined when no daemon listens there. */
export const askDaemon = async (
  { paths, signal }: CommandContext,
  method: 'GET' | 'POST',
  path: string,
  { body, deadlineMs = 5_000 }: { readonly body?: unknown; readonly deadlineMs?: number } = {},
): Promise<DaemonAnswer | undefined> => {
  try {
    const answer = await createHttp().request(
      {
        method,
        url: `http://agent${path}`,
        socket: socketOf(paths),
        maxBytes: 16 * 1024 * 1024,
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      },
      { signal, deadlineMs },
    );
    return { status: answer.status, body: parsed(answer.body) };
  } catch (error) {
    if (hasFault(error, 'unreachable')) return undefined;
    throw error;
  }
};

/** For commands that work without the daemon. Still throws on missing permission: a partial answer would look complete. */
export const tryDaemon = (...question: Parameters<typeof askDaemon>): ReturnType<typeof askDaemon> =>
  askDaemon(...question).catch((error: unknown) => {
    if (error instanceof OperatorError && error.exit === 'noperm') throw error;
    return undefined;
  });

/** The unit starts nothing without a configuration, and a start blocks until the cluster has formed. */
const howToStart = ({ config }: Paths): string =>
  existsSync(config)
    ? 'start it: systemctl start --no-block hostkeel'
    : `write ${config}, then start it: systemctl start --no-block hostkeel\nfor a cluster elsewhere, add --group NAME`;

/** Undefined if no daemon runs. Throws its refusal. */
export const askIfRunning = async <T>(...question: Parameters<typeof askDaemon>): Promise<T | undefined> => {
  const answer = await askDaemon(...question);
  if (answer !== undefined && answer.status !== 200) throw refusalOf(answer);
  return answer?.body as T | undefined;
};

/** For commands that only the daemon can answer. */
export const needDaemon = async <T>(...question: Parameters<typeof askDaemon>): Promise<T> => {
  const [{ paths }] = question;
  const body = await askIfRunning<T>(...question);
  if (body !== undefined) return body;
  throw new OperatorError('unavailable', `no agent listens on ${socketOf(paths)}`, howToStart(paths));
};

/** A route with its parameters. A flag that is set becomes `yes`; one that is not is left out. */
export const withQuery = (path: string, parameters: Options): string => {
  const pairs = Object.entries(parameters).flatMap(([name, value]) =>
    [value ?? false].flat().flatMap((one) => (one === false ? [] : [[name, one === true ? 'yes' : one]])),
  );
  return `${path}?${new URLSearchParams(pairs as [string, string][])}`;
};

/** The cluster's overview. Undefined if no daemon runs, or it cannot answer yet. */
export const askOverview = async (ctx: CommandContext): Promise<OverviewReport | undefined> => {
  const answer = await askDaemon(ctx, 'GET', '/overview');
  return answer?.status === 200 ? (answer.body as OverviewReport) : undefined;
};

/** Extracts the facts from a hook's event. Values that are empty, placeholders or unprintable count as absent. Pure. */
import type { HookEvent } from './event.ts';
import { type Endpoint, hostAndPort, isHost, isPlaceholder, isPrintable, portOf } from './shapes.ts';

export interface HookFacts {
  readonly phase: string;
  /** Orchestrator's name for the failure, e.g. `DeadMaster`. A graceful takeover has that name too. */
  readonly failureType?: string;
  readonly failed?: Endpoint;
  readonly successor?: Endpoint;
  /** The same throughout one recovery. A detection has a different one; `pre-graceful` and `take-master` have none. */
  readonly uid?: string;
  /** The command that started it, e.g. `graceful-master-takeover`; absent when Orchestrator acts by itself. */
  readonly command?: string;
  readonly cluster?: string;
  readonly alias?: string;
}

type Event = Pick<HookEvent, 'phase' | 'values'>;

const textOf = ({ values }: Event, name: string): string | undefined => {
  const value = values[name] ?? '';
  return value === '' || isPlaceholder(value) || !isPrintable(value) ? undefined : value;
};

const endpointOf = (event: Event, which: 'FAILED' | 'SUCCESSOR'): Endpoint | undefined => {
  const host = textOf(event, `${which}_HOST`);
  if (host === undefined) return undefined;
  if (event.phase === 'take-master') return hostAndPort(host);
  if (!isHost(host)) return undefined;
  const port = portOf(textOf(event, `${which}_PORT`) ?? '');
  return port === undefined ? { host } : { host, port };
};

export const factsOf = (event: Event): HookFacts => {
  const failureType = textOf(event, 'FAILURE_TYPE');
  const failed = endpointOf(event, 'FAILED');
  const successor = endpointOf(event, 'SUCCESSOR');
  const uid = textOf(event, 'RECOVERY_UID');
  const command = textOf(event, 'COMMAND');
  const cluster = textOf(event, 'FAILURE_CLUSTER');
  const alias = textOf(event, 'FAILURE_CLUSTER_ALIAS');
  return {
    phase: event.phase,
    ...(failureType !== undefined && { failureType }),
    ...(failed !== undefined && { failed }),
    ...(successor !== undefined && { successor }),
    ...(uid !== undefined && { uid }),
    ...(command !== undefined && { command }),
    ...(cluster !== undefined && { cluster }),
    ...(alias !== undefined && { alias }),
  };
};

/** `host:port`; the host alone where there is no port; empty for none. */
export const showEndpoint = (endpoint: Endpoint | undefined): string => {
  if (endpoint === undefined) return '';
  return endpoint.port === undefined ? endpoint.host : `${endpoint.host}:${endpoint.port}`;
};

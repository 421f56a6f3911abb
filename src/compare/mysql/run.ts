/** Compares this host's server with the primary, and leaves the result for the daemon. */

import { join } from 'node:path';
import type { BackupOptions } from '../../backup/backups.ts';
import { holding, readNote, takeLock, unlessTaken, writeNote } from '../../backup/runner/job.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import type { SqlEndpoint } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { again, poll } from '../../lib/poll.ts';
import { comparisonFile, decodeComparisonStatus, type Findings, type Scope } from '../../model/comparison.ts';
import { copiedSecret } from '../../providers/secrets/copy.ts';
import { memberTls } from '../../services/mysql/accounts/client.ts';
import { readMarker } from '../../services/mysql/datadir/observe-datadir.ts';
import { number } from '../../services/mysql/dialect/rows.ts';
import { observedDialect } from '../../services/mysql/observe.ts';
import { optionsSchema } from '../../services/mysql/options.ts';
import { readBasicState } from '../../services/mysql/server-state.ts';
import { nothingCompared } from '../report.ts';
import { withRun } from '../status.ts';
import { ensureAccess } from './access.ts';
import { compareServers, type Progress } from './servers.ts';
import { applierDifferences } from './stopped.ts';

/** Who is who, as the daemon sees it. */
export interface Roles {
  readonly epoch: number;
  readonly primaryAddress: string;
  readonly ownAddress: string;
}

export interface Order extends BackupOptions {
  readonly scope: Scope;
  /** Rejects unless the cluster has a primary, and this host is another. */
  readonly roles: () => Promise<Roles>;
  readonly askForGrant: () => Promise<void>;
  readonly doing: (line: string) => void;
}

const catchUpMs = 60_000;
const progressMs = 10_000;

const reporting = (doing: Order['doing']) => {
  let due = performance.now() + progressMs;
  return ({ table, place, tables, rows }: Progress): void => {
    if (performance.now() < due) return;
    due = performance.now() + progressMs;
    const read = rows === 0 ? '' : `, about ${rows.toLocaleString('en-US')} rows read`;
    doing(`table ${place} of ${tables}, ${table.replaceAll(/\p{Cc}/gu, '?')}${read}`);
  };
};

const openHost = async ({ paths, env, signal }: Order) => {
  const { adapters, agent } = await openAgent({ paths, env });
  const { ports, config } = await agent.assembly(signal);
  const { files } = ports.service;
  const service = Object.values(config.services).find(({ profile }) => profile === 'mysql');
  const options = optionsSchema.parse(service?.options ?? {});
  const { dialect } = await observedDialect(ports.service, options);
  const ctx = { signal, deadlineMs: 30_000 };
  const identity = async (): Promise<string | undefined> => {
    const marker = await readMarker(files, options.datadir);
    return marker.kind === 'ok' ? marker.value.server : undefined;
  };
  const endpointAt = async (host: string): Promise<SqlEndpoint> => {
    // The daemon's copy spares a comparison the need for AWS.
    const place = { path: join(paths.state, 'secret.json'), writes: false };
    const copy = await copiedSecret(place, { name: config.secrets.credentials, keys: ['replication'] }, ctx);
    const credential = (copy ?? (await ports.secrets.bundle(ctx))).credentials['replication'];
    if (credential === undefined) throw new Error('the secret has no key replication');
    return { host, port: options.port, credential, tls: await memberTls(files) };
  };
  return {
    dialect: dialect.name,
    socket: options.socket,
    identity,
    endpointAt,
    replication: async () => (await readBasicState(adapters, dialect, options.socket, ctx)).replication,
    clockAt: async (endpoint: SqlEndpoint): Promise<number> => {
      const [rows] = await adapters.sql.query(endpoint, [['SELECT UNIX_TIMESTAMP(NOW(3)) AS now']], ctx);
      return Math.round(number(rows?.[0], 'now') * 1_000);
    },
  };
};

type Host = Awaited<ReturnType<typeof openHost>>;

interface Outcome {
  readonly findings: Findings;
  readonly epoch: number;
  readonly primaryAt: number;
}

const compareWithPrimary = async (order: Order, host: Host): Promise<Outcome> => {
  const { scope, signal, askForGrant } = order;
  const { dialect, socket } = host;
  const { epoch, primaryAddress, ownAddress } = await order.roles();
  const before = await host.replication();
  if (before?.host !== primaryAddress) throw new Error('it does not replicate from the primary');
  if (before.delaySeconds !== undefined) throw new Error('it is the delayed replica');
  const primary = await host.endpointAt(primaryAddress);
  const replica = await host.endpointAt(ownAddress);
  const primaryAt = await host.clockAt(primary);
  if (before.sql !== 'running' || before.io !== 'running') {
    await ensureAccess([primary], askForGrant, signal);
    const differences = await applierDifferences(dialect, { primary, socket }, signal);
    return { epoch, primaryAt, findings: { ...nothingCompared('its replication has stopped'), differences } };
  }
  await ensureAccess([primary, replica], askForGrant, signal);
  const findings = await compareServers({
    dialect,
    primary,
    replica,
    scope,
    signal,
    catchUpMs,
    onProgress: reporting(order.doing),
  });
  // A replica that follows another server is ahead of the one that it was compared with.
  const hasMoved =
    (await host.replication())?.host !== primaryAddress || (await order.roles()).epoch !== epoch;
  if (hasMoved) throw new Error('the primary has changed meanwhile');
  return { epoch, primaryAt, findings };
};

const awaitLock = (order: Order) => {
  let hasTold = false;
  return poll({ everyMs: 500, signal: order.signal }, () => {
    const lock = unlessTaken(() => takeLock(order, 'comparison'));
    if (lock === undefined && !hasTold) order.doing('waiting for the comparison that runs on this host');
    hasTold = true;
    return lock ?? again;
  });
};

export const compareThisHost = async (order: Order): Promise<Findings> => {
  const host = await openHost(order);
  return holding(await awaitLock(order), async () => {
    const server = await host.identity();
    if (server === undefined) return nothingCompared('it has no data at the moment');
    const at = Date.now();
    const { findings, ...when } = await compareWithPrimary(order, host).catch((error: unknown): Outcome => {
      order.signal.throwIfAborted();
      return { findings: nothingCompared(messageOf(error)), epoch: 0, primaryAt: 0 };
    });
    if ((await host.identity()) !== server) return nothingCompared('its data was replaced meanwhile');
    const path = join(order.paths.state, comparisonFile);
    const run = { server, scope: order.scope, stamp: { ...when, at }, endedAt: Date.now(), findings };
    await writeNote(path, withRun(decodeComparisonStatus(await readNote(path)), run));
    return findings;
  });
};

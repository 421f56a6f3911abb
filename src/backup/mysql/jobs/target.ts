/** Opens the backup target that this host's configuration names, with what backup commands need to know about the host. */
import { access, readdir, writeFile } from 'node:fs/promises';
import { setPriority } from 'node:os';
import { openAgent } from '../../../daemon/wiring/open.ts';
import { type BackupSettings, folderOf } from '../../../model/backup.ts';
import { poolBytesOf } from '../../../model/buffer-pool.ts';
import { OperatorError, ProviderError } from '../../../model/errors.ts';
import { databaseFactsOf } from '../../../model/formed.ts';
import type { Secret, SecretBundle } from '../../../model/secret.ts';
import { decodeRecord } from '../../../protocol/record/entries.ts';
import { originOf } from '../../../protocol/terms/origin.ts';
import type { BackupOptions } from '../../backups.ts';
import type { BackupDisk, BackupLine, BackupReport } from '../../report/backup.ts';
import { isAccessible } from '../../runner/tool.ts';
import { foldersIn } from '../../store/folders.ts';
import { openStore } from '../../store/index.ts';
import { mountPointOf } from '../../store/mounts.ts';
import { readOnly } from '../../store/read-only.ts';
import { freeBytes } from '../../store/room.ts';
import type { LogKind } from '../binlogs/kind.ts';
import { backupKeysIn, type Keys } from '../codec/key.ts';
import type { BackupCatalog } from '../full/catalog.ts';
import { serverKinds } from '../full/kinds.ts';
import { type DialectName, type IncarnationId, type Manifest, storedBytes } from '../full/manifest.ts';
import { mariadbPrograms } from '../servers/mariadb/programs.ts';
import {
  onReader,
  readSourceServer,
  type SourceEligibility,
  sourceEligibilityOf,
} from '../servers/source.ts';

/** Timeout of a request to the cloud, the secret or the server, ms. */
const askMs = 15_000;
/** Backups get a lower CPU priority than the server and its agent. */
export const niceness = 10;

/** The backups of a standby's source, or of a clone's origin. They are only read. */
export interface OtherBackups {
  readonly settings: BackupSettings | undefined;
  readonly cluster: string;
  readonly region?: string | undefined;
  /** The key of the secret that may have an access key for their bucket. */
  readonly loginKey?: string;
  /** Absent: they have this cluster's keys. */
  readonly keysIn?: (bundle: SecretBundle) => Keys;
}

/** Undefined if the configuration names no backup target. */
export const findTarget = async ({ paths, env, signal }: BackupOptions, other?: OtherBackups) => {
  const { adapters, agent, state } = await openAgent({ paths, env });
  const { services, ports, config } = await agent.assembly(signal);
  const settings = other?.settings ?? services.find(({ backup }) => backup !== undefined)?.backup;
  if (settings === undefined) return undefined;
  const ctx = { signal, deadlineMs: askMs };
  const identity = await ports.cloud.identify(ctx);
  const login = other?.loginKey && (await ports.secrets.bundle(ctx)).credentials[other.loginKey];
  const place = { root: paths.root, region: other?.region ?? identity.region, env, ...(login && { login }) };
  const whole = await openStore(settings.target, place);
  const store = other === undefined ? whole : readOnly(whole);
  const catalog: BackupCatalog = { store, folder: folderOf(other?.cluster ?? config.cluster.name) };
  const { name: cluster } = config.cluster;
  const report = (backups: readonly BackupLine[]): BackupReport => ({
    schema: 'hostkeel/backup/1',
    target: store.where,
    cluster,
    backups,
  });
  const incarnationId = async (): Promise<IncarnationId> => ({
    cluster,
    incarnation:
      state.now().members?.value.incarnation ?? (await ports.cloud.members(identity, ctx)).incarnation,
  });
  const voters = state.now().voters?.entry.members.map(({ instance }) => instance);
  return {
    settings,
    catalog,
    report,
    ctx,
    cluster,
    /** Empty for a bucket, which has no space limit. */
    disk: async (): Promise<{ readonly disk?: BackupDisk }> => {
      if (settings.target.kind !== 'directory') return {};
      return { disk: { mount: await mountPointOf(store.where), freeBytes: await freeBytes(store.where) } };
    },
    /** The names of the clusters that share the target. */
    neighbours: () => foldersIn(settings.target, place, signal),
    sql: adapters.sql,
    host: { instance: identity.instance, machineId: adapters.machineId() },
    incarnationId,
    /** Their instances, as this host's agent last read them. */
    voters,
    /** Whether the cluster has had the backups' defaults from its start. Undefined while it forms. */
    isNew: async (): Promise<boolean | undefined> => {
      const record = decodeRecord(await ports.store((await incarnationId()).incarnation).list(ctx));
      if (record.writers.length === 0) return undefined;
      return databaseFactsOf(originOf(record)?.defaults).hadBackupDefaults;
    },
    /** The size of this host's buffer pool. That memory is free until the server runs. */
    poolBytes: async (): Promise<number> => {
      const { memoryBytes } = await adapters.machine.facts(config.host.memoryBytes);
      return poolBytesOf(settings.server, memoryBytes);
    },
    /** Whether this host is a read replica, by the voters that its agent last read. */
    isReader: config.cluster.readReplicas === true && voters?.includes(identity.instance) !== true,
    /** Whether the group's desired size is at most one host. */
    isAlone: async (): Promise<boolean> =>
      (state.now().members?.value ?? (await ports.cloud.members(identity, ctx))).desired <= 1,
    /** If the secret cannot be read, nothing is stored: nobody would notice that backups are no longer encrypted. */
    secret: async (): Promise<Secret | undefined> =>
      (await ports.secrets.bundle(ctx)).credentials['backup-encryption']?.password,
    /** The keys for reading stored data, some of which may be older than the current key. */
    keys: async (): Promise<Keys> => (other?.keysIn ?? backupKeysIn)(await ports.secrets.bundle(ctx)),
  };
};

export type Target = NonNullable<Awaited<ReturnType<typeof findTarget>>>;

/** The keys for an unattended restore. */
export const unattendedKeys = async ({
  keys,
  settings,
}: Pick<Target, 'keys' | 'settings'>): Promise<Keys> => {
  const found = await keys();
  return { ...found, refusesPlain: found.secret !== undefined && settings.acceptsUnencrypted !== true };
};

/** Lowers the priority of this process and its children. If memory runs out, the kernel kills them and not the live server. */
export const lowerOwnPriority = async (): Promise<void> => {
  // Linux has a priority for each thread, and Node's compress and decompress.
  for (const thread of await readdir('/proc/self/task')) setPriority(Number(thread), niceness);
  await writeFile('/proc/self/oom_score_adj', '1000');
};

export const openTarget = async (options: BackupOptions, other?: OtherBackups): Promise<Target> => {
  const found = await findTarget(options, other);
  if (found !== undefined) return found;
  throw new OperatorError(
    'config',
    'the configuration has no backup target',
    'set backup: { target: s3://bucket/prefix } in the options of the database service',
  );
};

export const logKindOf = async ({ sql, settings, ctx }: Target): Promise<LogKind> =>
  serverKinds[(await readSourceServer(sql, settings.server.socket, ctx)).dialect].logs;

/** Whether a scheduled run may read this host's server. */
export const currentEligibility = async (
  { settings, sql, ctx, isReader }: Target,
  limits: { readonly maxLagMs?: number } = {},
): Promise<SourceEligibility> => {
  if (isReader) return onReader;
  const { socket } = settings.server;
  try {
    const server = await readSourceServer(sql, socket, ctx);
    return await sourceEligibilityOf(sql, socket, { ...server, ...limits }, ctx);
  } catch (error) {
    // A server that is down is its agent's concern. Other hosts have the data.
    if (error instanceof ProviderError) return { is: 'idle', because: error.message };
    throw error;
  }
};

export const lineOf = (manifest: Manifest): BackupLine => ({
  id: manifest.id,
  began: manifest.began,
  ended: manifest.ended,
  host: manifest.host,
  cluster: manifest.cluster,
  incarnation: manifest.incarnation,
  serverVersion: manifest.serverVersion,
  dialect: manifest.dialect,
  position: manifest.position,
  dataBytes: manifest.dataBytes,
  storedBytes: storedBytes(manifest),
  encrypted: manifest.encryption !== undefined,
});

/** Throws if a program that backups need is missing. The server may be running, or only installed. */
export const needTools = async (dialect: DialectName): Promise<void> => {
  const { programs, remedy } = serverKinds[dialect].needs;
  for (const program of programs)
    await access(program).catch(() => {
      throw new OperatorError('unavailable', `${program} is missing`, remedy);
    });
};

/** The configured dialect, or else the installed one, whether or not the server runs. MariaDB ships a mysqld too. */
export const dialectHere = async ({ server }: BackupSettings): Promise<DialectName> => {
  const { dialect = 'auto' } = server;
  if (dialect !== 'auto') return dialect;
  const isMysql = !(await isAccessible(mariadbPrograms.server)) && (await isAccessible('/usr/sbin/mysqld'));
  return isMysql ? 'mysql' : 'mariadb';
};

/** What a member says about its stored configuration: `agent config status` and `history`. */
import { changedKeys } from '../../config/diff.ts';
import { openStored } from '../../daemon/wiring/stored.ts';
import { OperatorError } from '../../model/errors.ts';
import type { OverviewReport } from '../../model/overview.ts';
import { docPage } from '../../model/remedies.ts';
import { isSameVersion } from '../../model/stored-config.ts';
import type { ConfigHistory, ConfigStatus, HistoryEntry } from '../../status/reports/stored-config.ts';
import type { CommandContext } from '../command.ts';
import { needDaemon } from '../commands/daemon-client.ts';

export const needStored = async (...given: Parameters<typeof openStored>) => {
  const stored = await openStored(...given);
  if (stored !== undefined) return stored;
  throw new OperatorError(
    'config',
    `${given[0].paths.config} has no configuration.store, so this host is configured by its files alone`,
    `edit them and reload, or change over as in ${docPage('stored-configuration')}`,
  );
};

/** Reads the store itself: the agents may not have seen a version that was stored a moment ago. */
const readStatus = async (
  ctx: CommandContext,
  { store, address, region }: Awaited<ReturnType<typeof needStored>>,
): Promise<ConfigStatus> => {
  const [newest, { rollout }] = await Promise.all([
    store.newest(),
    needDaemon<OverviewReport>(ctx, 'GET', '/overview', { deadlineMs: 30_000 }),
  ]);
  const about = { schema: 'hostkeel/config-status/1', store: address, region } as const;
  if (newest === undefined)
    return { ...about, state: 'failed', sentence: 'no configuration is stored', hosts: [] };
  if (rollout && (isSameVersion(rollout.newest, newest) || rollout.newest.at > newest.at)) {
    const { newest: seen, ...progress } = rollout;
    return { ...about, version: seen.id, ...progress };
  }
  const sentence = `the agents have yet to read version ${newest.id} of the configuration`;
  const hosts = (rollout?.hosts ?? []).map((host) =>
    host.version === undefined ? host : { ...host, state: 'waiting' as const, because: undefined },
  );
  return { ...about, version: newest.id, state: 'rolling', sentence, hosts };
};

export const statusReader = async (ctx: CommandContext): Promise<() => Promise<ConfigStatus>> => {
  const stored = await needStored(ctx);
  return () => readStatus(ctx, stored);
};

export const readHistory = async (ctx: CommandContext): Promise<ConfigHistory> => {
  const { store, trials, address } = await needStored(ctx);
  const all = await Array.fromAsync(store.history());
  const versions: HistoryEntry[] = [];
  for (const [n, version] of all.entries()) {
    const { id, at, by } = version;
    const before = all[n + 1];
    const keys = before && changedKeys(before.text, version.text);
    versions.push({ version: id, at, by, trial: await trials.outcome(version), keys });
  }
  return { schema: 'hostkeel/config-history/1', store: address, versions };
};
